package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.TimeSeriesOptions;
import dev.millrace.cli.ProgramInThisJvm;
import dev.millrace.cli.Ran;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user who may only read {@code users} and {@code carts}, and cannot see {@code orders}. */
@NeedsServers
@GuardsData
@SuppressWarnings("try") // The program runs for as long as its block.
class LimitedUserTest extends CopyFixture {
  private static final String TABLES = "SELECT name FROM sqlite_master";
  private static final String OFFER = "add --scan, or set `source.scan: always`";

  private static MongoServers servers;

  private final MongoDatabase shop = servers.client().getDatabase(database);

  @BeforeAll
  static void startServer() {
    servers = MongoServers.builder().auth().start();
  }

  @AfterAll
  static void stopServer() {
    servers.close();
  }

  @BeforeEach
  void createUser() {
    fill(shop);
    admin("{createRole: '%s', roles: [], privileges: []}".formatted(database));
    admin("{createUser: '%1$s', pwd: 'word', roles: ['%1$s']}".formatted(database));
    grant("users");
    grant("carts");
    uri = servers.uri(database, "word", database);
  }

  @Test
  void theRefusalOfTheStreamOffersTheScanWhichWorks() throws SQLException {
    assertThat(failed(1, "--collections", "users,carts"))
        .containsOnlyOnce("MR-SOURCE-PRIVILEGE")
        .contains(OFFER)
        .doesNotContain("readWrite");

    Ran scan = run("copy", "--collections", "users,carts", "--scan");

    assertThat(scan.code()).as(scan.toString()).isZero();
    assertThat(scan.err()).doesNotContain("MR-SCAN-AUTHORIZED");
    assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Ada", "Linus");
    assertThat(sql(TABLES)).contains("carts").doesNotContain("orders");
  }

  @Test
  void runOffersTheScanOnlyIfTheOtherSettingsAllowIt() throws IOException {
    Path log = folder.resolve("log");
    try (ProgramInThisJvm program = start(file("", ""), log)) {
      await().until(() -> Files.readString(log).contains("MR-SOURCE-PRIVILEGE"));
    }
    assertThat(log).content().contains(OFFER).doesNotContain("readWrite");
    assertThat(command("check", file("", "snapshot: never")).toString())
        .contains("MR-SOURCE-PRIVILEGE")
        .doesNotContain(OFFER);
  }

  @Test
  void followsDeletesAndDropsOfTheCollectionsThatItMayRead() throws IOException, SQLException {
    assertThat(run("copy", "--scan").err()).contains("MR-SCAN-AUTHORIZED");
    change(shop);

    assertThat(copied("--scan")).containsPattern("carts +dropped");

    assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Edsger", "Grace");
    assertThat(sql(TABLES)).doesNotContain("carts", "orders");
    for (String command : List.of("check", "verify")) {
      Ran ran = command(command, file("scan: always", ""));
      assertThat(ran.code()).as(ran.toString()).isZero();
    }
  }

  @Test
  void aNamedCollectionWithoutAPrivilegeIsNotCalledMissing() {
    assertThat(failed(1, "--scan", "--collections", "users,orders"))
        .contains("may not read", "orders", "`find`")
        .doesNotContain("does not exist", "readWrite");
  }

  @Test
  void keepsTheRowsOfACollectionThatItMayNoLongerRead() throws IOException, SQLException {
    copied("--scan");
    revoke("carts");
    shop.getCollection("users").insertOne(document(3, "Grace"));

    Ran ran = run("copy", "--scan", "--retry-for", "1s");

    assertThat(ran.code()).as(ran.toString()).isNotZero();
    assertThat(ran.toString()).contains("may not read").doesNotContain("dropped");
    assertThat(sql("SELECT id FROM carts")).hasSize(2);
    assertThat(sql("SELECT id FROM users")).hasSize(3);
    Ran verified = command("verify", file("scan: always", ""));
    assertThat(verified.code()).as(verified.toString()).isNotZero();
    assertThat(verified.toString()).contains("may not read");

    grant("carts");
    shop.getCollection("carts").insertOne(document(3, "Grace"));
    copied("--scan");
    assertThat(sql("SELECT id FROM carts")).hasSize(3);
  }

