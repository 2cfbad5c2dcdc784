// The transactions of Apache Kafka's own client.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;

public class JavaTransactions {
  static KafkaProducer<String, String> begin(String bootstrap, String id, String timeoutMs) {
    Map<String, Object> configs = Map.of("bootstrap.servers", bootstrap, "transactional.id", id,
        "transaction.timeout.ms", timeoutMs);
    var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    return producer;
  }

  static void finish(KafkaProducer<String, String> producer, String end) {
    if (end.equals("commit")) {
      producer.commitTransaction();
    } else {
      producer.abortTransaction();
    }
  }

  static void transact(String bootstrap, String topic, String id, String timeoutMs)
      throws InterruptedException {
    try (var producer = begin(bootstrap, id, timeoutMs); var lines = new Scanner(System.in)) {
      while (lines.hasNextLine()) {
        String[] words = lines.nextLine().split(" ");
        try {
          if (words[0].equals("send")) {
            producer.send(new ProducerRecord<>(topic, Integer.valueOf(words[1]), null, words[2]))
                .get();
          } else {
            finish(producer, words[0]);
            producer.beginTransaction();
          }
          System.out.println("ok");
        } catch (KafkaException | ExecutionException error) {
          System.out.println("error " + error);
        }
      }
    }
  }

  static void copy(String bootstrap, String source, String target, int count, String end)
      throws Exception {
    Map<String, Object> configs = Map.of("bootstrap.servers", bootstrap, "group.id", target,
        "enable.auto.commit", false, "auto.offset.reset", "earliest", "isolation.level",
        "read_committed", "max.poll.records", 1);
    try (var producer = begin(bootstrap, target, "120000");
         var consumer =
             new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(source));
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      for (int copied = 0; copied < count;) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          producer.send(new ProducerRecord<>(target, record.value())).get();
          offsets.put(new TopicPartition(source, record.partition()),
              new OffsetAndMetadata(record.offset() + 1));
          ++copied;
        }
      }
      producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
      finish(producer, end);
    }
  }

  public static void main(String[] words) throws Exception {
    switch (words[0]) {
      case "transact" -> transact(words[1], words[2], words[3], words[4]);
      case "copy" -> copy(words[1], words[2], words[3], Integer.parseInt(words[4]), words[5]);
      case "version" -> System.out.println(AppInfoParser.getVersion());
      default -> throw new IllegalArgumentException("expected transact, copy or version");
    }
  }
}
