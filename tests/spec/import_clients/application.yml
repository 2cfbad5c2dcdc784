spring:
  kafka:
    bootstrap-servers:
    - hush:9092
    properties:
      sasl.jaas.config: >
        a.B required
        hush.word: x
      request:
        timeout.ms: 9000
    producer:
      acks: "1"  # the leader alone
      batch-size: 32768
      properties:
        "[request.timeout.ms]": 5000
    consumer:
      group-id: billing
      heartbeat-interval: PT2S
      session-timeout: 10s
---
spring.config.activate.on-profile: test
spring.kafka.producer.acks: 0
