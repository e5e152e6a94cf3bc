package dev.millrace.engine.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Fakes.Remembering;
import dev.millrace.engine.supervisor.Fakes.Store;
import dev.millrace.engine.supervisor.Fakes.Stream;
import dev.millrace.model.Failure;
import dev.millrace.testing.Elections;
import dev.millrace.testing.Patience;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A pipeline of which one of several instances runs it. */
class LeadershipTest {
  private final Elections elections = new Elections();
  private final Store store = new Store();
  private final Remembering sink = new Remembering();

  private Supervisor run(Stream stream) {
    Supervisor supervisor =
        new Supervisor(Fakes.plan(stream, sink, store), elections, new Owner("me", ""));
    supervisor.start();
    return supervisor;
  }

  private static List<Integer> upTo(int last) {
    return IntStream.rangeClosed(1, last).boxed().toList();
  }

  @Test
  void writesNothingBeforeItIsLeader() {
    try (Supervisor supervisor = run(new Stream(10, 5))) {
      assertThat(supervisor.state().name()).isEqualTo("waiting");
      assertThat(supervisor.state().detail()).isEqualTo("the test");
      assertThat(store.term).hasValue(0);
      elections.win();
      await().until(() -> sink.durable.size() == 10);
    }
  }

  @Test
  void aFormerLeaderSendsNothingUntilItIsElectedAgain() {
    Elections.Term first = elections.win();
    first.beforeConfirm =
        () -> {
          if (sink.durable.size() >= 50) {
            // A former leader does not wait for its last save, and this sink stores no position.
            await().until(() -> store.saved.getLast().position().equals(Fakes.position(50)));
            first.lose();
          }
        };
    try (Supervisor supervisor = run(new Stream(1_000, 10))) {
      await().until(() -> !first.held());
      await().until(() -> supervisor.state() instanceof PipelineState.Waiting);
      assertThat(sink.durable).isEqualTo(upTo(50));
      assertThat(store.term).hasValue(1);
      assertThat(supervisor.end()).isNotDone();
      elections.win();
      await().until(() -> sink.durable.size() == 1_000);
      assertThat(sink.durable).isEqualTo(upTo(1_000));
      assertThat(store.term).hasValue(2);
    }
  }

  /** A predecessor that stood still while it began took the term from its successor. */
  @Test
  void theElectedLeaderTakesTheTermBack() {
    elections.win();
    AtomicInteger others = new AtomicInteger();
    sink.beforeAwait =
        numbers -> {
          if (numbers.contains(100) && others.getAndIncrement() == 0) {
            store.term.incrementAndGet();
            throw Failure.fenced("another began");
          }
        };
    try (Supervisor supervisor = run(new Stream(200, 10))) {
      await().until(() -> sink.durable.contains(200) || supervisor.end().isDone());
      // Its last position may not have been saved: this sink keeps none of its own.
      assertThat(new TreeSet<>(sink.durable)).containsExactlyElementsOf(upTo(200));
      assertThat(store.term).hasValue(3);
    }
  }

  @Test
  void stopsIfAProcessOutsideTheClusterKeepsTakingTheTerm() throws Exception {
    elections.win();
    sink.beforeFence =
        term -> {
          store.term.incrementAndGet();
          throw Failure.fenced("another began");
        };
    try (Supervisor supervisor = run(new Stream(200, 10))) {
      PipelineState end = supervisor.end().get(Patience.SECONDS, TimeUnit.SECONDS);
      assertThat(end.detail()).startsWith("MR-CONTESTED");
      assertThat(sink.durable).isEmpty();
    }
  }

  @Test
  void startsAStoppedPipelineAgainAfterTheNextElection() throws Exception {
    AtomicInteger refusals = new AtomicInteger();
    sink.onAdd =
        n -> {
          if (n == 7 && refusals.getAndIncrement() == 0) {
            throw Failure.fatal("MR-TEST-REFUSED", "not here");
          }
        };
    Elections.Term first = elections.win();
    try (Supervisor supervisor = run(new Stream(10, 10))) {
      PipelineState end = supervisor.end().get(Patience.SECONDS, TimeUnit.SECONDS);
      assertThat(end.detail()).startsWith("MR-TEST-REFUSED");
      first.lose();
      elections.win();
      await().until(() -> sink.durable.size() == 10);
      assertThat(sink.durable).isEqualTo(upTo(10));
    }
  }

  @Test
  void anOlderVersionLeavesANewerCheckpointToOtherInstances() {
    sink.beforeFence =
        term -> {
          throw Failure.outdated("written by a newer one");
        };
    Elections.Term first = elections.win();
    try (Supervisor supervisor = run(new Stream(10, 10))) {
      await().until(() -> !first.held());
      await().until(() -> supervisor.state() instanceof PipelineState.Waiting);
      assertThat(sink.durable).isEmpty();
    }
  }
}
