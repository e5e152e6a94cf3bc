package dev.millrace.testing.faults;

import static com.mongodb.client.model.Aggregates.out;
import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.CopyPlan;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.Supervisor;
import dev.millrace.engine.Supervisors;
import dev.millrace.lab.Lab;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.Scope;
import dev.millrace.targets.Target;
import dev.millrace.testing.Hooks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonDocument;

/** One run of a whole pipeline: a snapshot, a new field, an update, a delete and a {@code $out}. */
final class FaultScenario implements AutoCloseable {
  private static final Duration SOON = Duration.ofMillis(20);
  private static final long BUFFER_BYTES = 1 << 20;

  /** Whether the target keeps the rows of deleted documents. */
  enum Purpose {
    MIRROR,
    ARCHIVE
  }

  private final String name;
  private final Purpose purpose;
  private final FaultyTarget target;
  private final FaultTrigger trigger;
  private final MongoDatabase source;
  private final ClientSession session = Lab.mongo().client().startSession();
  private final Hooks hooks = new Hooks();
  private final AtomicLong skippedNanos = new AtomicLong();
  private final Supervisor supervisor;

  /**
   * @param name of the pipeline and of the source's database
   */
  FaultScenario(String name, Purpose purpose, FaultyTarget target, FaultTrigger trigger) {
    this.name = name;
    this.purpose = purpose;
    this.target = target;
    this.trigger = trigger;
    this.source = Lab.mongo().client().getDatabase(name);
    this.supervisor =
        Supervisors.withClock(plan(target.target()), () -> System.nanoTime() + skippedNanos.get());
  }

  private PipelinePlan plan(Target into) {
    String uri = Lab.mongo().uri(name);
    Namespace positions = new Namespace(name, "millrace_positions");
    Set<Operation> operations = EnumSet.allOf(Operation.class);
    if (purpose == Purpose.ARCHIVE) {
      operations.remove(Operation.DELETE);
    }
    Scope scope = new Scope(name, List.of(), Set.of(positions));
    return new PipelinePlan(
        name,
        hooks.source(
            new MongoSourceOpener(
                new MongoSourceOptions(
                    uri, scope, Subset.ALL, operations, FullDocument.LOOKUP, PreImage.OFF, 0))),
        () -> into.open(name),
        () ->
            into.storesPosition()
                ? into.positions(name)
                : new MongoCheckpointStore(uri, positions, name),
        new StartFrom.Now(),
        operations,
        BUFFER_BYTES,
        BUFFER_BYTES,
        Duration.ofMillis(300),
        Duration.ofSeconds(2),
        new CopyPlan(
            CopyPlan.Snapshot.INITIAL, 1, BUFFER_BYTES, true, SOON, CopyPlan.HistoryLost.FAIL));
  }

  void run() throws Exception {
    MongoCollection<BsonDocument> orders = collection("orders");
    orders.insertMany(session, List.of(order(1), order(2), order(3)));
    collection("report").insertOne(session, order(9));
    supervisor.start();
    awaitDelivery();
    long chunks = chunksOfOrders();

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

    assertThat(chunksOfOrders()).as("chunks of snapshots").isEqualTo(chunks);
    supervisor.close();
    assertHas("orders", purpose == Purpose.ARCHIVE ? List.of(order(1)) : List.of());
    boolean keepsReplaced = purpose == Purpose.ARCHIVE && target.mergesRenamedRows();
    assertHas("report", keepsReplaced ? List.of(order(9)) : List.of());
    Optional<DeadLetterStore> deadLetters = target.target().deadLetters(name);
    if (deadLetters.isPresent()) {
      try (DeadLetterStore store = deadLetters.get()) {
        assertThat(store.page(DeadLetterFilter.ALL, Optional.empty(), 1))
            .as("dead letters")
            .isEmpty();
      }
    }
  }

  private static BsonDocument order(int id) {
    return BsonDocument.parse("{_id: %d, status: 'open'}".formatted(id));
  }

  private MongoCollection<BsonDocument> collection(String collection) {
    return source.getCollection(collection, BsonDocument.class);
  }

  private long chunksOfOrders() {
    return hooks.journal().reads().stream()
        .filter(it -> it.chunk().namespace().collection().equals("orders"))
        .count();
  }

  private void awaitDelivery() {
    long written = session.getOperationTime().getValue();
    await().pollInSameThread().pollInterval(SOON).until(() -> hasDelivered(written));
  }

  private boolean hasDelivered(long time) {
    assertThat(supervisor.state()).isNotInstanceOf(PipelineState.Stopped.class);
    assertThat(supervisor.copy().suspended()).as("suspended collections").isEmpty();
    assertThat(supervisor.deadLetters()).as("dead letters").isZero();
    if (trigger.hasHung() && supervisor.metrics().restarts() == 0) {
      // Spares the test the minute that the watchdog waits.
      skippedNanos.addAndGet(Duration.ofSeconds(3).toNanos());
    }
    CommitPoint commit = supervisor.copy().commit();
    return commit.consistent() && !ClusterTime.isAfter(time, commit.time());
  }

  private void assertHas(String collection, List<BsonDocument> archived) throws Exception {
    assertThat(target.documents(new Namespace(name, collection)))
        .as(collection)
        .containsExactlyInAnyOrderElementsOf(
            collection(collection).find().into(new ArrayList<>(archived)));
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
    session.close();
    source.drop();
  }
}
