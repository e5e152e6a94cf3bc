package dev.millrace.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.LoginFiles.Server;
import dev.millrace.health.FailedProbes.FailedProbe;
import dev.millrace.model.Probe;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class FailedProbesTest {
  private final Queue<Runnable> later = new ConcurrentLinkedQueue<>();
  private Instant now = Instant.EPOCH;
  private final FailedProbes failed = new FailedProbes(() -> now, later::add);
  private boolean isUp;

  private Probe watch(String pipeline, Probe probe) {
    return failed.watch(probe, Server.TARGET, List.of(pipeline));
  }

  @Test
  void repeatsOnlyAFailedProbeAndOnlyUntilItsServerAnswers() {
    Probe down = watch("shop", () -> isUp);
    assertThat(watch("other", () -> true).answers()).isTrue();
    assertThat(later).isEmpty();

    assertThat(down.answers()).isFalse();
    assertThat(down.answers()).isFalse();
    now = now.plusSeconds(2);
    later.remove().run();
    assertThat(failed.of("shop"))
        .contains(new FailedProbe(Server.TARGET, Instant.EPOCH, Instant.EPOCH, now));
    assertThat(failed.of("other")).isEmpty();

    isUp = true;
    later.remove().run();
    assertThat(failed.of("shop")).isEmpty();
    assertThat(later).isEmpty();
  }

  @Test
  void everyPipelineOfAServerThatIsDownLearnsOfIt() {
    assertThat(Probe.all(List.of(watch("a", () -> false), watch("b", () -> false))).answers())
        .isFalse();

    assertThat(failed.of("a")).isPresent();
    assertThat(failed.of("b")).isPresent();
  }

  @Test
  void aFailureOutlivesItsProbeAndTheSuccessorEndsIt() {
    Probe first = watch("shop", () -> isUp);
    first.answers();
    first.close();
    isUp = true;
    later.remove().run();
    assertThat(failed.of("shop")).as("a closed probe asks no server").isPresent();

    watch("shop", () -> isUp);
    later.remove().run();
    assertThat(failed.of("shop")).isEmpty();
  }
}
