// kafkajs as a client of the tests. It consumes in groups only; so another client reads back.

import { produce, run } from './pacing.mjs'
import kafkajs from 'kafkajs'

const { CompressionTypes, Kafka, Partitioners, logLevel } = kafkajs
const codecs = { none: CompressionTypes.None, gzip: CompressionTypes.GZIP }

const connect = bootstrap => new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.ERROR,
  retry: { retries: 100, maxRetryTime: 1000 } })

async function produceTo ({ bootstrap, topic, codec, idempotent, paced }) {
  if (!(codec in codecs)) {
    throw new Error(`kafkajs has no codec ${codec}`)
  }
  const producer = connect(bootstrap).producer({ idempotent, maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  const code = await produce(paced, async values => {
    // It tells the first offset of each partition's part, not which record went where.
    // One key keeps them in one partition. Version 2.2 retries only with brokers that have not
    // answered yet, so it drops records whose partition moves to one that has.
    await producer.send({ topic, acks: -1, compression: codecs[codec],
      messages: values.map(value => ({ key: values[0], value })) })
  })
  await producer.disconnect()
  return code
}

async function join ({ bootstrap, topic, group, say }) {
  const consumer = connect(bootstrap).consumer({ groupId: group, sessionTimeout: 6000,
    heartbeatInterval: 1000 })
  await consumer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  await consumer.run({ autoCommitInterval: 500,
    eachMessage: async ({ partition, message }) => say(message.value, partition, message.offset) })
  return () => consumer.disconnect()
}

await run('kafkajs', produceTo, join)
