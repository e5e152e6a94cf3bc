package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.Interruption;
import dev.millrace.engine.Interruption.Kind;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InterruptionsTest {
  private static final PipelineState RUNNING = new PipelineState.Running(new Term(1));

  private Instant now = Instant.EPOCH;
  private final Interruptions history = new Interruptions(() -> now);

  private Instant at(long second, PipelineState state) {
    now = Instant.ofEpochSecond(second);
    history.became(state);
    return now;
  }

  private static PipelineState error(String message) {
    return new PipelineState.Retrying(new Failure.Transient("MR-TEST", message), Duration.ZERO);
  }

  @Test
  void aLongOutageKeepsItsCause() {
    Instant began = at(0, error("shut down"));
    for (int i = 1; i <= 100; i++) {
      at(i, new PipelineState.Starting(i));
      at(i, error("refused after %d ms".formatted(i)));
    }
    Optional<Instant> resumed = Optional.of(at(130, RUNNING));
    at(900, RUNNING);

    assertThat(history.newestFirst())
        .containsExactly(
            new Interruption(
                Kind.RETRY,
                "MR-TEST",
                "refused after 100 ms",
                began.plusSeconds(1),
                began.plusSeconds(100),
                100,
                resumed),
            new Interruption(Kind.RETRY, "MR-TEST", "shut down", began, began, 1, resumed));
  }

  @Test
  void anErrorIsNewOnlyAfterAMinuteOfRunning() {
    for (long second : new long[] {0, 59, 119}) {
      at(second, error("refused"));
      at(second, RUNNING);
    }
    assertThat(history.newestFirst()).map(Interruption::count).containsExactly(1L, 2L);
  }

  @Test
  void keepsOnlyTheNewestEntries() {
    for (int i = 0; i < 50; i++) {
      at(i, error("x".repeat(i)));
    }
    at(50, new PipelineState.Retrying(new Failure.Again("MR-TEST", "new login"), Duration.ZERO));
    at(51, new PipelineState.Stopped(new Failure.Fatal("MR-TEST", "denied")));
    at(52, new PipelineState.Waiting(""));

    assertThat(history.newestFirst())
        .hasSize(Interruptions.MAX_ENTRIES)
        .map(Interruption::kind)
        .startsWith(Kind.FAILOVER, Kind.STOP, Kind.RESTART, Kind.RETRY);
  }
}
