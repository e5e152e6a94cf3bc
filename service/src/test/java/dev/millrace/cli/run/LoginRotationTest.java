package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.RefusedLogins;
import dev.millrace.model.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test begins when the file of the target's login has changed. */
class LoginRotationTest {
  private final List<PipelineConfig> probed = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private Predicate<PipelineConfig> accepts = any -> true;
  private PipelineConfig old;
  private PipelineConfig inUse;

  private final LoginRotation rotation =
      new LoginRotation(
          new LoginRotation.Rotated() {
            @Override
            public PipelineConfig inUse() {
              return inUse;
            }

            @Override
            public boolean replace(PipelineConfig before, PipelineConfig after) {
              inUse = after;
              return true;
            }

            @Override
            public List<String> errors() {
              return errors;
            }

            @Override
            public boolean answers(PipelineConfig settings, Server server) {
              probed.add(settings);
              return accepts.test(settings);
            }
          });

  @BeforeEach
  void changeTheFile(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("url"), "nats://first@h:1");
    Map<String, String> variables =
        Map.of("MONGO_URI", "mongodb://h/shop", "NATS_SERVER_URL_FILE", file.toString());
    old =
        ((ConfigResult.Valid) new ConfigReader(variables).variables())
            .config()
            .pipelines()
            .getFirst();
    inUse = old;
    Files.writeString(file, "nats://second@h:1");
  }

  @Test
  void doesNotEvenTryTheNewLoginWhileTheOldOneWorks() {
    rotation.checkLogins();
    assertThat(inUse).isSameAs(old);
    assertThat(probed).containsExactly(old);
  }

  @Test
  void keepsTheLoginThroughAnOutageAndItsEnd() {
    accepts = any -> probed.size() > 3;
    rotation.checkLogins();
    rotation.rotateAfterError("MR-ICEBERG-UNAVAILABLE");
    rotation.rotateAfterError("MR-SOURCE-CREDENTIALS");
    rotation.checkLogins();
    assertThat(inUse).isSameAs(old);
  }

  @Test
  void changesWhenOnlyTheNewLoginWorksAndThenStopsProbing() {
    accepts = it -> !it.equals(old);
    rotation.checkLogins();
    assertThat(inUse).isNotEqualTo(old);
    probed.clear();
    rotation.checkLogins();
    assertThat(probed).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MR-POSTGRES-LOGIN",
        "MR-CRATE-LOGIN",
        "MR-KAFKA-CREDENTIALS",
        "MR-NATS-CREDENTIALS",
        "MR-MONGODB-CREDENTIALS",
        "MR-ICEBERG-ACCESS"
      })
  void changesAfterARefusalThatNoProbeShows(String code) {
    errors.add(code);
    rotation.checkLogins();
    assertThat(inUse).isNotEqualTo(old);
    assertThat(RefusedLogins.isRefusalOfFileLogin(code, old)).isTrue();
  }

  @Test
  void otherErrorsStillStopAFirstStart() {
    assertThat(List.of("MR-SOURCE-CREDENTIALS", "MR-NATS-NO-JETSTREAM"))
        .noneMatch(code -> RefusedLogins.isRefusalOfFileLogin(code, old));
  }

  @Test
  void opensARefusedConnectionAgain() {
    PipelineConfig opened =
        rotation.open(it -> {
          if (it.equals(old)) {
            throw Failure.fatal("MR-NATS-CREDENTIALS", "refused");
          }
          return it;
        });
    assertThat(opened).isEqualTo(inUse).isNotEqualTo(old);
  }
}
