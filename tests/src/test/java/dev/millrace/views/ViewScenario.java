package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.cli.Ran;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.engine.supervisor.Supervisors;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.testing.Hooks;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.wiring.Wiring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A shop with two views, and a pipeline from a configuration file, in this process. {@code bills}
 * joins orders with their customers and lines. {@code names} reads only the customers.
 */
@NeedsServers
abstract class ViewScenario {
  static final int ORDERS = 30;
  static final int CUSTOMERS = 5;

  /** Fails for an order whose {@code parts} is no number, with an error that quotes the value. */
  static final String BILLS =
      """
      [{$match: {status: 'open'}},
       {$lookup: {from: 'customers', localField: 'customer', foreignField: '_id', as: 'buyer'}},
       {$unwind: '$buyer'},
       {$lookup: {from: 'lines', localField: '_id', foreignField: 'order', as: 'lines', pipeline: [{$sort: {_id: 1}}]}},
       {$project: {buyer: 1, lines: 1, total: {$sum: '$lines.price'}, parts: {$toInt: '$parts'}}}]
      """;

  @TempDir Path folder;
  final String database = Lab.freshName("views");
  final Hooks hooks = new Hooks();

  /** The address that the pipeline uses, if it does not connect to the servers directly. */
  Optional<String> sourceUri = Optional.empty();

  private MillraceConfig config;
  private Supervisor supervisor;
  private int firstSnapshotsEnd;

  MongoDeployment servers() {
    return Lab.mongo();
  }

  MongoDatabase shop() {
    return servers().client().getDatabase(database);
  }

  MongoCollection<Document> collection(String name) {
    return shop().getCollection(name);
  }

  void run(String command) {
    shop().runCommand(BsonDocument.parse(command));
  }

  void set(String collection, int id, String field, Object value) {
    collection(collection).updateOne(Filters.eq(id), Updates.set(field, value));
  }

  void delete(String collection, int id) {
    collection(collection).deleteOne(Filters.eq(id));
  }

  /** Order n has the customer n % 5, and the lines n and n + 30. */
  void fillShop() {
    fill("customers", CUSTOMERS, "{_id: %d, name: 'c%1$d', email: 'canary@%1$d'}", 1);
    fill("orders", ORDERS, "{_id: %d, customer: %d, status: 'open', parts: 1}", CUSTOMERS);
    fill("lines", 2 * ORDERS, "{_id: %d, order: %d, price: %1$d}", ORDERS);
    run("{create: 'bills', viewOn: 'orders', pipeline: %s}".formatted(BILLS));
    run("{create: 'names', viewOn: 'customers', pipeline: [{$project: {name: 1}}]}");
  }

  private void fill(String name, int count, String json, int parents) {
    collection(name)
        .insertMany(
            IntStream.range(0, count)
                .mapToObj(id -> Document.parse(json.formatted(id, id % parents)))
                .toList());
  }

  Path table() {
    return folder.resolve("shop.db");
  }

  /**
   * @param more further keys of the sink, each after a comma
   */
  String sqlite(String more) {
    return "{type: sqlite, file: '%s'%s}".formatted(table(), more);
  }

  MillraceConfig configure(String sink) throws IOException {
    return configure(sink, "", "");
  }

