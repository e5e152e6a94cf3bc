package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.RenameCollectionOptions;
import com.mongodb.client.model.TimeSeriesOptions;
import dev.millrace.cli.ProgramInThisJvm;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@SystemTest
@SuppressWarnings("try") // The program runs for as long as its block.
class ScanCommandsTest extends CopyFixture {
  private static final String NAMES = "SELECT name FROM users ORDER BY id";
  private static final String TABLES = "SELECT name FROM sqlite_master";

  private final MongoDatabase alone = Lab.standalone().client().getDatabase(database);

  @BeforeEach
  void useStandalone() {
    fill(alone);
    uri = Lab.standalone().uri(database);
  }

  @AfterEach
  void dropStandalone() {
    alone.drop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachCopyOfAStandaloneMakesTheTargetEqual(boolean postgres) throws SQLException {
    if (postgres) {
      usePostgres();
    }
    assertThat(run("copy").err()).containsOnlyOnce("MR-").contains("MR-SCAN: ", "standalone");
    change(alone);
    Ran outdated = Ran.of(List.of("verify"), init().toString());
    assertThat(outdated.code()).isEqualTo(1);
    assertThat(outdated.out()).contains("\"missing\":1,\"different\":1,\"extra\":3");
    assertThat(outdated.err()).contains("since the last scan");

    Ran second = run("copy");

    assertThat(second.err()).containsOnlyOnce("MR-");
    assertThat(second.out())
        .containsPattern("users +2 +0 +complete\n")
        .containsPattern("carts +dropped");
    assertThat(sql(NAMES)).containsExactly("Edsger", "Grace");
    assertThat(sql(postgres ? "SELECT tablename FROM pg_tables" : TABLES)).doesNotContain("carts");
    assertThat(sql("SELECT 1 FROM millrace_commits WHERE consistent")).isEmpty();
    assertThat(
            sql(
                "SELECT collection_name FROM millrace_freshness WHERE NOT streaming AND complete_up_to IS NOT NULL"))
        .containsExactlyInAnyOrder("orders", "users");
    assertVerified();
  }

  @Test
  void runNeedsTheSettingAndNamesBothWays() throws IOException {
    for (String sink : List.of(sqlite(), "{type: stdout}")) {
      Path file = file("", sink, "");
      Path log = folder.resolve(Lab.freshName("log"));
      try (ProgramInThisJvm program = start(file, log)) {
        await().until(() -> Files.readString(log).contains("failed: "));
      }
      assertThat(
              List.of(Files.readString(log), Ran.of(List.of("check"), file.toString()).toString()))
          .allSatisfy(it ->
              assertThat(it).contains("MR-SOURCE-STANDALONE", "--replSet", "add `scan: auto`"));
      Ran allowed = Ran.of(List.of("check"), file("scan: auto", sink, "").toString());
      assertThat(allowed.code()).as(allowed.toString()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"audit: true", "snapshot: never"})
  void refusesSettingsThatNeedAStream(String setting) throws IOException {
    assertThat(
            Ran.of(List.of("check"), file("scan: auto", sqlite(), setting).toString()).toString())
        .contains("MR-SCAN-REFUSED", "remove `" + setting.split(":", -1)[0]);
    assertThat(Ran.of(List.of("check"), file("scan: always", sqlite(), setting).toString()).code())
        .isEqualTo(2);
  }

  @Test
  void scansAgainWithoutAWarningOrARestart() throws Exception {
    Path log = folder.resolve("log");
    try (ProgramInThisJvm program = start(file("scan_every: 100ms", sqlite(), ""), log)) {
      eventually(NAMES, "Ada", "Linus");
      change(alone);
      alone.getCollection("orders").renameCollection(new MongoNamespace(database, "sales"));

      eventually(NAMES, "Edsger", "Grace");
      eventually(TABLES + " WHERE name IN ('carts', 'orders', 'sales')", "sales");
    }
    assertThat(Files.readString(log)).doesNotContain("WARN", "ERROR", "attempt");
    assertThat(Files.readString(log)).containsOnlyOnce("starting from position");
  }

  @Test
  void archiveKeepsItsRowsAndTables() throws Exception {
    Path file =
        file(
            "scan_every: 100ms, operations: [insert, update, replace, create, drop]", sqlite(), "");
    Path log = folder.resolve("log");
    try (ProgramInThisJvm program = start(file, log)) {
      eventually("SELECT name FROM carts ORDER BY id", "Ada", "Linus");
      eventually(NAMES, "Ada", "Linus");
      change(alone);
      for (String name : List.of("Barbara", "Donald")) {
        alone.getCollection("users").replaceOne(Filters.eq(3), document(3, name));
        eventually(NAMES, "Edsger", "Linus", name);
      }
    }
    assertThat(sql("SELECT name FROM carts")).hasSize(2);
    assertThat(Files.readString(log)).doesNotContain("WARN");
  }

  @Test
  void viewsAreScannedWithoutAChangeStream() throws SQLException {
    alone.getCollection("posts").insertOne(Document.parse("{_id: 1, tags: ['a', 'a', 'b']}"));
    alone.createView(
        "tags",
        "posts",
        List.of(Document.parse("{$unwind: '$tags'}"), Document.parse("{$unset: '_id'}")));
    copied("--views", "tags");
    alone.getCollection("posts").updateOne(new Document(), Document.parse("{$pop: {tags: 1}}"));
    copied("--views", "tags");

    assertThat(sql("SELECT tags FROM tags")).containsExactly("a", "a");
    assertThat(run("verify", "--views", "tags").code()).isZero();
  }

  @Test
  void adviceFitsScans() {

    assertThat(run("copy", "--set", "collections.users={history: true}").err())
        .doesNotContain("post-images");
  }

  @Test
  void namedViewNeedsTheOption() throws SQLException {
    alone.createView("names", "users", List.of(Aggregates.group("$name")));

    assertThat(failed(1, "--collections", "names")).contains("names is a view", "add --scan");
    assertThat(run("copy", "--collections", "names", "--scan").err()).containsOnlyOnce("MR-");

    assertThat(sql("SELECT id FROM names")).hasSize(2);
    assertThat(run("verify", "--collections", "names", "--scan").out())
        .contains("\"documents\":2,\"missing\":0,\"different\":0,\"extra\":0");
  }

  @Test
  void everySummaryNamesATimeSeriesThatIsNoLongerScanned() {
    alone.createCollection(
        "readings", new CreateCollectionOptions().timeSeriesOptions(new TimeSeriesOptions("at")));
    alone.getCollection("readings").insertOne(new Document("at", new BsonDateTime(1)));
    copied("--scan");

    assertThat(copied()).containsPattern("readings +left out");
    assertThat(copied()).containsPattern("readings +left out");
  }

  @Test
  void softDeletesMarkWhatAScanNoLongerFinds() throws SQLException {
    copied("--set", "soft_deletes=true");
    change(alone);
    copied("--set", "soft_deletes=true");

    assertThat(sql("SELECT name FROM users WHERE deleted_at IS NOT NULL")).containsExactly("Linus");
    assertThat(sql("SELECT name FROM carts WHERE deleted_at IS NOT NULL")).hasSize(2);
  }

  @Test
  void interruptedScanBeginsAgain() throws Exception {
    MongoCollection<Document> users = alone.getCollection("users");
    users.insertMany(IntStream.range(3, 500).mapToObj(id -> document(id, "old")).toList());
    Path slow = file("scan: auto, scan_limit: {documents_per_second: 5}", sqlite(), "");
    try (ProgramInThisJvm program = start(slow, folder.resolve("log"))) {
      eventually("SELECT name FROM users WHERE name = 'Linus'", "Linus");
    }
    users.replaceOne(Filters.eq(1), document(1, "Edsger"));
    users.deleteOne(Filters.eq(2));

    copied();

    assertThat(sql("SELECT name FROM users WHERE name <> 'old'")).containsExactly("Edsger");
    assertVerified();
  }

  @Test
  void scanEndsAlthoughMoreDocumentsArriveThanItCanRead() throws Exception {
    MongoCollection<Document> users = alone.getCollection("users");
    users.insertMany(IntStream.range(3, 40).mapToObj(id -> document(id, "old")).toList());
    Path slow =
        file(
            "collections: [users], scan_every: 1h, scan_limit: {documents_per_second: 20}",
            sqlite(),
            "");
    Path log = folder.resolve("log");
    try (ProgramInThisJvm program = start(slow, log)) {
      eventually("SELECT name FROM users WHERE name = 'Linus'", "Linus");
      users.insertMany(IntStream.range(40, 3_000).mapToObj(id -> document(id, "new")).toList());
      await().until(() -> Files.readString(log).contains("is complete"));
    }
    assertThat(sql("SELECT id FROM users WHERE name = 'old'")).hasSize(37);
  }

  @Test
  void smallCollectionIsScannedAgainDuringALongScan() throws Exception {
    alone
        .getCollection("orders")
        .insertMany(IntStream.range(100, 5_000).mapToObj(id -> document(id, "old")).toList());
    Path slow = file("scan_every: 100ms, scan_limit: {documents_per_second: 40}", sqlite(), "");
    try (ProgramInThisJvm program = start(slow, folder.resolve("log"))) {
      eventually(NAMES, "Ada", "Linus");
      change(alone);
      eventually(NAMES, "Edsger", "Grace");
    }
  }

  @Test
  void collectionThatIsReplacedDuringItsScanEndsRight() throws Exception {
    alone
        .getCollection("users")
        .insertMany(IntStream.range(3, 5_000).mapToObj(id -> document(id, "old")).toList());
    alone.getCollection("next").insertOne(document(0, "new"));
    Path slow =
        file(
            "collections: [users], scan_every: 1h, scan_limit: {documents_per_second: 5}",
            sqlite(),
            "");
    try (ProgramInThisJvm program = start(slow, folder.resolve("log"))) {
      eventually("SELECT name FROM users WHERE name = 'Linus'", "Linus");
      alone
          .getCollection("next")
          .renameCollection(
              new MongoNamespace(database, "users"),
              new RenameCollectionOptions().dropTarget(true));
      eventually(NAMES, "new");
    }
  }

  @Test
  void streamAndScansTakeTurnsAndViewsKeepTheirRows() throws SQLException {
    uri = Lab.mongo().uri(database);
    source.createView("names", "users", List.of());
    source.createCollection(
        "readings", new CreateCollectionOptions().timeSeriesOptions(new TimeSeriesOptions("at")));
    source.getCollection("readings").insertOne(new Document("at", new BsonDateTime(1)));
    assertThat(copied()).containsPattern("readings +skipped.*--scan");
    change(source);

    assertThat(copied("--scan")).contains("needs --views: names").containsPattern("readings +1 ");
    assertThat(sql(NAMES)).containsExactly("Edsger", "Grace");
    source.getCollection("users").deleteOne(Filters.eq(3));

    assertThat(copied()).containsPattern("users +1 +0");
    source.getCollection("users").replaceOne(Filters.eq(1), document(1, "Barbara"));
    assertThat(copied()).containsPattern("users +0 +1");

    assertThat(sql(NAMES)).containsExactly("Barbara");
    assertThat(sql("SELECT id FROM readings")).hasSize(1);
    assertVerified();
    source.getCollection("readings").deleteMany(new Document());
    copied("--scan");
    assertThat(sql("SELECT id FROM readings")).isEmpty();
  }

  @Test
  void anotherServerIsRefusedAndAConvertedOneIsFollowed() throws SQLException {
    Path data = folder.resolve("mongod");
    try (MongoServers own =
        MongoServers.builder().kind(MongoServers.Kind.STANDALONE).folder(data).start()) {
      fill(own.client().getDatabase(database).withWriteConcern(WriteConcern.JOURNALED));
      uri = own.uri(database);
      copied();
    }
    uri = Lab.standalone().uri(database);
    change(alone);
    assertThat(failed(1)).contains("MR-POSITION-FOREIGN");
    assertThat(sql(NAMES)).containsExactly("Ada", "Linus");

    try (MongoServers set = MongoServers.builder().folder(data).start()) {
      uri = set.uri(database);
      change(set.client().getDatabase(database));
      assertThat(run("copy").err()).doesNotContain("MR-");
      assertThat(sql(NAMES)).containsExactly("Edsger", "Grace");
      assertThat(sql(TABLES)).doesNotContain("carts");
      assertThat(copied()).contains("0 documents and 0 changes");
    }
  }

  @Test
  void readerOfOneDatabaseCanScanAndLosesNoRowsWithItsRole() throws SQLException {
    try (MongoServers own =
        MongoServers.builder().kind(MongoServers.Kind.STANDALONE).auth().start()) {
      MongoDatabase shop = own.client().getDatabase(database);
      fill(shop);
      String role = "roles: [{role: 'read', db: '%s'}]".formatted(database);
      own.runOnPrimary(
          BsonDocument.parse("{createUser: 'reader', pwd: 'word', %s}".formatted(role)));
      uri = own.uri("reader", "word", database);
      copied();
      // No name and no UUID remains, so only the user shows that it is the same server.
      shop.drop();
      shop.getCollection("fresh").insertOne(document(1, "Ada"));
      copied();
      assertThat(sql(TABLES)).contains("fresh").doesNotContain("users");

      own.runOnPrimary(BsonDocument.parse("{revokeRolesFromUser: 'reader', %s}".formatted(role)));
      assertThat(failed(1)).contains("MR-SOURCE-PRIVILEGE");
      assertThat(sql("SELECT id FROM fresh")).hasSize(1);
    }
  }

  @Test
  void cutoverRefusesAScannedSource() {
    target = Lab.mongo().uri(database + "_to");
    copied();
    change(alone);
    copied();
    assertVerified();

    Ran ran = Ran.of(List.of("cutover"), init().toString());

    assertThat(ran.code()).isEqualTo(2);
    assertThat(ran.err()).contains("MR-SCAN-REFUSED", "millrace verify");
    Lab.mongo().client().getDatabase(database + "_to").drop();
  }

  private String sqlite() {
    return "{type: sqlite, file: '%s'}".formatted(target);
  }

  private Path file(String ofSource, String sink, String ofPipeline) throws IOException {
    return Files.writeString(
        folder.resolve("pipeline.yaml"),
        """
        http: {port: %d}
        pipelines:
          - name: %s
            source: {uri: '%s', %s}
            sink: %s
            %s
        """
            .formatted(Ports.free(), database, uri, ofSource, sink, ofPipeline));
  }

  private static ProgramInThisJvm start(Path file, Path log) {
    return new ProgramInThisJvm(Map.of(), List.of("-f", file.toString()), log);
  }

  private void eventually(String query, String... values) {
    await()
        .ignoreExceptionsInstanceOf(SQLException.class)
        .untilAsserted(() -> assertThat(sql(query)).containsExactly(values));
  }
}
