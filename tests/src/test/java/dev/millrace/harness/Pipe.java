package dev.millrace.harness;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.config.LimitsConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.pipeline.IdleTimes;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.engine.supervisor.Supervisors;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.PostgresServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.settings.Secret;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Secondaries;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.mongodb.MongoTarget;
import dev.millrace.targets.nats.NatsLogin;
import dev.millrace.targets.nats.NatsTarget;
import dev.millrace.targets.postgres.PostgresTarget;
import dev.millrace.targets.sqlite.SqlitePositionFile;
import dev.millrace.targets.sqlite.SqliteTarget;
import dev.millrace.testing.Hooks;
import dev.millrace.testing.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;

/** A pipeline that copies, in this process, started and stopped as a test likes. */
public final class Pipe implements AutoCloseable {
  static final String TOKENS = "cs_resume_tokens";

  /** Where to. */
  public enum Target {
    SQLITE,
    POSTGRES,
    MONGODB,
    JETSTREAM
  }

  public final String database;
  public final Target target;
  public final Hooks hooks = new Hooks();
  private final MongoServers servers;
  private final Path file;
  private String uri;
  private List<String> collections = List.of();
  private CopyPlan.Snapshot snapshot = CopyPlan.Snapshot.INITIAL;
  private CopyPlan.HistoryLost historyLost = CopyPlan.HistoryLost.RESNAPSHOT;
  private CopyPlan.@Nullable Overwrite overwrite;
  private Secondaries secondaries = Secondaries.NONE;
  private Subset subset = Subset.ALL;
  private FullDocument fullDocument = FullDocument.LOOKUP;
  private Set<Operation> operations = EnumSet.allOf(Operation.class);
  private boolean tellsCommitPoints = true;
  private boolean softDeletes;
  private Supplier<PostgresServer> server = Lab::postgres;
  private @Nullable String login;
  private int parallelism = 4;
  private int batchSize;
  private Duration gather = Duration.ZERO;
  private long transactionBytes = 16L << 20;
  private IdleTimes idleTimes = Supervisors.PATIENT;
  private Duration stopWithin = Patience.LIMIT;
  private @Nullable Supervisor supervisor;

  public Pipe(MongoServers servers, String database, Target target, Path folder) {
    this.servers = servers;
    this.uri = servers.uri();
    this.database = database;
    this.target = target;
    this.file = folder.resolve("copy.db");
  }

  public Pipe following(String... names) {
    collections = List.of(names);
    return this;
  }

  public Pipe as(String otherUri) {
    uri = otherUri;
    return this;
  }

  /** Into another PostgreSQL than that of all tests. */
  public Pipe into(PostgresServer other) {
    server = () -> other;
    return this;
  }

  /** Reaches the target by this URL, whoever looks at what is there. */
  public Pipe loggingInWith(String url) {
    login = url;
    return this;
  }

  private Secret targetOr(String usual) {
    return new Secret(login == null ? usual : login);
  }

  public Pipe subset(Subset wanted) {
    subset = wanted;
    return this;
  }

  public Pipe readingFrom(Secondaries wanted) {
    secondaries = wanted;
    return this;
  }

  public Pipe readers(int count) {
    parallelism = count;
    return this;
  }

  public Pipe stoppingWhenLost() {
    historyLost = CopyPlan.HistoryLost.FAIL;
    return this;
  }

  public Pipe overwriting() {
    overwrite = new CopyPlan.Overwrite(Set.of(), /* all= */ false);
    return this;
  }

  public Pipe snapshot(CopyPlan.Snapshot wanted) {
    snapshot = wanted;
    return this;
  }

  /** Tells the sink of these alone. */
  public Pipe delivering(Set<Operation> wanted) {
    operations = wanted;
    return this;
  }

  public Pipe fullDocument(FullDocument wanted) {
    fullDocument = wanted;
    return this;
  }

  /** Does not tell the sink of commit points; the status has them all the same. */
  public Pipe withoutCommitPoints() {
    tellsCommitPoints = false;
    return this;
  }

