package dev.millrace.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsClients;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import io.nats.client.api.StreamConfiguration;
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
import java.util.stream.Stream;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.UuidRepresentation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code verify --id} and {@code --collections}, always beside a second pipeline. */
@NeedsServers
@SystemTest
class SingleDocumentsTest {
  private static final String CANARY = "canary";
  private static final String HEX = "507f1f77bcf86cd799439011";
  private static final String SELECTING =
      ", exclude: [logs], per_collection: {users: {filter: {shown: true}}},"
          + " private: {mask: [email], hash: [phone], exclude: [card], hash_key: 0123456789abcdefghij}";

  private enum Target {
    POSTGRES,
    SQLITE,
    MONGODB
  }

  private final String database = Lab.freshName("single");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final MongoDatabase copy = Lab.mongo().client().getDatabase(database + "_copy");
  private final MongoCollection<BsonDocument> users = collection("users");
  private RunningProgram running;
  @TempDir Path folder;

  @BeforeEach
  void fill() {
    Stream.of("1", "2", "3", "4", "5").forEach(id -> users.insertOne(user(id)));
    collection("orders").insertOne(BsonDocument.parse("{_id: 'o1', user: 1}"));
    collection("logs").insertOne(BsonDocument.parse("{_id: 1}"));
  }

  @AfterEach
  void drop() {
    stop();
    List.of(source, copy, Lab.mongo().client().getDatabase(database + "_own"))
        .forEach(MongoDatabase::drop);
  }

  private static BsonDocument user(String id) {
    return BsonDocument.parse(
        "{_id: %s, v: 'good', shown: true, email: 'canary', phone: 'canary', card: 'canary'}"
            .formatted(id));
  }

  @ParameterizedTest
  @EnumSource
  void tellsWhatHasBecomeOfEachDocumentAndSendsItAgain(Target target) throws Exception {
    users.insertOne(BsonDocument.parse("{_id: 6, shown: false, email: 'canary'}"));
    start(sink(target), SELECTING);
    damage(target);
    users.updateOne(Filters.eq(4), Updates.set("v", "bad"));
    await().until(() -> running.supervisors().getFirst().deadLetters() == 1);

    Answer all = ask(1, "1", "2", "3", "4", "6", "7", "8", "o1");
    assertThat(all.states())
        .containsExactly(
            "users 1 equal",
            "users 2 missing",
            "users 3 different",
            "users 4 dead_letter",
            "users 6 excluded",
            "users 7 extra",
            "absent",
            "orders o1 equal");
    assertThat(all.json().at("/ids/2/fields").toString()).contains("email").doesNotContain("phone");
    assertThat(all.json().at("/ids/3/code").asString()).startsWith("MR-");
    assertThat(all.text()).containsPattern("users 4 \\(number\\): dead letter: MR-\\S+ \\S");
    assertThat(all.json().propertyNames()).containsAll(verify(1).json().propertyNames());
    ask(0, "1", "4", "6", "8");

    assertThat(verify(1, "--repair", "--id", "4").text()).contains("NOT repaired; dead letter");
    Answer repair = verify(0, "--repair", "--id", "3", "--id", "4", "--id", "7");
    assertThat(repair.json().path("repaired").asInt()).isEqualTo(3);
    assertThat(ask(1, "2", "3", "4", "7").states())
        .containsExactly("users 2 missing", "users 3 equal", "users 4 equal", "absent");

    stop();
    users.updateOne(Filters.eq(5), Updates.set("v", "newer"));
    assertThat(ask(0, "5").text()).contains("on its way", "not running");
    assertThat(verify(0, "--repair", "--id", "2").json().at("/ids/0/after_repair/state").asString())
        .isEqualTo("equal");
    verify(0);
  }

  @Test
  void findsADeadLetterThatIsTheLastCopyAndDoesNotRepairItAway() throws Exception {
    start(sink(Target.POSTGRES), ", exclude: [logs], operations: [insert, update, replace]");
    sql(Target.POSTGRES, "ALTER TABLE users ADD CHECK (id <> '50')");
    users.insertOne(BsonDocument.parse("{_id: 50}"));
    await().until(() -> running.supervisors().getFirst().deadLetters() == 1);
    users.deleteOne(Filters.eq(50));

    assertThat(verify(0, "--repair", "--id", "50").text())
        .contains("dead letter: MR-", "last copy");
    assertThat(ask(0, "50").text())
        .contains("dead letter: MR-", "last copy")
        .doesNotContain("replay");
  }

