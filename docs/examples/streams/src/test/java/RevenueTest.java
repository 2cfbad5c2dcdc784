import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class RevenueTest {
  private static final Instant BEGIN = Instant.now().truncatedTo(ChronoUnit.MINUTES);

  @RegisterExtension
  final Lab lab = new Lab("--topic", "orders:2", "--topic", "payments:2", "--topic", "revenue");

  @TempDir Path state;
  private final Map<String, Long> paid = new TreeMap<>();

  @Test
  void exactlyOnceKeepsTheSums() throws Exception {
    assertEquals(paid, sumsAfterFaults("exactly_once_v2"));
    // The first instance's last transaction may be open until its timeout.
    lab.await("{'transaction state': 'any', 'becomes': 'complete abort'}",
        "'after': 'kill', 'within': '60s'");
    Lab.Verdict verdict = lab.verdict("{'at least': {'aborted transactions': 1}}");
    System.out.println(verdict.report());
  }

  @Test
  void atLeastOnceCountsPaymentsTwice() throws Exception {
    assertTrue(total(sumsAfterFaults("at_least_once")) > total(paid));
  }

  /** An instance writes results and cannot commit its offsets. Another one takes over. */
  private Map<String, Long> sumsAfterFaults(String guarantee) throws Exception {
    var first = Revenue.start(settings(guarantee, "first"));
    sell(0, 100);
    awaitSums();
    lab.fault("[{'label': 'kill', 'crash': 'leader(revenue-0)'}, {'expire': 'kill.target'}]");
    sell(100, 200);
    awaitSums();
    lab.await("{'group': 'revenue', 'lag': 0}");

    String commit = guarantee.equals("at_least_once") ? "OffsetCommit" : "TxnOffsetCommit";
    // A commit that hangs before the instance has written anything would leave nothing to undo.
    lab.fault("{'when': {'request': 'Produce', 'from': 'client(first-*)'},"
        + " 'filter': {'from': 'client(first-*)', 'api': '" + commit + "'}}");
    sell(200, 300);
    Thread.sleep(3000); // it processes them
    lab.fault("{'cut': {'from': 'client(first-*)', 'to': 'brokers'}}");
    first.close(Duration.ZERO);

    try (var second = Revenue.start(settings(guarantee, "second"))) {
      awaitSums();
      lab.await("{'group': 'revenue', 'lag': 0}", "'within': '90s'");
      return sums();
    }
  }

  private Map<String, Object> settings(String guarantee, String instance) {
    return Map.of("bootstrap.servers", lab.bootstrap, "client.id", instance,
        "processing.guarantee", guarantee, "state.dir", state.resolve(instance).toString(),
        "commit.interval.ms", 100, "statestore.cache.max.bytes", 0,
        "session.timeout.ms", 6000, "heartbeat.interval.ms", 1000);
  }

  /** One order a second, each paid 100 ms later. */
  private void sell(int from, int to) {
    Map<String, Object> config = Map.of("bootstrap.servers", lab.bootstrap, "client.id", "shop");
    try (var shop = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int id = from; id < to; id++) {
        String product = List.of("teapot", "cup", "spoon").get(id % 3);
        Instant at = BEGIN.plusSeconds(id);
        long time = at.toEpochMilli();
        shop.send(new ProducerRecord<>("orders", null, time, "order-" + id, product));
        shop.send(new ProducerRecord<>("payments", null, time + 100, "order-" + id, "" + (id + 1)));
        paid.merge(product + "@" + at.truncatedTo(ChronoUnit.MINUTES), id + 1L, Long::sum);
      }
    }
  }

  private Map<String, Long> sums() throws Exception {
    var newest = new TreeMap<String, Long>();
    lab.records("revenue").forEach(one -> newest.put(one.key(), Long.valueOf(one.value())));
    return newest;
  }

  private void awaitSums() throws Exception {
    while (total(sums()) < total(paid)) {
      Thread.sleep(100);
    }
  }

  private static long total(Map<String, Long> sums) {
    return sums.values().stream().mapToLong(Long::longValue).sum();
  }
}
