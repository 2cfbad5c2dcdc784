import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.*;

/**
 * A scenario's producers and consumers on Apache Kafka's own client, one thread each. Each argument
 * is a file with one client's configs, and with its work under "workload.".
 *
 * <p>It prints "ready", reads the bootstrap servers, and runs until the next line of input. A
 * producer that has ended prints "sent NAME RECORDS", and a pair of error code and records for each
 * error. A client that gives up prints "failed NAME WHY". A consumer prints "busy NAME" when its
 * polls begin to return records, and "idle NAME" when they no longer do.
 */
public class Workload implements Runnable {
  private static volatile boolean stopping;
  private static volatile long begin;
  private final Properties config = new Properties();
  private final Properties work = new Properties();

  private Workload(String file) throws Exception {
    Properties all = new Properties();
    try (InputStream in = new FileInputStream(file)) {
      all.load(in);
    }
    for (String key : all.stringPropertyNames()) {
      if (key.startsWith("workload.")) work.put(key.substring(9), all.get(key));
      else config.put(key, all.get(key));
    }
  }

  public static void main(String[] files) throws Exception {
    List<Workload> clients = new ArrayList<>();
    for (String file : files) clients.add(new Workload(file));
    // Loading the classes now keeps that out of the run's latencies.
    for (Class<?> one : List.of(ProducerConfig.class, ConsumerConfig.class, Errors.class,
        KafkaProducer.class, KafkaConsumer.class, org.apache.kafka.common.protocol.ApiKeys.class)) {
      Class.forName(one.getName());
    }
    System.out.println("ready");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    String bootstrap = input.readLine();
    if (bootstrap == null) return;
    begin = System.nanoTime();
    List<Thread> threads = new ArrayList<>();
    for (Workload client : clients) {
      client.config.put("bootstrap.servers", bootstrap);
      threads.add(new Thread(client));
    }
    threads.forEach(Thread::start);
    input.readLine();
    stopping = true;
    for (Thread thread : threads) thread.join();
  }

  @Override
  public void run() {
    try {
      sleepUntil(begin + number("start"));
      if (work.containsKey("topic")) produce();
      else consume();
    } catch (RuntimeException failure) {
      String why = failure + (failure.getCause() == null ? "" : ": " + failure.getCause());
      System.out.println("failed " + work.get("name") + " " + why.replace('\n', ' '));
    }
  }

  private long number(String key) {
    return Long.parseLong(work.getProperty(key, "0"));
  }

  private List<String> list(String key) {
    return List.of(work.getProperty(key).split(","));
  }

  private static void sleepUntil(long nanos) {
    while (!stopping && nanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(Math.min(nanos - System.nanoTime(), 100_000_000L));
    }
  }

  private void produce() {
    Sender sender = new Sender();
    if (work.containsKey("transaction")) {
      do sender.sendInTransactions();
      while (sender.hasRecords() && System.nanoTime() - begin < number("stop"));
    } else {
      try (Producer<byte[], byte[]> producer = newProducer()) {
        while (sender.hasRecords()) sender.send(producer);
      }
    }
    StringBuilder line = new StringBuilder("sent " + work.get("name") + " " + sender.sent);
    sender.errors.forEach((code, records) -> line.append(" " + code + " " + records));
    System.out.println(line);
  }