  public Pipe softDeletes() {
    softDeletes = true;
    return this;
  }

  /** Most events in one answer of the stream. */
  public Pipe batchSize(int events) {
    batchSize = events;
    return this;
  }

  /** Up to which size transactions are whole. */
  public Pipe transactionBytes(long most) {
    transactionBytes = most;
    return this;
  }

  public Pipe gathering(Duration pause) {
    gather = pause;
    return this;
  }

  /** For a test in which a time limit must expire. Otherwise the limits are {@link Patience}'s. */
  public Pipe withProductTimeLimits() {
    idleTimes = IdleTimes.DEFAULT;
    stopWithin = LimitsConfig.DEFAULT.stopWithin();
    return this;
  }

  public Path file() {
    return file;
  }

  public Namespace named(String collection) {
    return new Namespace(database, collection);
  }

  /** Returns when the first attempt to start has succeeded or failed, or waits at a gate. */
  public Pipe start() {
    begin(Supervisors.of(plan(), idleTimes));
    return this;
  }

  /** As {@code millrace restart} does. */
  public void restart() {
    stop();
    begin(supervisor().successor(plan()));
  }

  private void begin(Supervisor next) {
    supervisor = next;
    Supervisors.start(next, hooks);
  }

  /** Waits until a later run than this one shows its collections and accepts requests. */
  public void awaitRunAfter(long run) {
    until("the next run", () -> supervisor().runs() > run && supervisor().copy().listed());
  }

  public Supervisor supervisor() {
    return Objects.requireNonNull(supervisor);
  }

  private PipelinePlan plan() {
    return new PipelinePlan(
            "copy",
            hooks.source(
                new MongoSourceOpener(
                    new MongoSourceOptions(
                            uri,
                            new Scope(
                                database, collections, Set.of(new Namespace(database, TOKENS))),
                            subset,
                            EnumSet.allOf(Operation.class),
                            fullDocument,
                            PreImage.OFF,
                            batchSize)
                        .with(secondaries))),
            hooks.sink(SinkOpener.of(configured())),
            hooks.store(this::store),
            new StartFrom.Now(),
            operations,
            32L << 20,
            transactionBytes,
            Duration.ofMillis(100),
            stopWithin,
            new CopyPlan(
                snapshot,
                parallelism,
                32L << 20,
                tellsCommitPoints,
                Duration.ofMillis(20),
                historyLost,
                overwrite))
        .gathering(gather);
  }

  private dev.millrace.targets.Target configured() {
    return switch (target) {
      case SQLITE -> new SqliteTarget(file, tables());
      case POSTGRES -> postgres();
      case MONGODB -> mongo();
      case JETSTREAM ->
          new NatsTarget(
              List.of(targetOr(Lab.nats().url())),
              database,
              new NatsLogin.None(),
              Optional.empty(),
              false,
              JsonMode.RELAXED,
              1);
    };
  }

  private PostgresTarget postgres() {
    return new PostgresTarget(targetOr(server.get().uri()), Optional.empty(), database, tables());
  }

  /** Beside the source, under another name. */
  private MongoTarget mongo() {
    return new MongoTarget(
        targetOr(servers.uri()),
        new Secret(uri),
        Map.of(database, kept()),
        database + "_own",
        false);
  }

  private String kept() {
    return database + "_kept";
  }