  @Test
  void triesEachMeaningOfAnIdAndTakesTheFormsThatListsShow() throws Exception {
    UUID uuid = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
    String longText = "x".repeat(3_000);
    Stream.of("ObjectId('" + HEX + "')", "'" + HEX + "'", "'1'", "NumberDecimal('42.0')")
        .forEach(id -> users.insertOne(user(id)));
    users.insertOne(user("0").append("_id", new BsonBinary(uuid, UuidRepresentation.JAVA_LEGACY)));
    source.runCommand(
        BsonDocument.parse("{create: 'tags', collation: {locale: 'en', strength: 2}}"));
    collection("tags").insertOne(BsonDocument.parse("{_id: 'Red'}"));
    start(sink(Target.POSTGRES), SELECTING);
    damage(Target.POSTGRES);
    for (BsonValue id : List.of(new BsonBinary(uuid), new BsonString(longText))) {
      users.insertOne(user("0").append("_id", id).append("v", new BsonString("bad")));
    }
    await().until(() -> running.supervisors().getFirst().deadLetters() == 2);

    assertThat(ask(0, HEX, "1", "42", uuid.toString(), "red").text())
        .contains(
            HEX + " (ObjectId): equal",
            HEX + " (text): equal",
            " 1 (number): equal",
            " 1 (text): equal",
            "42 (number): equal",
            "(legacy UUID): equal",
            "(UUID): dead letter",
            "tags red (text): equal");
    assertThat(ask(0, "\"1\"").states()).containsExactly("users \"1\" equal");
    assertThat(ask(0, "\u001b[2J").text()).doesNotContain("\u001b");

    List<String> shortened =
        command("deadletters", "list", "-p", "main")
            .out()
            .lines()
            .filter(it -> it.contains("…"))
            .map(it -> it.split(" +", -1)[1])
            .toList();
    assertThat(shortened).hasSize(2);
    for (String id : shortened) {
      Answer answer = ask(0, id);
      assertThat(answer.states()).singleElement().asString().endsWith("dead_letter");
      assertThat(ask(0, answer.json().at("/ids/0/id").asString()).states())
          .isEqualTo(answer.states());
    }
    assertThat(ask(4, "unknown…").text()).contains("give the whole _id");
  }

  @Test
  void comparesOnlyTheNamedCollectionsAndRefusesOthers() throws Exception {
    users.insertMany(IntStream.range(100, 200).mapToObj(id -> user("" + id)).toList());
    start(sink(Target.SQLITE), SELECTING);
    damage(Target.SQLITE);

    source.runCommand(BsonDocument.parse("{profile: 2}"));
    assertThat(verify(0, "--collections", "orders").json().path("documents").asInt()).isOne();
    ask(0, "1");
    // Each listing inspects up to 20 documents, to recognize a collection of resume positions.
    assertThat(documentsExaminedInUsers()).allMatch(it -> it <= 20);
    assertThat(verify(1, "--collections", database + ".us*").json().path("documents").asInt())
        .isEqualTo(105);
    assertThat(documentsExaminedInUsers()).anyMatch(it -> it > 20);
    source.runCommand(BsonDocument.parse("{profile: 0}"));

    assertThat(verify(0, "--collections", "orders", "--id", "2").states())
        .containsExactly("absent");
    assertThat(verify(2, "--collections", "orders,logs").text())
        .contains("does not replicate logs");
    assertThat(verify(2, "--collections", "logs", "--id", "1").text())
        .contains("does not replicate logs");
    assertThat(verify(2, "--collections", "order").text()).contains("has no collection order");
    assertThat(verify(2, "--collections", "").text()).contains("empty name");

    stop();
    verify(2, "--repair", "--collections", "logs");
    verify(0, "--repair", "--collections", "orders");
    verify(1, "--collections", "users");
  }

  /** For each query since the profiler was turned on. */
  private List<Integer> documentsExaminedInUsers() {
    return collection("system.profile")
        .find(Filters.and(Filters.eq("ns", database + ".users"), Filters.exists("docsExamined")))
        .map(it -> it.getNumber("docsExamined").intValue())
        .into(new ArrayList<>());
  }

