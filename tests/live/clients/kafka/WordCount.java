// WordCount PROPERTIES INPUT OUTPUT: the usual first application of Kafka Streams. It has a
// repartition topic, and a store in RocksDB with a compacted changelog.

import java.io.FileReader;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Produced;

public class WordCount {
  public static void main(String[] words) throws Exception {
    var configs = new Properties();
    try (var file = new FileReader(words[0])) {
      configs.load(file);
    }
    var builder = new StreamsBuilder();
    builder.stream(words[1], Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
        .count()
        .toStream()
        .to(words[2], Produced.with(Serdes.String(), Serdes.Long()));
    var streams = new KafkaStreams(builder.build(), configs);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
