package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.EmptinessCheck;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.testing.Forwarding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TargetWaitsTest {
  private long nanos;
  private final TargetWaits waits = new TargetWaits(() -> nanos);

  @Test
  void forwardsEverythingToASink() {
    Forwarding.of(Sink.class, waits::measuring)
        .using(SinkParts.NONE)
        .declines("parts", "it asks for them once")
        .check();
  }

  @Test
  void measuresTheCallsOfAPart() {
    List<Duration> seen = new ArrayList<>();
    EmptinessCheck slow =
        _ -> {
          nanos += Duration.ofSeconds(30).toNanos();
          seen.add(waits.longest());
          return Map.of();
        };
    Sink sink =
        waits.measuring(Forwarding.stub(Sink.class, SinkParts.NONE.withEmptinessCheck(slow)));

    sink.parts().areEmpty(Set.of());

    assertThat(seen).containsExactly(Duration.ofSeconds(30));
    assertThat(waits.longest()).isZero();
    assertThat(sink.parts().types()).containsExactly(EmptinessCheck.class);
  }

  @Test
  void forwardsEverythingToAStore() {
    Forwarding.of(CheckpointStore.class, it -> waits.measuring(CheckpointStore.class, it)).check();
  }

  @Test
  void forwardsEverythingToABatch() {
    Forwarding.of(
            Parcel.class,
            it -> waits.measuring(Forwarding.stub(Sink.class, it, SinkParts.NONE)).newParcel())
        .check();
  }
}