  private TableOptions tables() {
    return new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, softDeletes);
  }

  private CheckpointStore store() {
    return switch (target) {
      case SQLITE -> new SqlitePositionFile().open(file, "copy");
      case POSTGRES -> postgres().parts().positions().orElseThrow().open("copy");
      case MONGODB -> mongo().parts().positions().orElseThrow().open("copy");
      case JETSTREAM -> new MongoCheckpointStore(uri, new Namespace(database, TOKENS), "copy");
    };
  }

  /** What the store has. */
  public Optional<Checkpoint> stored() {
    try (CheckpointStore store = store()) {
      return store.read().flatMap(CheckpointStore.Stored::checkpoint);
    }
  }

  /** As {@code millrace position set} does while it is stopped: the copy's state stays as it is. */
  public void setBack(Position to) {
    try (CheckpointStore store = store()) {
      Begun begun = store.begin(new Owner("position set", ""));
      store.save(begun.checkpoint().orElseThrow().at(to).in(begun.term()).marked(""));
    }
  }

  /** Asks, and waits until it is done and stored. */
  public void request(CopyRequest request) throws Exception {
    supervisor().request(request).get(Patience.SECONDS, TimeUnit.SECONDS);
  }

  /** Waits for the first commit point behind all that was written until now. */
  public void awaitCommit() {
    awaitCommit(
        servers
            .runOnPrimary(new BsonDocument("hello", new BsonInt32(1)))
            .getTimestamp("operationTime")
            .getValue());
  }

  /** Waits for the first commit point at or behind this time, as the server's 64 bits. */
  public void awaitCommit(long time) {
    await(
        "a commit point",
        view ->
            view.commit().consistent() && Long.compareUnsigned(view.commit().time(), time) >= 0);
  }

  public void await(String what, Predicate<CopyView> wanted) {
    until(what, () -> wanted.test(supervisor().copy()));
  }

  /** Waits until the sink acknowledged such a change of a collection. */
  public void awaitDelivered(Class<? extends Change> kind, String collection, int atLeast) {
    until(
        "%d of %s of %s".formatted(atLeast, kind.getSimpleName(), collection),
        () -> delivered(kind, collection) >= atLeast);
  }

  public long delivered(Class<? extends Change> kind, String collection) {
    return hooks.journal().count(kind, named(collection));
  }

  public CollectionCopy.@Nullable Status status(String collection) {
    return supervisor().copy().collections().stream()
        .filter(it -> it.namespace().collection().equals(collection))
        .map(CopyView.Collection::status)
        .findFirst()
        .orElse(null);
  }

  public void until(String what, BooleanSupplier wanted) {
    Awaitility.await(what)
        .pollInterval(Duration.ofMillis(10))
        .pollDelay(Duration.ZERO)
        .until(() -> {
          if (supervisor().state() instanceof PipelineState.Stopped stopped) {
            throw new AssertionError("stopped: " + stopped.detail());
          }
          return wanted.getAsBoolean();
        });
  }

  /** Waits until it stopped by itself for good; says by which code. */
  public String awaitStopped() throws Exception {
    PipelineState last = supervisor().end().get(Patience.SECONDS, TimeUnit.SECONDS);
    Assertions.assertThat(last).isInstanceOf(PipelineState.Stopped.class);
    return ((PipelineState.Stopped) last).failure().code();
  }

  /** As by {@code kill -9}: nothing more gets through, from this moment on. */
  public void kill() {
    hooks.crash();
    stop();
    hooks.revive();
  }

  /** Waits until the test's hooks killed it; it may be started again then. */
  public void awaitKilled() throws Exception {
    Assertions.assertThat(awaitStopped()).isEqualTo("MR-TEST-CRASH");
    stop();
    hooks.revive();
  }

  public SinkImage image() {
    try {
      return switch (target) {
        case SQLITE -> SqliteImage.read(file);
        case POSTGRES -> PostgresImage.read(server.get().url(), database);
        case MONGODB -> MongoImage.read(servers.client(), kept(), database);
        case JETSTREAM -> JetStreamImage.read(targetOr(Lab.nats().url()).reveal(), database);
      };
    } catch (Exception e) {
      throw new IllegalStateException("reading the sink", e);
    }
  }

  public Comparison compare() {
    return Comparison.compare(servers.client(), database, collections, List.of(TOKENS), image());
  }

  /** Stops it and holds what is there against the source: all of it, once, in order. */
  public Comparison judge() {
    stop();
    Comparison found = compare();
    Assertions.assertThat(found.exactlyOnceInOrder()).as("%s", found).isTrue();
    Assertions.assertThat(hooks.journal().wentBack()).isEmpty();
    return found;
  }

  public void stop() {
    if (supervisor != null) {
      supervisor.close();
    }
  }

  @Override
  public void close() {
    stop();
  }
}
