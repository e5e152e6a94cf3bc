package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.targets.nats.stream.StreamMark;
import dev.millrace.targets.nats.stream.StreamView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IgnoredReplicasTest {
  private static final StreamView WITH_THREE =
      new StreamView(
          new StreamMark("shop", "2024-05-01T00:00:00Z", 0),
          0,
          BsonDocument.parse("{num_replicas: 3}"));

  @ParameterizedTest
  @CsvSource({"replicas: 1, true", "replicas: 5, true", "replicas: 3, false", "'', false"})
  void warnsIfTheFileAsksForAnotherNumberThanTheStreamHas(
      String setting, boolean warns, @TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            "pipelines: [{name: shop, source: {uri: 'mongodb://localhost/shop'}, sink: {type: nats, %s}}]"
                .formatted(setting));
    var read = (ConfigResult.Valid) new ConfigReader(Map.of()).file(file);
    var target = (NatsTarget) read.config().pipelines().getFirst().target();

    assertThat(JetStreamCheck.ignoredReplicas(target, WITH_THREE).isPresent()).isEqualTo(warns);
  }
}
