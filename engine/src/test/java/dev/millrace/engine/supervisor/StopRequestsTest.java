package dev.millrace.engine.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Fakes.Remembering;
import dev.millrace.engine.supervisor.Fakes.Store;
import dev.millrace.engine.supervisor.Fakes.Stream;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.Failure;
import dev.millrace.testing.Elections;
import dev.millrace.testing.Patience;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways into and out of a stop on request, with every seam a fake. */
class StopRequestsTest {
  private static final int CHANGES = 30;

  private final Store store = new Store();
  private final Remembering sink = new Remembering();
  private final Stream stream = new Stream(CHANGES, 5);
  private final PipelinePlan plan = Fakes.plan(stream, sink, store);
  private final Elections elections = new Elections();
  private final Elections.Term leadership = elections.win();
  private final AtomicInteger reportedChanges = new AtomicInteger();
  private final List<Supervisor> supervisors = new ArrayList<>();
  private final CompletableFuture<Boolean> batchMayEnd = new CompletableFuture<>();

  @AfterEach
  void close() {
    batchMayEnd.complete(true);
    supervisors.forEach(Supervisor::close);
  }

  private Supervisor start() {
    return start(new Supervisor(plan, elections, new Owner("me", "")));
  }

  private Supervisor start(Supervisor supervisor) {
    supervisors.add(supervisor);
    supervisor.acceptStops(reportedChanges::incrementAndGet);
    supervisor.start();
    return supervisor;
  }

  /** Returns when the first batch is in flight. It stays so until {@link #batchMayEnd}. */
  private Supervisor startAndHoldABatch() {
    CompletableFuture<Boolean> isHeld = new CompletableFuture<>();
    sink.beforeAwait =
        numbers -> {
          isHeld.complete(true);
          batchMayEnd.join();
        };
    Supervisor supervisor = start();
    isHeld.join();
    return supervisor;
  }

  private void awaitAllChangesOnce() {
    await().until(() -> sink.durable.size() >= CHANGES);
    assertThat(sink.durable).isEqualTo(IntStream.rangeClosed(1, CHANGES).boxed().toList());
  }

  private boolean isStopStored() {
    return store.open().read().flatMap(Stored::stop).isPresent();
  }

  @Test
  void theSameSupervisorRestsAndContinues() {
    Supervisor supervisor = startAndHoldABatch();
    CompletableFuture<RequestedStop> answer = supervisor.stop();
    batchMayEnd.complete(true);

    assertThat(answer.join().storeError()).isEmpty();
    assertThat(answer.join().hasOpenBatch()).isFalse();
    assertThat(isStopStored()).isTrue();
    assertThat(supervisor.stopInForce()).contains(answer.join());
    assertThat(supervisor.state().name()).isEqualTo("ended");
    assertThat(supervisor.end()).isNotDone();
    assertThat(reportedChanges).hasValue(1);

    supervisor.resume();

    await().until(() -> supervisor.runs() == 2);
    awaitAllChangesOnce();
    assertThat(isStopStored()).isFalse();
    assertThat(supervisor.stopInForce()).isEmpty();
    assertThat(reportedChanges).hasValue(2);
  }

  @Test
  void aStopEndsAStartThatWaits() throws InterruptedException {
    CountDownLatch isWaiting = new CountDownLatch(1);
    sink.beforeFence =
        term -> {
          isWaiting.countDown();
          assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
          throw Fakes.passing();
        };
    Supervisor supervisor = start();
    isWaiting.await();

    assertThat(supervisor.stop().join().storeError()).isEmpty();

    assertThat(supervisor.runs()).isZero();
    assertThat(isStopStored()).isTrue();
  }

  @Test
  void aStopGivesUpAStartThatIgnoresTheInterrupt() {
    CompletableFuture<Thread> starting = new CompletableFuture<>();
    CompletableFuture<Boolean> login = new CompletableFuture<>();
    sink.beforeFence =
        term -> {
          starting.complete(Thread.currentThread());
          login.join();
        };
    Supervisor supervisor =
        start(
            new Supervisor(
                Supervisors.withStopWithin(plan, Duration.ofMillis(10)),
                elections,
                new Owner("me", "")));
    try {
      starting.join();

      assertThat(supervisor.stop()).succeedsWithin(Patience.LIMIT);
    } finally {
      login.complete(true);
    }

    await().until(() -> !starting.join().isAlive());
    assertThat(isStopStored()).isTrue();
    assertThat(supervisor.runs()).isZero();
    assertThat(sink.durable).isEmpty();
  }

