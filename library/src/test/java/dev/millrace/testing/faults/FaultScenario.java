package dev.millrace.testing.faults;

import static com.mongodb.client.model.Aggregates.out;
import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.set;
import static dev.millrace.testing.faults.ScenarioSource.order;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.engine.supervisor.Supervisors;
import dev.millrace.model.Operation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonDocument;

/** One run of a whole pipeline: a snapshot, a new field, an update, a delete and a {@code $out}. */
final class FaultScenario implements AutoCloseable {
  /** Whether the target keeps the rows of deleted documents. */
  enum Purpose {
    MIRROR,
    ARCHIVE
  }

  private final Purpose purpose;
  private final FaultyTarget target;
  private final FaultTrigger trigger;
  private final ScenarioSource source;
  private final AtomicLong skippedNanos = new AtomicLong();
  private final Supervisor supervisor;

  /**
   * @param name of the pipeline and of the source's database
   */
  FaultScenario(String name, Purpose purpose, FaultyTarget target, FaultTrigger trigger) {
    this.purpose = purpose;
    this.target = target;
    this.trigger = trigger;
    this.source = new ScenarioSource(name);
    Set<Operation> operations = EnumSet.allOf(Operation.class);
    if (purpose == Purpose.ARCHIVE) {
      operations.remove(Operation.DELETE);
    }
    this.supervisor =
        Supervisors.withClock(
            source.plan(target.target(), operations, Duration.ofSeconds(2)),
            () -> System.nanoTime() + skippedNanos.get());
  }

  void run() throws Exception {
    ClientSession session = source.session;
    MongoCollection<BsonDocument> orders = source.collection("orders");
    orders.insertMany(session, List.of(order(1), order(2), order(3)));
    source.collection("report").insertOne(session, order(9));
    supervisor.start();
    awaitDelivery();
    long chunks = source.snapshotChunksOf("orders");

    // The delete comes early, so that most faults find a row that only the archive has.
    orders.deleteOne(session, eq(1));
    orders.insertOne(session, BsonDocument.parse("{_id: 4, status: 'open', note: 'a new field'}"));
    awaitDelivery();

    orders.updateOne(session, eq(2), set("status", "paid"));
    awaitDelivery();

    orders.aggregate(session, List.of(out("report"))).toCollection();
    orders.insertOne(session, order(5));
    awaitDelivery();
    trigger.disarm();

    assertThat(source.snapshotChunksOf("orders")).as("chunks of snapshots").isEqualTo(chunks);
    supervisor.close();
    source.assertIsIn(target, "orders", purpose == Purpose.ARCHIVE ? List.of(order(1)) : List.of());
    boolean keepsReplaced = purpose == Purpose.ARCHIVE && target.mergesRenamedRows();
    source.assertIsIn(target, "report", keepsReplaced ? List.of(order(9)) : List.of());
    source.assertNoDeadLettersIn(target.target());
  }

  private void awaitDelivery() {
    await().pollInSameThread().pollInterval(ScenarioSource.SOON).until(this::hasDelivered);
  }

  private boolean hasDelivered() {
    if (trigger.hasHung() && supervisor.metrics().restarts() == 0) {
      // Spares the test the minute that the watchdog waits.
      skippedNanos.addAndGet(Duration.ofSeconds(3).toNanos());
    }
    return source.isDeliveredBy(supervisor);
  }

  @Override
  public String toString() {
    return "%s, %s; the pipeline is %s %s"
        .formatted(purpose, trigger, supervisor.state().name(), supervisor.state().detail());
  }

  @Override
  public void close() {
    trigger.disarm();
    supervisor.close();
    source.close();
  }
}
