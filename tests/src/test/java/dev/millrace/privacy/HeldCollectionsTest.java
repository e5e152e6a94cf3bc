package dev.millrace.privacy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import java.io.IOException;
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
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Mistakes in the settings that hide values. Each private value is the word "canary". */
@GuardsData
class HeldCollectionsTest extends RelayFixture {
  private static final String HELD = "MR-PRIVATE-HELD";
  private static final String OF_USERS = "private: {collections: {users: {mask: [email]}}}";

  private final int port = Ports.free();
  private int runs;

  private Path configure(String source, String pipeline) throws IOException {
    return Files.writeString(
        folder.resolve("held.yaml"),
        "{http: {port: %d, token: t}, pipelines: [{name: p, source: {uri: '%s', database: %s, %s}, %s}]}"
            .formatted(port, mongo().uri(), database, source, pipeline));
  }

  private Path configure(String source) throws IOException {
    return configure(source, sqlite(""));
  }

  private String sqlite(String settings) {
    return "sink: {type: sqlite, file: '%s', %s}".formatted(table(), settings);
  }

  private Relay run(Path file) {
    Relay relay = relay("run" + ++runs, Map.of(), file.toString()).inThisJvm();
    relay.run();
    return relay;
  }

  /** Only a process of its own can be reloaded or killed. */
  private Relay runProcess(Path file) {
    Relay relay = relay("process", Map.of(), file.toString());
    relay.run();
    return relay;
  }

  private void reload(Path file) {
    Said said = millrace(Map.of(), "reload", file.toString());
    assertThat(said.code()).as(said.err()).isZero();
  }

  private void add(String collection, String document) {
    collection(collection).insertOne(BsonDocument.parse(document));
  }

  private void rename(String from, String to) {
    collection(from).renameCollection(new MongoNamespace(database, to));
  }

  private void touch(String collection) {
    collection(collection).updateMany(Filters.empty(), Updates.inc("round", 1));
  }

