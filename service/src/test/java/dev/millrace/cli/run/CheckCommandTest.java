package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import com.sun.net.httpserver.HttpServer;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** "Ready to run" means that a document inserted now arrives; and nothing is left of the check. */
@NeedsServers
@SystemTest
class CheckCommandTest {
  private static final String SQLITE = "{type: sqlite, file: \"%s\"}";

  private final String database = Lab.freshName("ready");
  private final String schema = Lab.freshName("ready");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private int port = Ports.free();
  @TempDir Path folder;

  @BeforeEach
  void fill() {
    source.getCollection("orders").insertOne(new Document("_id", 1));
    source.getCollection("users").insertOne(new Document("_id", 1));
  }

  @AfterEach
  void drop() throws SQLException {
    source.drop();
    execute("DROP SCHEMA IF EXISTS " + schema + " CASCADE");
  }

  private Path configure(String sink, String more) throws IOException {
    return Files.writeString(
        folder.resolve("millrace.yaml"),
        """
        http: {port: %d}
        pipelines:
          - name: ready
            source: {uri: "%s", database: %s}
            sink: %s
        %s
        """
            .formatted(port, Lab.mongo().uri(), database, sink, more));
  }

  private Ran check(String sink, String more) throws IOException {
    return Ran.of(List.of("check"), configure(sink, more).toString());
  }

  private String postgres() {
    return "{type: postgres, url: \"%s\", schema: %s}".formatted(Lab.postgres().uri(), schema);
  }

  @Test
  void reportsSettingsForACollectionThatDoesNotExist() throws IOException {
    Ran ran =
        check(
            "{type: sqlite, file: '%s', collections: {Users: {flatten: 1}, %s.orders: {flatten: 1}}}"
                .formatted(folder.resolve("shop.db"), database),
            "");
    assertThat(ran.out()).containsOnlyOnce("matches no collection").contains("did you mean users?");
  }

  private String checkSqlite(String ofSource, String collections) throws IOException {
    Path file =
        configure(
            "{type: sqlite, file: '%s', collections: %s}"
                .formatted(folder.resolve("shop.db"), collections),
            "");
    Files.writeString(file, Files.readString(file).replace("database:", ofSource + ", database:"));
    return Ran.of(List.of("check"), file.toString()).out();
  }

  @Test
  void reportsMisspeltFieldsInEachSettingForColumns() throws IOException {
    source
        .getCollection("users")
        .insertOne(
            Document.parse(
                "{_id: {shop: 1}, name: 1, email: 1, zip: 1, age: 1, roles: [1], tags: [1], 'a.b': 1}"));
    String out =
        checkSqlite(
            "collections: [users]",
            """
            {'*': {exclude: [overridden]}, users: {include: [aeg, 'a\\.b'], exclude: [emial], key: [shpo], \
            rename: {nmae: n, tags.value: tag}, types: {zpi: text}, child_tables: [rolse, tags]}}\
            """);
    assertThat(suggestions(out))
        .containsExactlyInAnyOrder("age?", "email?", "_id.shop?", "name?", "zip?", "roles?");
  }

  @Test
  void comparesFieldsWithTheRowsOfViewsAndTheirInputs() throws IOException {
    source.getCollection("users").insertOne(Document.parse("{name: 'Ada', email: 'a', pin: 1}"));
    source.createView(
        "people", "users", List.of(Document.parse("{$project: {title: '$name', code: '$pin'}}")));
    String out =
        checkSqlite(
            "views: [people], private: {collections: {users: {mask: [emial]}, people: {exclude: [code]}}}",
            "{people: {types: {title: text}, rename: {titel: t}}}");
    assertThat(suggestions(out)).containsExactly("email?", "title?");
    assertThat(out).contains("MR-PRIVATE-HELD", "write email instead of emial");
  }

  private static Stream<String> suggestions(String out) {
    return out.lines()
        .filter(it -> it.contains("names the field") && !it.contains("MR-PRIVATE-HELD"))
        .map(it -> it.replaceFirst(".*did you mean ", ""));
  }

  @Test
  void namesAViewWithoutRowsAndShowsTheColumnsOfTheOthers() throws IOException {
    source.getCollection("orders").insertOne(Document.parse("{_id: 2, state: 'open'}"));
    for (String state : List.of("open", "paid")) {
      source.createView(
          state, "orders", List.of(new Document("$match", new Document("state", state))));
    }
    assertThat(checkSqlite("views: [open, paid]", "{}"))
        .contains("table open will get columns", "no row of %s.paid, so".formatted(database));
  }

  @Test
  void explainsWhatFollowsAStopThatOutlastsTheOplog() throws IOException {
    String sink = SQLITE.formatted(folder.resolve("shop.db"));
    assertThat(check(sink, "").out())
        .contains("the oplog has room for about", "longer stop, Millrace takes a new snapshot")
        .doesNotContain("changes are lost");
    assertThat(check(sink, "    on_history_lost: fail").out())
        .contains("longer stop, the pipeline cannot resume");
  }