  @Test
  void namesAKeptRowASuspendedTableAndASnapshot() throws Exception {
    start(sink(Target.SQLITE), ", operations: [insert, update, replace]");
    users.deleteOne(Filters.eq(1));
    assertThat(verify(0, "--repair", "--collections", "users", "--id", "1").states())
        .containsExactly("users 1 kept");

    sql(
        Target.SQLITE,
        "CREATE TRIGGER broken BEFORE INSERT ON users BEGIN INSERT INTO nowhere VALUES (1); END");
    users.insertOne(user("9"));
    await()
        .untilAsserted(
            () -> assertThat(ask(4, "9").text()).contains("on its way: its table is suspended"));
    assertThat(ask(0, "2").states()).containsExactly("users 2 equal");

    assertThat(command("pause", "orders", "-p", "main").code()).isZero();
    assertThat(command("snapshot", "orders", "-p", "main").code()).isZero();
    sql(Target.SQLITE, "DELETE FROM orders");
    await()
        .untilAsserted(() -> assertThat(ask(4, "o1").text()).contains("on its way: the snapshot"));
  }

  @Test
  void aChangeIsOnItsWayWhileTheTargetIsSlow() throws Exception {
    start(sink(Target.SQLITE), "");
    try (Connection writer = connect(Target.SQLITE);
        Statement statement = writer.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      users.updateOne(Filters.eq(2), Updates.set("v", "newer"));
      users.insertOne(user("9"));
      users.deleteOne(Filters.eq(3));

      assertThat(ask(0, "2", "9", "3").states())
          .containsExactly("users 2 undelivered", "users 9 undelivered", "users 3 undelivered");
    }
  }

  @Test
  void looksAtTheRowsOfViews() throws Exception {
    users.updateOne(Filters.eq(2), Updates.set("shown", false));
    source.createView(
        "shown",
        "users",
        List.of(
            BsonDocument.parse("{$match: {shown: true}}"),
            BsonDocument.parse("{$project: {v: 1}}")));
    source.createView(
        "totals", "users", List.of(BsonDocument.parse("{$group: {_id: '$v', n: {$sum: 1}}}")));
    start(sink(Target.SQLITE), ", views: [shown, totals]");
    sql(Target.SQLITE, "DELETE FROM shown WHERE id = '3'", "UPDATE totals SET n = 0");

    Answer all = ask(1, "1", "2", "3", "good");

    assertThat(all.states())
        .containsExactly(
            "shown 1 equal", "shown 2 excluded", "shown 3 missing", "totals good different");
    assertThat(all.text()).contains("differs in column n", "the view has no row");
    verify(0, "--repair", "--id", "good", "--collections", "totals");
    verify(0, "--repair", "--id", "3");
    verify(0);
  }

  @Test
  void tellsWhatIsKnownIfTheTargetIsALog() throws Exception {
    io.nats.client.Connection nats = NatsClients.connect(Lab.nats().url());
    try {
      nats.jetStreamManagement()
          .addStream(
              StreamConfiguration.builder()
                  .name(database)
                  .subjects(database + ".>")
                  .maximumMessageSize(8_000)
                  .build());
    } finally {
      nats.close();
    }
    users.updateOne(Filters.eq(2), Updates.set("shown", false));
    users.updateOne(Filters.eq(3), Updates.set("v", "x".repeat(9_000)));
    start("{type: nats, url: '%s', stream: %s}".formatted(Lab.nats().url(), database), SELECTING);

    assertThat(ask(0, "2", "3", "8").states())
        .containsExactly("users 2 excluded", "users 3 dead_letter", "absent");
    assertThat(ask(4, "1").text()).contains("not compared: the document exists");
    assertThat(verify(2, "--repair", "--id", "3").text()).contains("MR-VERIFY-LOG");
  }

