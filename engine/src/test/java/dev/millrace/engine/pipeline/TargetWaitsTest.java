package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class TargetWaitsTest {
  private final TargetWaits waits = new TargetWaits(() -> 0);

  @Test
  void forwardsEverythingToASink() {
    Forwarding.of(Sink.class, it -> waits.measuring(Sink.class, it)).check();
  }

  @Test
  void forwardsEverythingToAStore() {
    Forwarding.of(CheckpointStore.class, it -> waits.measuring(CheckpointStore.class, it)).check();
  }

  @Test
  void forwardsEverythingToABatch() {
    Forwarding.of(
            Parcel.class,
            it -> waits.measuring(Sink.class, Forwarding.stub(Sink.class, it)).newParcel())
        .check();
  }
}
