import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** An order service. It leaves retries to the idempotent producer, which stores a record once. */
public class Shop implements AutoCloseable {
  private final KafkaProducer<String, String> producer;

  public Shop(String bootstrap) {
    this(bootstrap, Map.of("enable.idempotence", true));
  }

  protected Shop(String bootstrap, Map<String, Object> settings) {
    var config = new HashMap<>(settings);
    config.put("bootstrap.servers", bootstrap);
    config.put("client.id", "shop");
    producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  /** Returns when the order is stored. After an exception it may be stored or not. */
  public void place(String order) throws ExecutionException, InterruptedException {
    producer.send(new ProducerRecord<>("orders", order, "one teapot")).get();
  }

  @Override
  public void close() {
    producer.close();
  }
}
