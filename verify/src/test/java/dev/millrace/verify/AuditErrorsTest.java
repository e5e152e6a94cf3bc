package dev.millrace.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.targets.sqlite.SqliteTarget;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.verify.audit.Audit;
import dev.millrace.verify.audit.AuditSettings;
import dev.millrace.verify.audit.AuditedPipeline;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.bson.BsonValue;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit of a target that shows single rows, but fails to list its keys, or keeps growing. */
@NeedsServers
@SystemTest
class AuditErrorsTest implements AuditedPipeline {
  private final String database = Lab.freshName("audit_errors");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final MongoSourceOpener opener =
      new MongoSourceOpener(
          new MongoSourceOptions(
              Lab.mongo().uri(database),
              new Scope(database, List.of("orders"), Set.of()),
              Subset.ALL,
              EnumSet.allOf(Operation.class),
              FullDocument.LOOKUP,
              PreImage.OFF,
              0));

  private Term term = Term.NONE;
  private String scope = "";
  private volatile boolean failsToList;
  private volatile Runnable beforeRowsAreRead = () -> {};
  @TempDir Path folder;

  @AfterEach
  void drop() {
    source.drop();
  }

  @Test
  void reportsFailingPassesAlthoughAKnownDifferenceCanBeCheckedAgain() {
    source.getCollection("orders").insertOne(new Document("_id", 1));
    beginWithAnEmptyTarget();
    AuditSettings settings =
        new AuditSettings(100_000, Duration.ofMillis(200), Duration.ZERO, false, 0, any -> false);
    try (Audit audit = new Audit(this, settings)) {
      audit.start();
      await().until(() -> audit.view().differing() == 1);

      failsToList = true;
      await().untilAsserted(() -> assertThat(detail(audit)).contains("MR-TEST"));

      failsToList = false;
      await().untilAsserted(() -> assertThat(detail(audit)).isEmpty());
    }
  }

  /** The ids are strings, which only the server can compare, so the end needs a live connection. */
  @Test
  void aPassKeepsItsEndWhileDocumentsArriveAndConnectionsChange() {
    AtomicInteger ids = new AtomicInteger(100_000);
    Runnable append =
        () ->
            source
                .getCollection("orders")
                .insertMany(
                    Stream.generate(() -> new Document("_id", "k" + ids.getAndIncrement()))
                        .limit(18)
                        .toList());
    for (int i = 0; i < 4; i++) {
      append.run();
    }
    beginWithAnEmptyTarget();
    AtomicInteger ranges = new AtomicInteger();
    beforeRowsAreRead =
        () -> {
          append.run();
          if (ranges.incrementAndGet() == 5) {
            throw Failure.transientFailure("MR-TEST", "the connection was lost", null);
          }
        };
    AuditSettings settings =
        new AuditSettings(24, Duration.ofHours(1), Duration.ZERO, false, 0, any -> true);
    try (Audit audit = new Audit(this, settings)) {
      audit.start();
      await().until(() -> audit.view().totals().documents() > 72 || hasEndedAPass(audit));

      assertThat(audit.view().totals().documents()).isEqualTo(72);
    }
  }

  private static boolean hasEndedAPass(Audit audit) {
    return audit.view().collections().stream().anyMatch(it -> it.checked().isPresent());
  }

  private static String detail(Audit audit) {
    return audit.view().collections().getFirst().detail();
  }

  private void beginWithAnEmptyTarget() {
    try (CheckpointStore store = store();
        Source stream = opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
        Sink sink = target().open(name())) {
      term = store.begin(new Owner("test", "")).term();
      scope = stream.scope();
      store.save(Checkpoint.initial(stream.opened(), term, stream.deployment(), scope));
      sink.fence(term, Optional.empty());
    }
  }

  private SqliteTarget target() {
    return new SqliteTarget(folder.resolve("rows.db"), TableOptions.USUAL);
  }

  private CheckpointStore store() {
    return new MongoCheckpointStore(
        Lab.mongo().uri(database), new Namespace(database, "positions"), name());
  }

  @Override
  public VerificationParts connect() {
    TableView tables = target().parts().tables().orElseThrow().open(name());
    TableView failing =
        (TableView)
            Proxy.newProxyInstance(
                TableView.class.getClassLoader(),
                new Class<?>[] {TableView.class},
                (proxy, method, arguments) -> {
                  if (failsToList && method.getName().equals("keys")) {
                    throw Failure.transientFailure("MR-TEST", "the query took too long", null);
                  }
                  if (method.getName().equals("knownEqual")) {
                    beforeRowsAreRead.run();
                  }
                  return method.invoke(tables, arguments);
                });
    return new VerificationParts(
        store(),
        opener,
        edits -> scope,
        failing,
        Optional::empty,
        new KeptRows(EnumSet.allOf(Operation.class), false),
        Duration.ZERO,
        any -> true);
  }

  @Override
  public String name() {
    return "rows";
  }

  @Override
  public Optional<Term> runningTerm() {
    return Optional.of(term);
  }

  @Override
  public boolean isElsewhere() {
    return false;
  }

  @Override
  public long lagSeconds() {
    return 0;
  }

  @Override
  public Set<Namespace> incomplete() {
    return Set.of();
  }

  @Override
  public CompletableFuture<Void> refresh(Namespace collection, List<BsonValue> ids) {
    throw new UnsupportedOperationException();
  }
}
