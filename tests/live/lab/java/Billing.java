import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A member of the group billing. Its session outlasts the test, unless the lab ends it. */
final class Billing implements AutoCloseable {
  private final KafkaConsumer<String, String> consumer;
  private final Set<String> billed = new HashSet<>();
  private boolean uncommitted;
  private Thread background;
  private volatile boolean killed;

  Billing(String bootstrap, String name) {
    var config = Shop.config(bootstrap, name);
    config.putAll(Map.of("group.id", "billing", "auto.offset.reset", "earliest",
        "enable.auto.commit", false, "session.timeout.ms", 300_000, "heartbeat.interval.ms", 100,
        "fetch.max.wait.ms", 100, "max.poll.records", 10));
    consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.partitionsFor("orders");
    consumer.subscribe(List.of("orders"));
  }

  /** Reads until it has billed and committed so many orders in all, ten at most a commit. */
  void bill(int total) {
    var end = Instant.now().plusSeconds(60);
    while (billed.size() < total || uncommitted) {
      Ten.check(Instant.now().isBefore(end), billed.size() + " of " + total + " orders are billed");
      poll();
    }
  }

  Billing inTheBackground() {
    background = new Thread(() -> {
      while (!killed) {
        poll();
      }
    });
    background.start();
    return this;
  }

  private void poll() {
    for (var order : consumer.poll(Duration.ofMillis(50))) {
      billed.add(order.key());
      uncommitted = true;
    }
    try {
      if (uncommitted) {
        consumer.commitSync();
        uncommitted = false;
      }
    } catch (CommitFailedException | RebalanceInProgressException failure) {
      // The commit is tried again after the next poll.
    }
  }

  /** Ends as a killed process does: its connections close, and it does not leave its group. */
  @Override
  public void close() throws InterruptedException {
    if (killed) {
      return;
    }
    killed = true;
    if (background != null) {
      background.join();
    }
    consumer.close(CloseOptions.timeout(Duration.ZERO)
        .withGroupMembershipOperation(CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP));
  }
}
