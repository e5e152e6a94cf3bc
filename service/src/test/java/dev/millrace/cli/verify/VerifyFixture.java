package dev.millrace.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A source with orders, a pipeline into any target, and the command line to compare them. */
@NeedsServers
abstract class VerifyFixture {
  static final int DOCUMENTS = 3_000;
  static final String CRATEDB = "CRATEDB_URL";

  enum Target {
    SQLITE,
    POSTGRES,
    MONGODB,
    KAFKA,
    CRATE
  }

  final String database = Lab.freshName("verify");

  /** A CrateDB outlives the test, and may have tables of one that was killed. */
  final String schema = "verify_" + UUID.randomUUID().toString().replace("-", "");

  final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final int port = Ports.free();
  @TempDir Path folder;

  @BeforeEach
  void fill() {
    source
        .getCollection("orders")
        .insertMany(
            IntStream.range(0, DOCUMENTS)
                .mapToObj(i -> new Document("_id", i).append("n", i * 0.5).append("text", "é" + i))
                .toList());
  }

  @AfterEach
  void drop() {
    source.drop();
  }

  void configure(Target target) throws IOException {
    configure(target, "");
  }

  void configure(Target target, String source) throws IOException {
    configure(
        switch (target) {
          case SQLITE -> "{type: sqlite, file: %s}".formatted(folder.resolve("rows.db"));
          case POSTGRES ->
              "{type: postgres, url: \"%s\", schema: %s}".formatted(Lab.postgres().uri(), database);
          case MONGODB ->
              "{type: mongodb, uri: \"%s\", namespaces: {%s: %s}, database: %s}"
                  .formatted(Lab.mongo().uri(), database, targetDatabase(), database + "_own");
          case KAFKA ->
              "{type: kafka, servers: \"%s\", value: document, partitions: 2, state_topic: %s}"
                  .formatted(Lab.kafka().address(), database + "-state");
          case CRATE ->
              "{type: crate, url: \"%s\", schema: %s}".formatted(System.getenv(CRATEDB), schema);
        },
        source);
  }

  /** The MongoDB target shares the source's server, so it needs another database. */
  String targetDatabase() {
    return database + "_kept";
  }

  void configure(String sink) throws IOException {
    configure(sink, "");
  }

  /**
   * @param source further settings of the source, as {@code , filter: …}
   */
  void configure(String sink, String source) throws IOException {
    Files.writeString(
        file(),
        """
        http: {port: %d, token: hunter2}
        pipelines:
          - name: rows
            %s
            source: {uri: "%s"%s}
            sink: %s
        """
            .formatted(port, Patience.YAML, Lab.mongo().uri(database), source, sink));
  }

  Path file() {
    return folder.resolve("millrace.yaml");
  }

  void execute(Target target, String... statements) throws SQLException {
    try (Connection connection = connect(target);
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  Connection connect(Target target) throws SQLException {
    return switch (target) {
      case CRATE, MONGODB, KAFKA -> throw new IllegalArgumentException("no JDBC");
      case SQLITE ->
          DriverManager.getConnection(
              "jdbc:sqlite:" + folder.resolve("rows.db") + "?busy_timeout=30000");
      case POSTGRES ->
          DriverManager.getConnection(Lab.postgres().url() + "&currentSchema=" + database);
    };
  }

  /** With a second line on what to do, if there is anything. */
  void assertRefused(int code, int lines, String sentence) {
    Outcome refused = verify();
    assertThat(refused.err()).startsWith(sentence).hasLineCount(lines);
    assertThat(refused.code()).isEqualTo(code);
  }

  void copyAndStop() {
    try (RunningProgram running = start()) {
      awaitCopied(running);
    }
  }

  RunningProgram start() {
    return RunningProgram.start(
        ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file())).config());
  }

  static void awaitCopied(RunningProgram running) {
    await().until(() -> running.supervisors().getFirst().copy().commit().consistent());
  }

  record Outcome(int code, BsonDocument json, String err) {}

  Outcome verify(String... more) {
    List<String> line = new ArrayList<>(List.of("verify", "rows"));
    line.addAll(List.of(more));
    return execute(line.toArray(String[]::new));
  }

  Outcome execute(String... line) {
    Ran ran = Ran.of(List.of(line), file().toString());
    return new Outcome(
        ran.code(),
        BsonDocument.parse(ran.out().startsWith("{") ? ran.out() : "{}")
            .append("database", new BsonString(database)),
        ran.err());
  }
}