  @Test
  void aStoppedPipelineFreesTheMemoryOfItsRun() {
    Supervisor supervisor = start();
    supervisor.begun().join();

    supervisor.stop().join();

    await()
        .until(() -> {
          System.gc();
          return stream.sources.getFirst().refersTo(null);
        });
  }

  @Test
  void aFailedPipelineCanBeStopped() {
    sink.beforeFence =
        term -> {
          throw Failure.fatal("MR-TEST", "broken");
        };
    Supervisor supervisor = start();
    assertThat(supervisor.end().join()).isInstanceOf(PipelineState.Stopped.class);

    assertThat(supervisor.stop().join().storeError()).isEmpty();

    assertThat(supervisor.state().name()).isEqualTo("ended");
    assertThat(isStopStored()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MR-POSITION-SHARED", "MR-POSITION-FOREIGN"})
  void theStopOfARefusedPipelineDoesNotReachTheStateOfItsNamesake(String code) {
    sink.beforeFence =
        term -> {
          throw Failure.fatal(code, "of another");
        };
    Supervisor supervisor = start();
    supervisor.end().join();

    assertThat(supervisor.stop().join().storeError().orElseThrow()).contains("of another");
    assertThat(supervisor.stop().join().isStored()).isFalse();

    assertThat(isStopStored()).isFalse();
  }

  @Test
  void aStoredStopKeepsANewProcessAtRest() {
    Instant time = Instant.parse("2020-01-02T07:50:56Z");
    store.open().begin(new StoredStop(time));

    Supervisor supervisor = start();

    supervisor.begun().join();
    assertThat(supervisor.stopInForce()).contains(new RequestedStop(time, Optional.empty()));
    assertThat(supervisor.runs()).isZero();
    supervisor.resume();
    awaitAllChangesOnce();
  }

  @Test
  void aSuccessorStaysAtRestWithoutAConnection() {
    Supervisor first = start();
    first.begun().join();
    RequestedStop stop = first.stop().join();
    first.close();
    int opened = sink.opened.get();

    Supervisor second = start(first.successor(plan));

    second.begun().join();
    assertThat(second.stopInForce()).contains(stop);
    assertThat(sink.opened).hasValue(opened);
    assertThat(second.metrics().restarts()).isZero();
  }

  @Test
  void aStopThatPrecedesTheEndOfTheProcessIsStored() {
    Supervisor supervisor = startAndHoldABatch();
    CompletableFuture<RequestedStop> answer = supervisor.stop();
    Thread closing = Thread.startVirtualThread(supervisor::close);
    await().until(() -> closing.getState() != Thread.State.RUNNABLE);
    batchMayEnd.complete(true);

    assertThat(answer.join().storeError()).isEmpty();

    supervisor.end().join();
    assertThat(isStopStored()).isTrue();
    assertThat(store.released).isFalse();
  }

  @Test
  void aStopFailsIfTheLeadershipEndsFirst() {
    Supervisor supervisor = startAndHoldABatch();
    CompletableFuture<RequestedStop> answer = supervisor.stop();

    leadership.lose();

    assertThatThrownBy(answer::join).hasMessageContaining("not the leader");
    assertThatThrownBy(supervisor::stop).hasMessageContaining("not the leader");
    batchMayEnd.complete(true);
    elections.win();
    await().until(() -> supervisor.runs() == 2);
    assertThat(isStopStored()).isFalse();
  }

  @Test
  void afterAChangeOfLeaderTheStoredStopDecides() {
    Supervisor supervisor = start();
    supervisor.begun().join();
    supervisor.stop().join();

    leadership.lose();
    await().until(() -> supervisor.state() instanceof PipelineState.Waiting);
    assertThat(supervisor.stopInForce()).isEmpty();
    elections.win();

    await().until(() -> supervisor.stopInForce().isPresent());
    assertThat(supervisor.runs()).isEqualTo(1);
  }
}
