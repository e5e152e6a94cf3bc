package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.engine.CopyRequest;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.model.Change;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Moment;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of target takes all that a view can send. */
@SystemTest
class ViewTargetsTest extends ViewScenario {
  private String mongo(String more) {
    return "{type: mongodb, uri: '%s', namespaces: {%s: %2$s_copy}, database: %2$s_own%s}"
        .formatted(servers().uri(), database, more);
  }

  @AfterEach
  void dropCopies() {
    stop();
    servers().client().getDatabase(database + "_copy").drop();
    servers().client().getDatabase(database + "_own").drop();
  }

  /** Sends rows, deletes, the delete of an unknown row, failed rows, and a sweep. */
  private void goThroughAll(String sink, Executable assertEqual) throws Throwable {
    fillShop();
    set("orders", 3, "parts", "canary");
    configure(sink);
    startAndAwaitSnapshots();

    set("customers", 1, "name", "Ada");
    set("lines", 6, "order", 7);
    delete("lines", 8);
    set("orders", 9, "status", "closed");
    collection("orders").insertOne(new Document("_id", 100).append("status", "closed"));
    set("orders", 4, "parts", "canary");
    awaitCommit();
    assertThat(deadLetters())
        .hasSize(2)
        .allSatisfy(it -> {
          assertThat(it.code()).isEqualTo("MR-VIEW-ROW");
          assertThat(it.toString()).contains("cannot compute").doesNotContain("canary");
        });

    set("orders", 3, "parts", 2);
    set("orders", 4, "parts", 2);
    awaitCommit();
    assertEqual.execute();
    until("no dead letters", () -> deadLetters().isEmpty());

    // No event tells of the two customers that this removes, so only a sweep removes their rows.
    run(
        "{aggregate: 'customers', pipeline: [{$match: {_id: {$gt: 1}}}, {$out: 'customers'}], cursor: {}}");
    awaitCommit();
    assertEqual.execute();
  }

  @Test
  void mongo() throws Throwable {
    goThroughAll(
        mongo(""),
        () -> assertEqualsViews(MongoImage.read(servers().client(), database + "_copy", database)));
  }

  @Test
  void mongoStopsAtAFailedRowIfItIsToldTo() throws Exception {
    fillShop();
    set("orders", 3, "parts", "canary");
    configure(mongo(", on_misfit: stop"));
    start();
    assertThat(awaitStopped()).isEqualTo("MR-VIEW-ROW");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedRowOutlastsASnapshotAndVerifyCountsIt(boolean isMongo) throws Exception {
    fillShop();
    configure(isMongo ? mongo("") : sqlite(""));
    startAndAwaitSnapshots();
    set("orders", 3, "parts", "canary");
    awaitCommit();
    requestSnapshot();
    assertThat(deadLetters()).extracting(DeadLetter::id).containsExactly("3");
    assertThat(command("verify").toString())
        .contains("\"dead_letters\":1", "\"missing\":0,\"different\":0,\"extra\":0")
        .doesNotContain("canary");

    delete("orders", 3);
    awaitCommit();
    assertThat(deadLetters()).isEmpty();
    assertThat(command("verify").code()).isZero();
  }

  private void requestSnapshot() throws Exception {
    supervisor()
        .request(new CopyRequest.Again(List.of("bills"), true))
        .get(Patience.SECONDS, TimeUnit.SECONDS);
    awaitCommit();
  }

  @Test
  void nats() throws Throwable {
    goThroughAll(
        "{type: nats, url: '%s', stream: %s}".formatted(Lab.nats().url(), database),
        () -> assertEqualsViews(JetStreamImage.read(Lab.nats().url(), database)));
  }

  @Test
  void kafka() throws Throwable {
    goThroughAll(
        "{type: kafka, servers: '%s', value: document}".formatted(Lab.kafka().address()),
        () -> {
          Ran verify = command("verify");
          assertThat(verify.code()).as("%s", verify).isZero();
        });
  }

  @Test
  void iceberg() throws Throwable {
    Path lake = folder.resolve("lake");
    goThroughAll(
        "{type: iceberg, warehouse: '%s', index_folder: '%s', commit_interval: 300ms}"
            .formatted(lake, folder.resolve("index")),
        () -> {
          try (IcebergImage image = IcebergImage.in(lake)) {
            assertEqualsViews(image.read());
          }
        });
  }

  @Test
  void sqlWithSoftDeletesAndChildTables() throws Throwable {
    goThroughAll(
        sqlite(", soft_deletes: true, collections: {bills: {child_tables: [lines]}}"),
        () -> assertEqualsViews(SqliteImage.read(table())));
    assertThat(sql("SELECT id FROM bills WHERE deleted_at IS NOT NULL"))
        .contains("0", "1", "9")
        .doesNotContain("2", "100");
    assertThat(sql("SELECT price FROM bills__lines WHERE price % 30 IN (6, 7, 8) ORDER BY price"))
        .contains("6", "7", "37", "38")
        .doesNotContain("8");
  }

  @Test
  void historyHasEachStateOnceDespiteKillsAndSnapshots() throws Exception {
    fillShop();
    configure(sqlite(", collections: {bills: {history: true}}"));
    startAndAwaitSnapshots();

    // The rows of bills are stored without a position, because those of names are still to come.
    hooks.changesPerParcel(1).crashAt(Point.AFTER_ACK, Moment.with(Change.Renewed.class));
    set("customers", 1, "name", "Ada");
    restartAfterKill();
    awaitEqualTables();
    requestSnapshot();
    awaitEqualTables();

    assertThat(sql("SELECT count(*) FROM bills_history"))
        .containsExactly(String.valueOf(ORDERS + ORDERS / CUSTOMERS));
    assertThat(sql("SELECT document FROM bills_history WHERE valid_to IS NULL"))
        .containsExactlyInAnyOrderElementsOf(sql("SELECT document FROM bills"));
  }

  /** A trigger shows the limit, so that the test needs no view that takes over ten seconds. */
  @Test
  void postgresWaitsForAViewWhileASweepIsChecked() throws Exception {
    fillShop();
    configure("{type: postgres, url: '%s', schema: %s}".formatted(Lab.postgres().uri(), database));
    startAndAwaitSnapshots();
    try (Connection connection =
            DriverManager.getConnection(Lab.postgres().url() + "&currentSchema=" + database);
        Statement statement = connection.createStatement()) {
      statement.execute(
          """
          CREATE TABLE seen (idle text);
          CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$ BEGIN
            INSERT INTO seen VALUES (current_setting('idle_in_transaction_session_timeout')); RETURN NULL;
          END $$;
          CREATE TRIGGER note AFTER DELETE ON names FOR EACH ROW EXECUTE FUNCTION note()
          """);
      run(
          "{aggregate: 'customers', pipeline: [{$match: {_id: {$gt: 0}}}, {$out: 'customers'}], cursor: {}}");
      awaitCommit();
      try (ResultSet seen = statement.executeQuery("SELECT max(idle) FROM seen")) {
        seen.next();
        assertThat(seen.getString(1)).isEqualTo("2h");
      }
    }
  }
}
