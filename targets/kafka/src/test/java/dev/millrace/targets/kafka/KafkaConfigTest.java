package dev.millrace.targets.kafka;

import static dev.millrace.targets.TargetTraits.Flag.NEEDS_DOCUMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigProblem;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.settings.Secret;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.settings.ValueForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaConfigTest {
  @TempDir Path folder;

  private ConfigResult read(String sink) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            """
            pipelines:
              - name: orders
                source: {uri: "mongodb://h/shop"}
                sink: {type: kafka%s}
            """
                .formatted(sink));
    return new ConfigReader(Map.of("LOGIN", "a secret login")).file(file);
  }

  private KafkaTarget target(String sink) throws IOException {
    return (KafkaTarget) ((ConfigResult.Valid) read(sink)).config().pipelines().getFirst().target();
  }

  private List<String> problems(String sink) throws IOException {
    return ((ConfigResult.Faulty) read(sink))
        .problems().stream().map(ConfigProblem::toString).toList();
  }

  @Test
  void needsNoSetting() throws IOException {
    KafkaTarget target = target("");
    assertThat(target.servers()).containsExactly("127.0.0.1:9092");
    assertThat(target.stateTopic()).isEqualTo("millrace.orders");
    assertThat(target.value()).isEqualTo(ValueForm.EVENT);
    assertThat(target.traits().has(NEEDS_DOCUMENTS)).isFalse();
    assertThat(target(", value: document").traits().has(NEEDS_DOCUMENTS)).isTrue();
  }

  @Test
  void passesPropertiesToTheClientsAndHidesThem() throws IOException {
    KafkaTarget target =
        target(", servers: \"a:1, b:2\", kafka: {sasl.jaas.config: \"${LOGIN}\", linger.ms: 7}");
    assertThat(target.servers()).containsExactly("a:1", "b:2");
    assertThat(target.properties())
        .containsOnly(
            Map.entry("sasl.jaas.config", new Secret("a secret login")),
            Map.entry("linger.ms", new Secret("7")));
    assertThat(target.toString()).doesNotContain("a secret login");
    assertThat(Clients.withoutSecrets(target, "cannot use a secret login")).endsWith("use ***");
  }

  @Test
  void rejectsALoginInABrokerAddressWithoutShowingIt() throws IOException {
    for (String servers :
        List.of(
            "ann:s3cret@a:1", "s3cret@a:1", "a:1, s3cret@b:2", "s3cret,x@a:1", "s3cret,s3cret@a")) {
      assertThat(problems(", servers: '%s'".formatted(servers)))
          .singleElement()
          .asString()
          .contains("sink.servers")
          .doesNotContain("s3cret");
    }
  }

  @Test
  void namesWhatIsWrong() throws IOException {
    assertThat(problems(", kafka: {sasl.jass.config: x, acks: 1}, topic: \"a b\", servers: a"))
        .hasSize(4)
        .anyMatch(
            it -> it.contains("sink.kafka.sasl.jass.config") && it.contains("sasl.jaas.config"))
        .anyMatch(it -> it.contains("sink.kafka.acks"))
        .anyMatch(it -> it.contains("sink.topic"))
        .anyMatch(it -> it.contains("sink.servers") && it.contains("host:port"));
  }
}