  @Test
  void aUserWithFewerPrivilegesThanTheLastDeletesNothing() throws SQLException {
    String limited = uri;
    uri = servers.uri(database);
    copied("--scan");
    uri = limited;

    Ran ran = run("copy", "--scan", "--retry-for", "1s");

    assertThat(ran.code()).as(ran.toString()).isNotZero();
    assertThat(ran.toString()).contains("may not read");
    copied("--scan", "--exclude", "orders");
    assertThat(sql("SELECT id FROM orders")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunningPipelineReportsALostPrivilegeAndNoDrop(boolean ofAllDatabases)
      throws IOException, SQLException {
    String scans = "scan: always, scan_every: 200ms";
    if (ofAllDatabases) {
      uri = servers.uri(database, "word", "");
      scans += ", databases: all";
    }
    Path log = folder.resolve("log");
    try (ProgramInThisJvm program = start(file(scans, ""), log)) {
      await().ignoreExceptions().until(() -> rowsOf("carts") == 2);
      revoke("carts");
      await().until(() -> Files.readString(log).contains("carts stay in the target"));
      shop.getCollection("users").insertOne(document(3, "Grace"));
      await().ignoreExceptions().until(() -> rowsOf("users") == 3);
    }
    assertThat(rowsOf("carts")).isEqualTo(2);
    assertThat(log).content().doesNotContain("no longer exists");
  }

  @Test
  void scansViewsAndTimeSeriesButNoViewThatMayShowPrivateFields() throws IOException, SQLException {
    shop.createView("names", "orders", List.of());
    shop.createCollection(
        "readings", new CreateCollectionOptions().timeSeriesOptions(new TimeSeriesOptions("t")));
    shop.getCollection("readings").insertOne(new Document("t", new BsonDateTime(0)));
    grant("names");
    grant("readings");
    String masked =
        "scan: always, collections: [names, users], private: {collections: {users: {mask: [name]}}}";
    assertThat(command("check", file(masked, "")).toString())
        .contains("MR-CHECK-READ", "could show private fields", "`listCollections`");

    copied("--scan", "--collections", "names,readings");

    assertThat(sql("SELECT id FROM names")).hasSize(2);
    assertThat(sql("SELECT id FROM readings")).hasSize(1);
  }

  private int rowsOf(String collection) throws SQLException {
    String table = sql(TABLES + " WHERE type = 'table' AND name LIKE '%" + collection + "'").get(0);
    return sql("SELECT id FROM \"" + table + "\"").size();
  }

  private void grant(String collection) {
    changeRole("grantPrivilegesToRole", collection);
  }

  private void revoke(String collection) {
    changeRole("revokePrivilegesFromRole", collection);
  }

  private void changeRole(String command, String collection) {
    admin(
        "{%1$s: '%2$s', privileges: [{resource: {db: '%2$s', collection: '%3$s'}, actions: ['find']}]}"
            .formatted(command, database, collection));
  }

  private static void admin(String command) {
    servers.runOnPrimary(BsonDocument.parse(command));
  }

  private Path file(String ofSource, String ofPipeline) throws IOException {
    return Files.writeString(
        folder.resolve("pipeline.yaml"),
        """
        http: {port: %d}
        pipelines:
          - name: %s
            source: {uri: '%s', %s}
            sink: {type: sqlite, file: '%s'}
            %s
        """
            .formatted(Ports.free(), database, uri, ofSource, target, ofPipeline));
  }

  private static Ran command(String name, Path file) {
    return Ran.of(List.of(name), file.toString());
  }

  private static ProgramInThisJvm start(Path file, Path log) {
    return new ProgramInThisJvm(Map.of(), List.of("-f", file.toString()), log);
  }
}