  /**
   * Deletes row 2, edits row 3, and adds row 7. The target then rejects the value "bad" until row 3
   * is repaired, because that row has it in a unique index. If a test lifted the rejection itself,
   * the pipeline's automatic retry could deliver a dead letter before the command under test does.
   */
  private void damage(Target target) throws SQLException {
    if (target == Target.MONGODB) {
      MongoCollection<BsonDocument> rows = copy.getCollection("users", BsonDocument.class);
      rows.deleteOne(Filters.eq(2));
      rows.updateOne(
          Filters.eq(3), Updates.combine(Updates.set("email", CANARY), Updates.set("v", "bad")));
      rows.insertOne(user("7"));
      rows.createIndex(
          Indexes.ascending("v"),
          new IndexOptions().unique(true).partialFilterExpression(Filters.eq("v", "bad")));
      return;
    }
    sql(
        target,
        "DELETE FROM users WHERE id = '2'",
        "UPDATE users SET email = 'canary', v = 'bad' WHERE id = '3'",
        "INSERT INTO users (id, document, version) SELECT '7', document, version FROM users WHERE id = '1'",
        "CREATE UNIQUE INDEX narrow ON users (v) WHERE v = 'bad'");
  }

  private Connection connect(Target target) throws SQLException {
    return DriverManager.getConnection(
        target == Target.POSTGRES
            ? Lab.postgres().url() + "&currentSchema=" + database
            : "jdbc:sqlite:" + folder.resolve("rows.db") + "?busy_timeout=60000");
  }

  private void sql(Target target, String... statements) throws SQLException {
    try (Connection connection = connect(target);
        Statement statement = connection.createStatement()) {
      for (String each : statements) {
        statement.execute(each);
      }
    }
  }

  private String sink(Target target) {
    return switch (target) {
      case POSTGRES ->
          "{type: postgres, url: '%s', schema: %s}".formatted(Lab.postgres().uri(), database);
      case SQLITE -> "{type: sqlite, file: '%s'}".formatted(folder.resolve("rows.db"));
      case MONGODB ->
          "{type: mongodb, uri: '%s', namespaces: {%s: %2$s_copy}, database: %2$s_own}"
              .formatted(Lab.mongo().uri(), database);
    };
  }

  private void start(String sink, String moreSource) throws IOException {
    Files.writeString(
        file(),
        """
        http: {port: %d, token: hunter2}
        pipelines:
          - {name: main, %s, source: {uri: '%s'%s}, sink: %s}
          - {name: other, %2$s, source: {uri: '%3$s', collections: [logs]}, sink: {type: sqlite, file: '%s'}}
        """
            .formatted(
                Ports.free(),
                Patience.YAML,
                Lab.mongo().uri(database),
                moreSource,
                sink,
                folder.resolve("other.db")));
    ConfigResult read = new ConfigReader(Map.of()).file(file());
    assertThat(read).isInstanceOf(ConfigResult.Valid.class);
    running = RunningProgram.start(((ConfigResult.Valid) read).config());
    await()
        .until(
            () -> running.supervisors().stream().allMatch(it -> it.copy().commit().consistent()));
  }

  private void stop() {
    if (running != null) {
      running.close();
      running = null;
    }
  }

  private MongoCollection<BsonDocument> collection(String name) {
    return source.getCollection(name, BsonDocument.class);
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  private Ran command(String... words) {
    return Ran.of(List.of(words), file().toString());
  }

  private record Answer(JsonNode json, String text) {
    /** The collection, key and state of each entry. */
    List<String> states() {
      return json.path("ids").values().stream()
          .map(it ->
              "%s %s %s"
                  .formatted(
                      it.path("collection").asString("").replaceFirst(".*\\.", ""),
                      it.path("id").asString(""),
                      it.path("state").asString())
                  .strip())
          .toList();
    }
  }

  private Answer ask(int exitCode, String... ids) {
    return verify(
        exitCode, Stream.of(ids).flatMap(id -> Stream.of("--id", id)).toArray(String[]::new));
  }

  /** Also checks that no private value is printed. */
  private Answer verify(int exitCode, String... options) {
    List<String> words = new ArrayList<>(List.of("verify", "main"));
    words.addAll(List.of(options));
    Ran ran = command(words.toArray(String[]::new));
    assertThat(ran.code()).as("%s", ran).isEqualTo(exitCode);
    assertThat(ran.out() + ran.err()).doesNotContain(CANARY, "***");
    return new Answer(JsonMapper.shared().readTree(ran.out()), ran.err());
  }
}
