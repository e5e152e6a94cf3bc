package dev.millrace.testing.faults;

import static com.mongodb.client.model.Aggregates.out;
import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.set;
import static dev.millrace.testing.faults.ScenarioSource.order;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.engine.supervisor.Supervisors;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.Operation;
import dev.millrace.model.Probe;
import dev.millrace.testing.Elections;
import dev.millrace.testing.faults.HeldBatchContractTest.Ending;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonDocument;

/**
 * Ends a pipeline while the trigger holds a batch, and starts it again. The held request continues
 * when the pipeline has closed its connections, so it reaches the target late.
 */
final class HeldBatchScenario implements AutoCloseable {
  /** The held batch uses up three quarters of it. The rest must suffice for a stop's writes. */
  private static final Duration STOP_WITHIN = Duration.ofMillis(400);

  /** What the held batch contains. */
  enum Work {
    SNAPSHOT,
    TRANSACTION,
    REPLACED_COLLECTION
  }

  private final Work work;
  private final Ending ending;
  private final FaultyTarget target;
  private final FaultTrigger trigger;
  private final ScenarioSource source;
  private final PipelinePlan plan;
  private final Elections elections = new Elections();
  private final AtomicLong skippedNanos = new AtomicLong();
  private Elections.Term leadership = elections.win();
  private volatile Supervisor supervisor;

  /**
   * @param name of the pipeline and of the source's database
   */
  HeldBatchScenario(
      String name, Work work, Ending ending, FaultyTarget target, FaultTrigger trigger) {
    this.work = work;
    this.ending = ending;
    this.target = target;
    this.trigger = trigger;
    this.source = new ScenarioSource(name);
    this.plan = source.plan(target.target(), EnumSet.allOf(Operation.class), STOP_WITHIN);
    this.supervisor = newProcess();
  }

  private Supervisor newProcess() {
    Supervisor created =
        Supervisors.withClock(plan, elections, () -> System.nanoTime() + skippedNanos.get());
    created.acceptStops(() -> {});
    return created;
  }

  void run() throws Exception {
    ClientSession session = source.session;
    MongoCollection<BsonDocument> orders = source.collection("orders");
    MongoCollection<BsonDocument> report = source.collection("report");
    orders.insertMany(session, List.of(order(1), order(2), order(3)));
    report.insertOne(session, order(9));
    trigger.countOnlyIf(() -> work == Work.SNAPSHOT && isRunning());
    supervisor.start();
    awaitDelivery();

    trigger.countOnlyIf(this::isRunning);
    switch (work) {
      case SNAPSHOT -> {}
      case TRANSACTION -> {
        session.withTransaction(() -> {
          orders.deleteOne(session, eq(1));
          orders.updateOne(session, eq(2), set("status", "paid"));
          orders.insertOne(session, BsonDocument.parse("{_id: 4, note: 'a new field'}"));
          return report.insertOne(session, order(8));
        });
        awaitDelivery();
      }
      case REPLACED_COLLECTION -> {
        orders.aggregate(session, List.of(out("report"))).toCollection();
        awaitDelivery();
      }
    }
    trigger.disarm();

    // The pipeline must also be able to continue.
    report.insertOne(session, order(7));
    awaitDelivery();
    supervisor.close();
    source.assertIsIn(target, "orders", List.of());
    source.assertIsIn(target, "report", List.of());
    source.assertNoDeadLettersIn(target.target());
  }

  private boolean isRunning() {
    return supervisor.state() instanceof PipelineState.Running;
  }

  private void awaitDelivery() {
    awaitThat(() -> {
      if (trigger.isHolding()) {
        endAndStartAgain();
      }
      return source.isDeliveredBy(supervisor);
    });
  }

  private static void awaitThat(Callable<Boolean> condition) {
    await().pollInSameThread().pollInterval(ScenarioSource.SOON).until(condition);
  }

  private void endAndStartAgain() {
    trigger.countOnlyIf(() -> false);
    checkHealth();
    switch (ending) {
      case STOP -> {
        CompletableFuture<RequestedStop> stop = supervisor.stop();
        releaseAfterRun();
        assertThat(stop.join().storeError()).isEmpty();
        supervisor.resume();
      }
      case EXIT -> {
        closeWhileHeld();
        startAgain(newProcess());
      }
      case RELOAD -> {
        closeWhileHeld();
        startAgain(supervisor.successor(plan));
      }
      case LOST_LEADERSHIP -> {
        leadership.lose();
        releaseAfterRun();
        leadership = elections.win();
      }
      case NEW_LOGIN -> {
        long runs = supervisor.runs();
        supervisor.reconnect(plan);
        awaitThat(() -> !isRunning() || supervisor.runs() > runs);
        trigger.disarm();
      }
      case WATCHDOG -> {
        // A request that no batch waits for, such as a refresh of metadata, causes no timeout.
        awaitThat(() -> {
          skippedNanos.addAndGet(Duration.ofSeconds(3).toNanos());
          return supervisor.metrics().restarts() > 0 || source.isDeliveredBy(supervisor);
        });
        trigger.disarm();
      }
    }
  }

  /** Does what a health check and a request for the status do. */
  private void checkHealth() {
    supervisor.deadLetters();
    supervisor.missingValues();
    supervisor.postponedChanges();
    supervisor.typeNotices();
    try (Probe probe = target.target().probe()) {
      probe.answers();
    }
  }

  private void closeWhileHeld() {
    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(supervisor::close, Thread::startVirtualThread);
    releaseAfterRun();
    closed.join();
    // A stalled machine can let close() return first.
    supervisor.end().join();
  }

  private void releaseAfterRun() {
    awaitThat(() -> !isRunning());
    trigger.disarm();
  }

  private void startAgain(Supervisor next) {
    supervisor = next;
    elections.stillLeads(leadership);
    next.start();
  }

  @Override
  public String toString() {
    return "%s, %s, %s; the pipeline is %s %s"
        .formatted(work, trigger, ending, supervisor.state().name(), supervisor.state().detail());
  }

  @Override
  public void close() {
    trigger.disarm();
    supervisor.close();
    source.close();
  }
}