  /** The documents in a table; none if it does not exist. */
  private List<String> rows(String name) throws SQLException {
    List<String> rows = new ArrayList<>();
    if (!Files.exists(table())) {
      return rows;
    }
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + table());
        Statement statement = connection.createStatement();
        ResultSet tables = connection.getMetaData().getTables(null, null, name, null)) {
      if (tables.next()) {
        try (ResultSet all = statement.executeQuery("SELECT document FROM " + name)) {
          while (all.next()) {
            rows.add(all.getString(1));
          }
        }
      }
    }
    return rows;
  }

  private void awaitRows(Relay relay, String name, int count, String text) {
    relay.until(
        "%d rows of %s with %s".formatted(count, name, text),
        true,
        () -> rows(name).stream().filter(it -> it.contains(text)).count() == count);
  }

  /** Returns the reason, once the status has one. */
  private String awaitHeld(Relay relay, String collection) {
    relay.until(collection + " is held", true, () -> reason(relay, collection).startsWith(HELD));
    return reason(relay, collection);
  }

  private String reason(Relay relay, String collection) {
    for (JsonNode it : relay.pipeline(0).path("copy").path("collections")) {
      if (it.path("name").asString().equals(database + "." + collection)) {
        return it.path("reason").asString("");
      }
    }
    return "";
  }

  private void assertNoLeak(Relay relay, String... tables) throws SQLException {
    settle(relay);
    for (String name : tables) {
      assertThat(rows(name)).as(name).noneMatch(it -> it.contains("canary"));
    }
    assertThat(relay.said()).doesNotContain("canary");
  }

  @Test
  void misspeltRulesHoldTheirCollectionsUntilAReloadCorrectsThem() throws Exception {
    add("users", "{_id: 1, email: 'canary'}");
    add("staff", "{_id: 1, iban: 'canary'}");
    add("admins", "{_id: 1, password: 'canary', avatar: 1}");
    add("orders", "{_id: 1, password: 'canary'}");
    Path file =
        configure(
            "private: {mask: [Email], collections: {Staff: {mask: [iban]}}}, projection: {password: 0},"
                + " per_collection: {admins: {projection: {avatar: 0}}}");
    Said check = millrace(Map.of(), "check", file.toString());
    assertThat(check.code()).isNotZero();
    assertThat(check.out()).contains(HELD, ".users", ".staff", ".admins").doesNotContain("canary");

    Relay relay = runProcess(file);
    assertThat(awaitHeld(relay, "users")).contains("write email instead of Email");
    assertThat(awaitHeld(relay, "staff")).contains("correct Staff");
    assertThat(awaitHeld(relay, "admins")).contains("add `password: 0`");
    JsonNode health = relay.pipeline(0).path("health");
    assertThat(health.path("verdict").asString()).isEqualTo("needs_you");
    assertThat(health.toString()).contains("held back", "add `password: 0`");
    add("users", "{_id: 2, email: 'canary'}");
    add("orders", "{_id: 2}");
    awaitRows(relay, "orders", 2, "");
    assertNoLeak(relay, "users", "staff", "admins", "orders");

    configure(
        "private: {mask: [email], collections: {staff: {mask: [iban]}}}, projection: {password: 0},"
            + " per_collection: {admins: {projection: {avatar: 0, password: 0}}}");
    reload(file);
    awaitRows(relay, "users", 2, "***");
    awaitRows(relay, "staff", 1, "***");
    awaitRows(relay, "admins", 1, "");
    assertNoLeak(relay, "users", "staff", "admins", "orders");
  }

  @Test
  void aFieldThatAppearsLaterIsHeldUntilTheUserAcceptsTheRule() throws Exception {
    add("users", "{_id: 1}");
    add("users", "{_id: 2}");
    Path file = configure("private: {mask: [phone2]}");
    Relay relay = runProcess(file);
    awaitRows(relay, "users", 2, "");

    add("users", "{_id: 3, phone: 'canary'}");
    collection("users").deleteOne(Filters.eq(1));
    awaitHeld(relay, "users");
    assertNoLeak(relay, "users");

    configure("private: {mask: [phone2], as_written: [phone2]}");
    reload(file);
    awaitRows(relay, "users", 1, "canary");
    awaitRows(relay, "users", 2, "");
  }

  /** The samples have only the highest ids, so the snapshot meets this field first. */
  @Test
  void aSnapshotEndsBeforeARareField() throws Exception {
    collection("users")
        .insertMany(
            IntStream.range(0, 1_200)
                .mapToObj(i -> BsonDocument.parse("{_id: %d}".formatted(i)))
                .toList());
    collection("users").updateOne(Filters.eq(100), Updates.set("email", "canary"));
    Relay relay = run(configure("private: {exclude: [Email]}"));
    awaitHeld(relay, "users");
    assertNoLeak(relay, "users");
    relay.stop();

    collection("users").deleteOne(Filters.eq(0));
    relay = run(configure("private: {exclude: [email]}"));
    awaitRows(relay, "users", 1_199, "");
    assertNoLeak(relay, "users");
  }

  @Test
  void aRenamedCollectionStaysMaskedAcrossAKillAndAFurtherRename() throws Exception {
    add("users", "{_id: 1, email: 'canary'}");
    Relay relay = runProcess(configure(OF_USERS));
    awaitRows(relay, "users", 1, "***");
    rename("users", "users_old");
    awaitRows(relay, "users_old", 1, "***");
    relay.awaitSaid("MR-PRIVATE-RENAMED");
    relay.kill();

    rename("users_old", "backup");
    touch("backup");
    relay = run(configure(OF_USERS));
    assertThat(awaitHeld(relay, "backup")).contains("give backup the rules of users");
    assertNoLeak(relay, "backup", "users_old");
    assertThat(rows("backup")).hasSize(1);
    relay.stop();

    relay = run(configure("private: {collections: {backup: {mask: [email]}}}"));
    awaitRows(relay, "backup", 1, "round");
    assertNoLeak(relay, "backup");
  }

  @Test
  void aNewCollectionInheritsNoHoldFromADroppedOne() throws Exception {
    add("users", "{_id: 1, email: 'canary'}");
    Relay relay = run(configure(OF_USERS));
    awaitRows(relay, "users", 1, "***");
    rename("users", "contacts");
    touch("contacts");
    awaitHeld(relay, "contacts");

    collection("contacts").drop();
    add("contacts", "{_id: 2, email: 'public'}");

    awaitRows(relay, "contacts", 1, "public");
    relay.until(
        "consistent",
        true,
        () -> relay.pipeline(0).path("copy").path("commit").path("consistent").asBoolean());
    assertNoLeak(relay, "contacts");
  }

  @Test
  void aScanRecognizesARenamedCollectionWhileItRunsAndAfterAStop() throws Exception {
    add("users", "{_id: 1, email: 'canary'}");
    add("staff", "{_id: 1, email: 'canary'}");
    Path file =
        configure(
            "scan: always, scan_every: 1s, private: {collections: {users: {mask: [email]}, staff: {mask: [email]}}}");
    Relay relay = run(file);
    awaitRows(relay, "users", 1, "***");
    awaitRows(relay, "staff", 1, "***");
    rename("users", "customers");
    awaitHeld(relay, "customers");
    relay.stop();

    rename("staff", "people");
    relay = run(file);
    awaitHeld(relay, "people");
    awaitHeld(relay, "customers");
    assertThat(rows("people")).isEmpty();
    assertThat(rows("customers")).isEmpty();
  }

  @Test
  void aViewWaitsIfARuleForItsCollectionIsMisspelt() throws Exception {
    add("users", "{_id: 1, email: 'canary'}");
    add("orders", "{_id: 1}");
    Relay relay =
        run(
            configure(
                "private: {collections: {users: {mask: [Email]}}}, views: ["
                    + "{name: contacts, on: users, pipeline: [{$project: {contact: $email}}]},"
                    + " {name: sales, on: orders, pipeline: []}]"));

    assertThat(awaitHeld(relay, "contacts")).contains("users has the field email");
    add("users", "{_id: 2, email: 'canary'}");
    add("orders", "{_id: 2}");
    awaitRows(relay, "sales", 2, "");
    assertThat(rows("contacts")).isEmpty();
  }

  @Test
  void aProjectionOfOneCollectionFollowsRenamesThatTheTargetDoesNotGet() throws Exception {
    String source =
        "per_collection: {users: {projection: {email: 0}}}, operations: [insert, update, replace, delete]";
    Relay relay = run(configure(source, "snapshot: never, " + sqlite("")));
    add("users", "{_id: 1, email: 'canary'}");
    rename("users", "contacts");
    collection("contacts").drop();
    add("contacts", "{_id: 2, email: 'public'}");
    awaitRows(relay, "contacts", 1, "public");

    add("users", "{_id: 3}");
    rename("users", "users_old");
    add("users_old", "{_id: 4, email: 'canary'}");
    assertThat(relay.awaitStopped()).contains("the whole pipeline waits", "users_old");
    assertThat(rows("users")).hasSize(2);
    assertThat(rows("users_old")).isEmpty();
  }

  @Test
  void aPipelineWithoutSnapshotsStopsBeforeTheChangeAndLosesNothing() throws Exception {
    String rest = "snapshot: never, " + sqlite("");
    String operations = ", operations: [insert, update, replace, delete]";
    Relay relay = run(configure(OF_USERS + operations, rest));
    add("users", "{_id: 1, email: 'canary'}");
    awaitRows(relay, "users", 1, "***");
    rename("users", "users_old");
    add("users_old", "{_id: 2, email: 'canary'}");
    add("orders", "{_id: 1}");

    assertThat(relay.awaitStopped()).contains("the whole pipeline waits", "users_old");
    assertThat(rows("users_old")).isEmpty();
    relay.stop();

    relay =
        run(configure("private: {collections: {'users*': {mask: [email]}}}" + operations, rest));
    awaitRows(relay, "users_old", 1, "***");
    awaitRows(relay, "orders", 1, "");
  }

  @Test
  void theRowsThatADropWouldKeepAreNotSkipped() throws Exception {
    add("users", "{_id: 1}");
    String rest = sqlite("on_drop: keep");
    Relay relay = run(configure("private: {mask: [Email]}", rest));
    awaitRows(relay, "users", 1, "");
    add("users", "{_id: 2, email: 'canary'}");
    assertThat(relay.awaitStopped()).contains("the whole pipeline waits");
    relay.stop();
    collection("users").drop();

    awaitRows(run(configure("private: {mask: [email]}", rest)), "users", 1, "***");
  }

  @Test
  void aRenameCountsIfItsEventIsSkippedOrThePipelineGetsANewName() throws Exception {
    add("users", "{_id: 1, email: 'canary'}");
    Path file = configure(OF_USERS);
    Relay relay = run(file);
    awaitRows(relay, "users", 1, "***");
    relay.stop();
    rename("users", "users_old");
    Said moved = millrace(Map.of(), "position", "set", "--now", "-f", file.toString());
    assertThat(moved.code()).as(moved.err()).isZero();
    touch("users_old");

    relay = run(file);
    awaitHeld(relay, "users_old");
    relay.stop();
    relay = run(Files.writeString(file, Files.readString(file).replace("name: p,", "name: q,")));

    awaitHeld(relay, "users_old");
    assertNoLeak(relay, "users_old");
  }

  @Test
  void aFileMustHaveTheRulesOfTheCopyThatItContinues() throws Exception {
    add("users", "{_id: 1, email: 'canary'}");
    Said copied =
        millrace(
            Map.of(),
            "copy",
            mongo().uri(database),
            table().toString(),
            "--pipeline",
            "p",
            "--mask",
            "users:email");
    assertThat(copied.code()).as(copied.err()).isZero();
    Path file = configure("private: {mask: [phone]}");
    assertThat(millrace(Map.of(), "check", file.toString()).out()).contains("MR-PRIVATE-MISSING");
    Relay relay = relay("refused", Map.of(), file.toString()).inThisJvm();
    relay.start();
    relay.awaitSaid("collections: {users: {mask: [email]}}");
    relay.stop();
    assertThat(rows("users")).singleElement().asString().contains("***");

    run(configure(OF_USERS)).stop();
    awaitRows(run(configure("private: {mask: [phone]}")), "users", 1, "canary");
  }

  @Test
  void aHistoryMissesNoState() throws Exception {
    add("users", "{_id: 1}");
    String rest = sqlite("collections: {users: {history: true}}");
    Relay relay = run(configure("private: {mask: [Email]}", rest));
    awaitRows(relay, "users", 1, "");
    add("users", "{_id: 2, email: 'canary', state: 'short'}");
    collection("users").deleteOne(Filters.eq(2));

    assertThat(relay.awaitStopped()).contains("the whole pipeline waits");
    relay.stop();

    relay = run(configure("private: {mask: [email]}", rest));
    awaitRows(relay, "users_history", 1, "short");
    assertNoLeak(relay, "users", "users_history");
  }
}
