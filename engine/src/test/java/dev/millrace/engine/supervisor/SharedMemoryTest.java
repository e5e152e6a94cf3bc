package dev.millrace.engine.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.supervisor.Fakes.Remembering;
import dev.millrace.engine.supervisor.Fakes.Store;
import dev.millrace.engine.supervisor.Fakes.Stream;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.internal.memory.MemoryBudget;
import dev.millrace.internal.memory.MemoryDemand;
import dev.millrace.internal.memory.MemoryDemand.Limit;
import dev.millrace.internal.memory.MemoryShare;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Pipelines whose replies are far larger than their shares of the memory. */
class SharedMemoryTest {
  private static final Limit USUAL = new Limit(32 << 20, false);

  /** The clock stands still, so that no wait ends by expiry. */
  private final MemoryBudget budget = new MemoryBudget(64 << 20, () -> 0);

  private Supervisor start(Stream stream, Remembering sink) {
    stream.bytesPerBatch = 16 << 20;
    MemoryShare share = budget.join(new MemoryDemand(USUAL, USUAL));
    PipelinePlan plan = Fakes.plan(stream, sink, new Store()).within(share);
    Supervisor supervisor = new Supervisor(plan, new SoloLeadership(), new Owner("me", ""));
    supervisor.start();
    return supervisor;
  }

  @Test
  void aPipelineWhoseTargetIsAwayDoesNotHoldUpAnother() {
    CompletableFuture<Void> targetIsBack = new CompletableFuture<>();
    Remembering away = new Remembering();
    away.beforeAwait = numbers -> targetIsBack.join();
    Remembering working = new Remembering();
    Stream stalled = new Stream(100, 5);
    try (Supervisor first = start(stalled, away)) {
      await().until(() -> stalled.keptAlive.get() > 0);
      try (Supervisor second = start(new Stream(100, 5), working)) {
        await().until(() -> working.durable.size() >= 100 || second.end().isDone());
      } finally {
        targetIsBack.complete(null);
      }
      await().until(() -> away.durable.size() >= 100 || first.end().isDone());
    }

    assertThat(working.durable).isEqualTo(IntStream.rangeClosed(1, 100).boxed().toList());
    assertThat(away.durable).isEqualTo(working.durable);
  }

  @Test
  void withoutAProgramThatOwnsTheJvmOnlyThePipelineStopsOnALackOfMemory() {
    Remembering sink = new Remembering();
    sink.beforeFence =
        term -> {
          throw new OutOfMemoryError("as a test");
        };
    try (Supervisor supervisor = start(new Stream(1, 1), sink)) {
      assertThat(supervisor.end().join().detail()).contains("MR-OUT-OF-MEMORY");
    }
  }
}
