package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Main;
import dev.millrace.cli.common.Console;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** This version, running on what a released one has left. The tests of a class share one run. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class UpgradeFixture {
  Released released;
  Relay relay;
  Map<String, String> variables;

  /** The file that {@link #start()} and {@link #ask} use. */
  private String configuration = "millrace.yaml";

  private boolean ownsServers;
  private @Nullable InfoLog infoLog;

  void restore(String version, Path folder) throws IOException, SQLException {
    restore(version, folder, configuration);
  }

  void restore(String version, Path folder, String file) throws IOException, SQLException {
    use(new Released(version, folder), file);
    ownsServers = true;
  }

  /** As {@link #restore}, with servers that the caller closes. */
  void use(Released shared, String file) throws IOException {
    released = shared;
    configuration = file;
    variables = released.variables(configuration);
  }

  void start() {
    relay = new Relay(released.folder, "upgraded", variables, "run", file(configuration));
    relay.run();
    usePortOfRelay();
  }

  void startInThisJvm() {
    relay = relayFor(configuration);
    relay.run();
    usePortOfRelay();
  }

  /** Returns a Millrace that has not started yet. It runs in this JVM, on a port of its own. */
  Relay relayFor(String file) {
    if (infoLog == null) {
      infoLog = new InfoLog();
    }
    Map<String, String> own = new HashMap<>(variables);
    own.put("HTTP_PORT", "0");
    return new Relay(released.folder, file, own, "run", file(file)).inThisJvm();
  }

  /** Lets commands reach {@link #relay}. */
  void usePortOfRelay() {
    variables.put("HTTP_PORT", relay.page().replaceAll(".*:(\\d+)/", "$1"));
  }

  @AfterAll
  void stop() {
    if (relay != null) {
      relay.close();
    }
    if (infoLog != null) {
      infoLog.close();
    }
    if (ownsServers) {
      released.close();
    }
  }

  String file(String name) {
    return released.file(name).toString();
  }

  MongoDatabase database(String name) {
    return released.mongo.client().getDatabase(name);
  }

  MongoCollection<Document> collection(String database, String name) {
    return database(database).getCollection(name);
  }

  BsonTimestamp now() {
    try (ClientSession session = released.mongo.client().startSession()) {
      collection("other", "marks").insertOne(session, new Document());
      return Objects.requireNonNull(session.getOperationTime());
    }
  }

  JsonNode pipeline(String name) throws IOException, InterruptedException {
    return relay.pipelines().stream()
        .filter(it -> it.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** What a command prints that is to succeed. */
  String millrace(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            variables,
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    int code = Main.execute(console, words);
    assertThat(code).as("%s: %s", List.of(words), err).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  String ask(String pipeline, String... words) {
    return millrace(
        Stream.concat(Stream.of(words), Stream.of("-p", pipeline, "-f", file(configuration)))
            .toArray(String[]::new));
  }

  void assertResumed(String pipeline) {
    assertThat(relay.said())
        .containsPattern(
            "pipeline %s: term ([2-9]|\\d{2,}), starting from position 82[0-9A-F]+ \\(stored position\\)"
                .formatted(pipeline));
  }

  void assertResumedWithoutSnapshot(String pipeline) {
    assertResumed(pipeline);
    assertThat(relay.said()).doesNotContain(snapshotLine(pipeline));
  }

  static String snapshotLine(String pipeline) {
    return "pipeline %s: snapshot of ".formatted(pipeline);
  }

  void awaitConsistent(String pipeline) {
    relay.until(
        "consistent", true, () -> pipeline(pipeline).at("/copy/commit/consistent").asBoolean());
  }

  Path sqliteFile(String name) {
    return released.folder.resolve(name + ".db");
  }

  SinkImage image(String target, String place) throws Exception {
    return target.equals("postgres")
        ? PostgresImage.read(released.postgres(), place)
        : SqliteImage.read(sqliteFile(place));
  }

  /** Returns the first column. The place is a schema of PostgreSQL, or a file of SQLite. */
  List<String> query(String target, String place, String sql) throws SQLException {
    String url =
        target.equals("postgres") ? released.postgres() : "jdbc:sqlite:" + sqliteFile(place);
    try (Connection connection = DriverManager.getConnection(url)) {
      connection.setSchema(place);
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(sql)) {
        List<String> values = new ArrayList<>();
        while (row.next()) {
          values.add(row.getString(1));
        }
        return values;
      }
    }
  }

  /** Returns {@code NAME TYPE} for each column, with the database's type in lower case. */
  List<String> columns(String target, String place, String table) throws SQLException {
    String sql =
        target.equals("postgres")
            ? "SELECT column_name || ' ' || data_type FROM information_schema.columns WHERE table_schema = current_schema AND table_name = '%s'"
            : "SELECT name || ' ' || lower(type) FROM pragma_table_info('%s')";
    return query(target, place, sql.formatted(table));
  }

  static String wholeNumberType(String target) {
    return target.equals("postgres") ? "numeric" : "integer";
  }

  static void assertHas(SinkImage image, MongoDatabase source, String... names) {
    for (String name : names) {
      Comparison found = compare(image, source, name);
      assertThat(found.equal()).as("%s", found).isTrue();
      assertThat(found.documents()).isPositive();
    }
  }

  static Comparison compare(SinkImage image, MongoDatabase source, String name) {
    MongoCollection<BsonDocument> documents = source.getCollection(name, BsonDocument.class);
    return Comparison.compare(
        documents.getNamespace(), documents.find().into(new ArrayList<>()), image);
  }
}
