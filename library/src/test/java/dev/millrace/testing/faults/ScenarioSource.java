package dev.millrace.testing.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.Lab;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.Target;
import dev.millrace.testing.Hooks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;

/** The database that a scenario writes, the plan of its pipeline, and the check of its target. */
final class ScenarioSource implements AutoCloseable {
  static final Duration SOON = Duration.ofMillis(20);
  private static final long BUFFER_BYTES = 1 << 20;

  /** All writes must use it, so that {@link #isDeliveredBy} knows the time of the last one. */
  final ClientSession session = Lab.mongo().client().startSession();

  private final String name;
  private final MongoDatabase database;
  private final Hooks hooks = new Hooks();

  /**
   * @param name of the pipeline and of the database
   */
  ScenarioSource(String name) {
    this.name = name;
    this.database = Lab.mongo().client().getDatabase(name);
  }

  PipelinePlan plan(Target into, Set<Operation> operations, Duration stopWithin) {
    String uri = Lab.mongo().uri(name);
    Namespace positions = new Namespace(name, "millrace_positions");
    Scope scope = new Scope(name, List.of(), Set.of(positions));
    return new PipelinePlan(
        name,
        hooks.source(
            new MongoSourceOpener(
                new MongoSourceOptions(
                    uri, scope, Subset.ALL, operations, FullDocument.LOOKUP, PreImage.OFF, 0))),
        SinkOpener.of(into),
        () ->
            into.parts().positions().isPresent()
                ? into.parts().positions().orElseThrow().open(name)
                : new MongoCheckpointStore(uri, positions, name),
        new StartFrom.Now(),
        operations,
        BUFFER_BYTES,
        BUFFER_BYTES,
        Duration.ofMillis(300),
        stopWithin,
        new CopyPlan(
            CopyPlan.Snapshot.INITIAL, 1, BUFFER_BYTES, true, SOON, CopyPlan.HistoryLost.FAIL));
  }

  static BsonDocument order(int id) {
    return BsonDocument.parse("{_id: %d, status: 'open'}".formatted(id));
  }

  MongoCollection<BsonDocument> collection(String collection) {
    return database.getCollection(collection, BsonDocument.class);
  }

  long snapshotChunksOf(String collection) {
    return hooks.journal().reads().stream()
        .filter(it -> it.chunk().namespace().collection().equals(collection))
        .count();
  }

  /** Whether the target has the last write. Fails if anything needs a person. */
  boolean isDeliveredBy(Supervisor supervisor) {
    assertThat(supervisor.state()).isNotInstanceOf(PipelineState.Stopped.class);
    assertThat(supervisor.copy().suspended()).as("suspended collections").isEmpty();
    assertThat(supervisor.deadLetters()).as("dead letters").isZero();
    CommitPoint commit = supervisor.copy().commit();
    return commit.consistent()
        && !ClusterTime.isAfter(session.getOperationTime().getValue(), commit.time());
  }

  /**
   * @param archived the documents that only the target has
   */
  void assertIsIn(FaultyTarget target, String collection, List<BsonDocument> archived)
      throws Exception {
    assertThat(target.documents(new Namespace(name, collection)))
        .as(collection)
        .containsExactlyInAnyOrderElementsOf(
            collection(collection).find().into(new ArrayList<>(archived)));
  }

  void assertNoDeadLettersIn(Target target) {
    Optional<DeadLetterStore> deadLetters = target.parts().deadLetters().map(it -> it.open(name));
    if (deadLetters.isPresent()) {
      try (DeadLetterStore store = deadLetters.get()) {
        assertThat(store.page(DeadLetterFilter.ALL, Optional.empty(), 1))
            .as("dead letters")
            .isEmpty();
      }
    }
  }

  @Override
  public void close() {
    session.close();
    database.drop();
  }
}