  @Test
  void acceptsANameWithItsDatabaseAndReportsItIfItIsAmbiguous() throws IOException {
    Path file = configure("{type: stdout}", "");
    Files.writeString(
        file,
        Files.readString(file)
            .replace("database:", "collections: [%s.users], database:".formatted(database)));
    assertThat(Ran.of(List.of("check"), file.toString()).out())
        .contains("ready to run")
        .doesNotContain("MR-SOURCE-ABSENT", "MR-SOURCE-AMBIGUOUS");
    source.createCollection(database + ".users");
    assertThat(Ran.of(List.of("check"), file.toString()).out()).contains("MR-SOURCE-AMBIGUOUS");
  }

  @Test
  void leavesNothingBehindInSqlite() throws IOException {
    Path state = folder.resolve("state.db");
    Ran ran =
        check(
            SQLITE.formatted(folder.resolve("shop.db")), "    checkpoint: \"file:" + state + "\"");

    assertThat(ran.out()).contains("ready to run").doesNotContain("ERROR");
    assertThat(ran.code()).isEqualTo(ExitCode.OK);
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).containsExactly(folder.resolve("millrace.yaml"));
    }
  }

  @Test
  void leavesNothingBehindInPostgresAndInTheSource() throws IOException, SQLException {
    Ran ran = check(postgres(), "    checkpoint: source");

    assertThat(ran.out()).contains("ready to run").doesNotContain("ERROR");
    assertThat(rows("SELECT nspname FROM pg_namespace WHERE nspname = '" + schema + "'")).isEmpty();
    assertThat(source.listCollectionNames().into(new ArrayList<>()))
        .containsExactlyInAnyOrder("orders", "users");
  }

  @Test
  void showsTheColumnsThatASampleChooses() {
    source
        .getCollection("wells")
        .insertMany(
            List.of(
                Document.parse("{_id: 1, depth: ''}"),
                Document.parse("{_id: 2, depth: 97.8, name: 'x'}")));

    for (String sink : List.of(postgres(), SQLITE.formatted(folder.resolve("shop.db")))) {
      // A busy server can exceed the time limit of a sample.
      await()
          .untilAsserted(() ->
              assertThat(check(sink, "").out())
                  .contains(
                      "table wells will get columns: _id (number), depth (number), name (text)",
                      "-MISMATCH: column depth",
                      "ready to run"));
    }
  }

  @Test
  void isReadyIfOtherSettingsNeedANewSnapshot() throws IOException {
    source.getCollection("shops").insertOne(Document.parse("{_id: 1, address: {city: 'Lyon'}}"));
    ConfigResult read = new ConfigReader(Map.of()).file(configure(postgres(), ""));
    RunningProgram running = RunningProgram.start(((ConfigResult.Valid) read).config());
    try (running) {
      await()
          .ignoreExceptions()
          .until(() -> !rows("SELECT id FROM " + schema + ".shops").isEmpty());
    }

    assertThat(check(postgres().replace("}", ", flatten: 1}"), "").out())
        .contains(
            "table shops will get columns: address__city (text)",
            "MR-POSTGRES-COLUMN-UNFILLED",
            "ready to run");
  }

  @Test
  void reportsATableThatRejectsWritesAndTriesTheOthers() throws IOException, SQLException {
    execute("CREATE SCHEMA " + schema);
    execute("CREATE VIEW " + schema + ".orders AS SELECT 1 AS one");

    Ran ran = check(postgres(), "");

    assertThat(ran.out()).contains("ERROR").contains("not ready");
    assertThat(ran.code()).isEqualTo(ExitCode.FAILED);
    assertThat(rows("SELECT tablename FROM pg_tables WHERE schemaname = '" + schema + "'"))
        .isEmpty();
  }

  @Test
  void reportsATakenPortUnlessItsOwnPipelinesRun() throws IOException {
    String sink = SQLITE.formatted(folder.resolve("shop.db"));
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    other.start();
    try {
      port = other.getAddress().getPort();
      assertThat(check(sink, "").out()).contains("MR-HTTP-PORT", "not ready");
    } finally {
      other.stop(0);
    }

    port = Ports.free();
    Path file = configure(sink, "");
    ConfigReader reader = new ConfigReader(Map.of());
    try (RunningProgram running =
        RunningProgram.start(
            ((ConfigResult.Valid) reader.file(file)).config(), () -> reader.file(file))) {
      assertThat(running.url()).contains(String.valueOf(port));
      assertThat(check(sink, "").out())
          .contains("already running pipelines with these names", "ready to run");

      String added =
          "  - {name: added, source: {uri: '%s', database: %s}, sink: {type: stdout}}"
              .formatted(Lab.mongo().uri(), database);
      assertThat(check(sink, added).out())
          .contains("`millrace reload -f ", "ready to run")
          .doesNotContain("stop the process");
    }
  }

  private static void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement()) {
      statement.execute("SET client_min_messages = error");
      statement.execute(sql);
    }
  }

  private static List<String> rows(String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(sql)) {
      while (found.next()) {
        rows.add(found.getString(1));
      }
    }
    return rows;
  }
}