  /** The further keys of the source and of the pipeline each follow a comma. */
  MillraceConfig configure(String sink, String ofSource, String ofPipeline) throws IOException {
    Files.writeString(
        file(),
        """
        http: {port: 0, token: hunter2}
        pipelines:
          - {name: %s, source: {uri: '%s', views: [bills, names]%s}, sink: %s%s}
        """
            .formatted(
                database,
                sourceUri.orElseGet(() -> servers().uri(database)),
                ofSource,
                sink,
                ofPipeline));
    ConfigResult result = new ConfigReader(Map.of()).file(file());
    assertThat(result).isInstanceOf(ConfigResult.Valid.class);
    config = ((ConfigResult.Valid) result).config();
    return config;
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  Ran command(String... words) {
    return Ran.of(List.of(words), file().toString());
  }

  private PipelineConfig pipeline() {
    return config.pipelines().getFirst();
  }

  void start() {
    PipelinePlan plan = new Wiring(config).plan(pipeline());
    supervisor =
        new Supervisor(
            new PipelinePlan(
                    plan.name(),
                    hooks.source(plan.source()),
                    hooks.sink(plan.sink()),
                    hooks.store(plan.store()),
                    plan.startFrom(),
                    plan.operations(),
                    plan.readAheadBytes(),
                    plan.transactionBytes(),
                    Duration.ofMillis(100),
                    // A restart that cannot deliver its queue in time may cost a further snapshot.
                    Patience.LIMIT,
                    plan.copy())
                .storing(plan.settings()),
            new SoloLeadership(),
            new Owner("test", ""));
    Supervisors.start(supervisor, hooks);
  }

  Supervisor supervisor() {
    return supervisor;
  }

  /** Waits until the pipeline has stopped by itself, and returns the code. */
  String awaitStopped() throws Exception {
    PipelineState last = supervisor.end().get(Patience.SECONDS, TimeUnit.SECONDS);
    return ((PipelineState.Stopped) last).failure().code();
  }

  void restartAfterKill() throws Exception {
    assertThat(awaitStopped()).isEqualTo("MR-TEST-CRASH");
    stop();
    hooks.revive();
    start();
  }

  void stop() {
    if (supervisor != null) {
      supervisor.close();
    }
  }

  @AfterEach
  void close() {
    stop();
    shop().drop();
  }

  /** Waits for a commit point that is later than all writes so far. */
  void awaitCommit() {
    long time = tick();
    until(
        "a commit point",
        () -> {
          // The stream of a quiet deployment stands still.
          tick();
          CommitPoint commit = supervisor.copy().commit();
          return commit.consistent() && commit.time() >= time;
        });
  }

  long tick() {
    return servers()
        .client()
        .getDatabase("admin")
        .runCommand(BsonDocument.parse("{appendOplogNote: 1, data: {}}"), BsonDocument.class)
        .getTimestamp("operationTime")
        .getValue();
  }

  void until(String what, Callable<Boolean> condition) {
    await(what)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          assertThat(supervisor.state()).isNotInstanceOf(PipelineState.Stopped.class);
          return condition.call();
        });
  }

  void awaitInStatus(String reason) {
    until(
        reason,
        () ->
            supervisor.copy().collections().stream()
                .anyMatch(it -> it.reason().toString().contains(reason)));
  }

  void startAndAwaitSnapshots() {
    start();
    awaitCommit();
    firstSnapshotsEnd = hooks.journal().all().size();
  }

  /** The views that got a further snapshot after {@link #startAndAwaitSnapshots}. */
  List<String> furtherSnapshots() {
    return Stream.of("bills", "names")
        .filter(view ->
            hooks.journal().all().stream()
                .skip(firstSnapshotsEnd)
                .anyMatch(it -> it.is(Change.Read.class, new Namespace(database, view))))
        .toList();
  }

  List<DeadLetter> deadLetters() {
    try (DeadLetterStore store = new Wiring(config).letters(pipeline())) {
      return store.page(DeadLetterFilter.ALL, Optional.empty(), ORDERS);
    }
  }

  Comparison compare(String view, SinkImage image) {
    return Comparison.compare(
        new MongoNamespace(database, view),
        shop().getCollection(view, BsonDocument.class).find().into(new ArrayList<>()),
        image);
  }

  boolean tableEquals(String view) throws Exception {
    return compare(view, SqliteImage.read(table())).equal();
  }

  void assertEqualsViews(SinkImage image) {
    for (String view : List.of("bills", "names")) {
      Comparison found = compare(view, image);
      assertThat(found.documents()).isPositive();
      assertThat(found.equal()).as("%s: %s", view, found).isTrue();
    }
  }

  void awaitEqualTables() throws Exception {
    awaitCommit();
    assertEqualsViews(SqliteImage.read(table()));
  }

  /** Runs a statement in SQLite, and returns the first column of its rows. */
  List<String> sql(String text) throws SQLException {
    List<String> values = new ArrayList<>();
    String url = "jdbc:sqlite:" + table() + "?busy_timeout=" + Patience.LIMIT.toMillis();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      if (statement.execute(text)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
    }
    return values;
  }
}