  private Producer<byte[], byte[]> newProducer() {
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private class Sender {
    final Random random = new Random(number("seed"));
    final Map<Short, Long> errors = new ConcurrentHashMap<>();
    long sent;
    double next = number("start") + number("first");
    volatile boolean failed; // a record of the open transaction

    boolean hasRecords() {
      return next < number("stop") && sent < number("records") && !stopping;
    }

    void send(Producer<byte[], byte[]> producer) {
      sleepUntil(begin + (long) next);
      byte[] key = number("keys") == 0
          ? null : ("key-" + random.nextInt((int) number("keys"))).getBytes();
      byte[] value = new byte[(int) number("bytes")];
      for (int i = 0; i < value.length; i++) value[i] = (byte) ('a' + i % 23);
      long uid = number("application") << 48 | sent;
      long randomEnd = Math.min(value.length, 8 + number("random") + uid % 8);
      ByteBuffer words = ByteBuffer.wrap(value).putLong(uid);
      while (words.position() + 8 <= randomEnd) words.putLong(mix(mix(uid) + words.position()));
      // A record that joins a failed transaction may get its callback twice.
      AtomicBoolean ended = new AtomicBoolean();
      producer.send(new ProducerRecord<>(work.getProperty("topic"), key, value), (at, error) -> {
        if (error == null || ended.getAndSet(true)) return;
        errors.merge(Errors.forException(error).code(), 1L, Long::sum);
        failed = true;
      });
      sent++;
      next += number("interval") * (number("poisson") == 0 ? 1 : -Math.log(1 - random.nextDouble()));
    }

    // With one producer, until the load ends or that producer is of no more use.
    void sendInTransactions() {
      long pause = 0;
      Producer<byte[], byte[]> producer = newProducer();
      try {
        producer.initTransactions();
        while (hasRecords()) transact(producer);
      } catch (KafkaException | IllegalStateException failure) {
        System.err.println("transaction failed: " + failure);
        boolean fenced = failure instanceof ProducerFencedException
            || failure instanceof InvalidProducerEpochException;
        pause = fenced ? number("restart") : 1_000_000_000L;
      }
      producer.close(Duration.ZERO);
      sleepUntil(Math.min(System.nanoTime() + pause, begin + number("stop")));
    }

    void transact(Producer<byte[], byte[]> producer) {
      sleepUntil(begin + (long) next);
      producer.beginTransaction();
      failed = false;
      long end = Math.min(System.nanoTime() + number("transaction"), begin + number("stop"));
      try {
        do send(producer);
        while (hasRecords() && begin + (long) next <= end && !failed);
        if (!failed) sleepUntil(end);
        producer.flush();
        if (random.nextInt(1_000_000) >= number("aborts")) {
          producer.commitTransaction();
          return;
        }
      } catch (ProducerFencedException fatal) {
        throw fatal;
      } catch (KafkaException abortable) {
        System.err.println("aborting: " + abortable);
      }
      producer.abortTransaction();
    }
  }

  // mix64 of engine/base/hash.hpp.
  private static long mix(long x) {
    x = (x ^ x >>> 30) * 0xbf58476d1ce4e5b9L;
    x = (x ^ x >>> 27) * 0x94d049bb133111ebL;
    return x ^ x >>> 31;
  }

  private void consume() {
    try (Consumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      Map<TopicPartition, OffsetAndMetadata> owed = new HashMap<>();
      if (work.containsKey("topics")) consumer.subscribe(list("topics"), listener(consumer, owed));
      else assign(consumer);
      boolean busy = false;
      Duration timeout =
          Duration.ofNanos(work.containsKey("topics") ? number("poll.timeout") : 100_000_000);
      while (!stopping) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
        if (busy == records.isEmpty()) {
          busy = !busy;
          System.out.println((busy ? "busy " : "idle ") + work.get("name"));
        }
        if (!busy) continue;
        for (TopicPartition partition : records.partitions()) {
          var own = records.records(partition);
          var last = own.get(own.size() - 1);
          owed.put(partition, new OffsetAndMetadata(last.offset() + 1, last.leaderEpoch(), ""));
        }
        if (number("commits.before") != 0) commit(consumer, owed);
        sleepUntil(System.nanoTime() + number("per.poll") + records.count() * number("per.record"));
        if (number("commits.after") != 0) commit(consumer, owed);
      }
    }
  }

  private void assign(Consumer<byte[], byte[]> consumer) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (String text : list("assign")) {
      int dash = text.lastIndexOf('-');
      partitions.add(
          new TopicPartition(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1))));
    }
    consumer.assign(partitions);
    if (number("from.end") != 0) consumer.seekToEnd(partitions);
    else consumer.seekToBeginning(partitions);
  }

  private ConsumerRebalanceListener listener(
      Consumer<byte[], byte[]> consumer, Map<TopicPartition, OffsetAndMetadata> owed) {
    return new ConsumerRebalanceListener() {
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (number("commits.revoked") != 0 && !owed.isEmpty()) commit(consumer, owed);
        onPartitionsLost(partitions);
      }

      public void onPartitionsLost(Collection<TopicPartition> partitions) {
        owed.keySet().removeAll(partitions);
      }
    };
  }

  // As the simulated application does, it commits only partitions that it has read from, and
  // after a failure again after the next poll.
  private static void commit(
      Consumer<byte[], byte[]> consumer, Map<TopicPartition, OffsetAndMetadata> owed) {
    try {
      consumer.commitSync(owed);
      owed.clear();
    } catch (CommitFailedException | RetriableException
        | org.apache.kafka.common.errors.RebalanceInProgressException expected) {
      System.err.println("commit failed: " + expected);
    }
  }
}
