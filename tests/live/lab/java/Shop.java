import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes orders, each with a key of its own. It knows the leader before a test goes on. */
final class Shop implements AutoCloseable {
  static final Map<String, Object> RETRIES = Map.of("enable.idempotence", true);
  static final Map<String, Object> NO_RETRIES = Map.of("enable.idempotence", false, "retries", 0);

  private final String name;
  private final KafkaProducer<String, String> producer;
  private final List<Future<?>> answers = new ArrayList<>();
  private int sent;

  static Map<String, Object> config(String bootstrap, String name) {
    return new HashMap<>(Map.of("bootstrap.servers", bootstrap, "client.id", name,
        "reconnect.backoff.ms", 10, "reconnect.backoff.max.ms", 100, "retry.backoff.ms", 10,
        "retry.backoff.max.ms", 100));
  }

  Shop(String bootstrap, String name, Map<String, Object> retries) {
    this.name = name;
    var config = config(bootstrap, name);
    config.putAll(retries);
    config.putAll(Map.of("linger.ms", 1, "delivery.timeout.ms", 60_000));
    producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.partitionsFor("orders");
  }

  void send(int count) {
    for (int i = 0; i < count; i++) {
      answers.add(producer.send(new ProducerRecord<>("orders", name + "/" + ++sent, "an order")));
    }
  }

  long unanswered() {
    return answers.stream().filter(answer -> !answer.isDone()).count();
  }

  void finish() throws Exception {
    for (var answer : answers) {
      answer.get();
    }
    answers.clear();
  }

  void place(int count) throws Exception {
    send(count);
    finish();
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
