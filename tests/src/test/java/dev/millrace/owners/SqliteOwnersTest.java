package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.TimeSeriesOptions;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.testing.LoggedWarnings;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The owners of tables in SQLite, and the rules that no target can influence. */
class SqliteOwnersTest extends SqlOwnerCases {
  @Override
  String sink() {
    return "type: sqlite, file: '%s'".formatted(folder.resolve("shop.db"));
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:sqlite:%s?busy_timeout=%d"
            .formatted(folder.resolve("shop.db"), Patience.LIMIT.toMillis()));
  }

  @Test
  void aCollectionMovesBetweenRunningPipelines() throws IOException {
    insert(production, "orders", 0, 2);
    insert(production, "users", 0, 2);
    ofProduction("shop", "").start().awaitConsistent().close();
    Neighbour shop = ofProduction("shop", ", exclude: [orders]").start();

    Neighbour orders = ofProduction("orders", ", collections: [orders]").start().awaitConsistent();
    insert(production, "orders", 2, 3);
    insert(production, "users", 2, 3);

    assertThat(orders.awaitRows("orders", 3).command("verify").code()).isZero();
    shop.awaitRows("users", 3).awaitConsistent();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ', filter: {n: 1}'       | ', filter: {n: 1}'                     | true
          ', private: {mask: [n]}' | ', private: {mask: [n]}'               | true
          ''                       | ', private: {collections: {x: {mask: [n]}}}' | true
          ''                       | ', filter: {n: 1}'                     | false
          ', filter: {n: 1}'       | ''                                     | false
          ', filter: {n: 1}'       | ', filter: {n: 1}, projection: {n: 0}' | false
          ''                       | ', private: {mask: [n]}'               | false
          ''                       | ', operations: [insert, update, replace]' | false
          """)
  void theTableOfAnOwnerThatIsDownPassesOnlyByTheSameRules(
      String ofOwner, String ofNext, boolean passes) throws Exception {
    insert(production, "orders", 0, 5);
    ofProduction("owner", ofOwner).start().awaitConsistent().close();
    Neighbour next = ofProduction("next", ofNext);

    assertThat(next.command("check").out()).contains(passes ? "the table passes" : "--overwrite");
    next.start();
    if (passes) {
      next.awaitConsistent();
    } else {
      assertThat(next.awaitSuspended("orders")).contains("pipeline owner", "--overwrite");
    }

    assertThat(query("SELECT pipeline FROM millrace_owners"))
        .containsExactly(passes ? "next" : "owner");
  }

  @Test
  void aSuccessorWarnsOfTheTablesThatItDoesNotContinue() throws Exception {
    production.getCollection("orders").insertOne(Document.parse("{n: 1, items: [{a: 1}]}"));
    insert(production, "orders", 2, 4);
    String related = ", collections: {orders: {child_tables: [items], history: true}}";
    pipeline("old", Lab.mongo(), "", related, "").start().awaitConsistent().close();
    Neighbour next = pipeline("next", Lab.mongo(), "", ", table: 'live_{collection}'", "");

    try (LoggedWarnings log = new LoggedWarnings()) {
      next.start().awaitConsistent();

      assertThat(log.text()).contains("orders__items", "orders_history", "live_orders");
    }
  }

  @Test
  void aProjectionStandsInForAMaskOnceTheOwnerHasExcludedTheCollection() throws IOException {
    insert(production, "users", 0, 1);
    ofProduction("old", ", private: {mask: [n]}").start().awaitConsistent().close();
    insert(production, "users", 1, 2);

    Neighbour next = ofProduction("next", ", projection: {n: 0}");
    assertThat(next.start().awaitSuspended("users")).contains("private fields");

    ofProduction("old", ", exclude: [users], private: {mask: [n]}").start();
    next.start().awaitRows("users", 2);
  }

  @Test
  void otherRulesDoNotMatterForATableThatTheUserHasDropped() throws Exception {
    insert(production, "january", 0, 3);
    insert(production, "february", 0, 3);
    ofProduction("shop", "").start().awaitConsistent().close();
    Neighbour rival = ofProduction("rival", ", filter: {n: 1}");
    execute("DROP TABLE january");

    assertThat(rival.start().awaitSuspended("february")).contains("filter");
    rival.awaitRows("january", 1);
  }

  @Test
  void aPipelineThatStreamsHasNoFirstClaimOnATimeSeries() throws IOException {
    production.createCollection(
        "readings", new CreateCollectionOptions().timeSeriesOptions(new TimeSeriesOptions("at")));
    production.getCollection("readings").insertOne(Document.parse("{at: {$date: 1}}"));
    insert(production, "users", 0, 1);
    ofProduction("shop", ", private: {mask: [n]}").start().awaitRows("users", 1);

    ofProduction("series", ", collections: [readings]" + SLOW_SCAN)
        .start()
        .awaitRows("readings", 1);
  }

  @Test
  void aRepairDoesNotWaitForAForeignTable() throws IOException {
    insert(production, "orders", 0, 1);
    ofProduction("shop", "").start().awaitConsistent();
    Neighbour rival = ofProduction("rival", "").start();
    rival.awaitSuspended("orders");
    rival.close();

    assertThat(rival.command("verify", "--repair").err())
        .contains("belongs to pipeline shop")
        .doesNotContain("waiting for suspended");
  }

  @Test
  void verifyNamesATableThatTheOldNameHasLeftBehind() throws IOException {
    insert(production, "orders", 0, 2);
    insert(production, "users", 0, 2);
    ofProduction("old", "").start().awaitConsistent().close();
    production.getCollection("orders").drop();

    Neighbour next = ofProduction("next", "").start().awaitConsistent();

    assertThat(next.command("verify").err())
        .contains("orders: the source has no such collection", "pipeline old");
    assertThat(next.keys("orders")).hasSize(2);
  }

  @Test
  void anArchivePassesOnlyToAnArchive() throws IOException {
    insert(production, "orders", 0, 5);
    pipeline("archive", Lab.mongo(), "", ", soft_deletes: true", "")
        .start()
        .awaitConsistent()
        .close();

    assertThat(ofProduction("mirror", "").start().awaitSuspended("orders"))
        .contains("keeps rows of deleted documents");
  }

  @Test
  void aSharedTableLosesNoRowToADrop() throws Exception {
    insert(production, "orders", 0, 5);
    Neighbour shop = ofProduction("shop", "").start().awaitConsistent();
    shop.close();
    execute("UPDATE millrace_owners SET pipeline = 'other,shop'");
    assertThat(shop.command("check").out()).contains("MR-TABLE-SHARED", "pipeline other");

    production.getCollection("orders").drop();
    insert(production, "orders", 10, 11);
    shop.start().awaitRows("orders", 6);
    assertThat(query("SELECT pipeline FROM millrace_commits WHERE exact")).isEmpty();

    shop.startOverwriting().awaitRows("orders", 1);
  }

  @Test
  void twoRegionsWithoutSnapshotsContinueAfterTheUpgrade() throws Exception {
    collectTwoRegions();
  }

  @Test
  void aTrialRunUnmasksNothingAndItsTablesReturn() throws Exception {
    insert(production, "orders", 0, 2);
    insert(production, "users", 0, 1);
    Neighbour shop = ofProduction("shop", ", private: {collections: {users: {mask: [n]}}}");
    shop.start().awaitConsistent().close();

    Neighbour trial = ofProduction("trial", "").start();
    assertThat(trial.awaitSuspended("users")).contains("private fields");
    insert(production, "orders", 2, 3);
    trial.awaitRows("orders", 3).close();
    insert(production, "orders", 3, 4);
    assertThat(query("SELECT n FROM users")).containsExactly("***");

    shop.start().awaitRows("orders", 4);
  }

  @Test
  void theClaimsOfDroppedCollectionsDoNotPileUp() throws Exception {
    insert(production, "orders", 0, 1);
    Neighbour shop = ofProduction("shop", "").start().awaitConsistent();
    for (int i = 0; i < 30; i++) {
      insert(production, "job" + i, 0, 1);
      production.getCollection("job" + i).drop();
    }
    insert(production, "orders", 1, 2);
    shop.awaitRows("orders", 2).close();

    assertThat(query("SELECT collection_name FROM millrace_owners"))
        .contains("orders", "job29")
        .hasSizeLessThanOrEqualTo(20);
  }

  @Test
  void onlyAChangedFilterHoldsRowsAndOnlyUntilItMatches() throws IOException {
    insert(production, "jobs", 0, 3);
    ofProduction("shop", "").start().awaitConsistent().close();
    Neighbour held = ofProduction("shop", ", filter: {n: 9}, projection: {a: 0}").start();
    await().until(() -> held.snapshots().collections().toString().contains("MR-FILTER-HELD"));
    assertThat(held.snapshots().waitingFor())
        .startsWith("collections whose changed filter matches no document");
    assertThat(held.keys("jobs")).hasSize(3);
    insert(production, "jobs", 9, 10);
    held.awaitRows("jobs", 1).awaitConsistent().close();

    production.getCollection("jobs").deleteOne(Filters.eq(9));
    ofProduction("shop", ", filter: {n: 9}, projection: {b: 0}").start().awaitRows("jobs", 0);
  }

  @ParameterizedTest
  @CsvSource({"itemCount, sink", "itemCount, source", "count, sink"})
  void verifyAcceptsTheSettingsOfAnUpgrade(String field, String store) throws IOException {
    production.getCollection("orders").insertOne(new Document(field, 1));
    Neighbour before = pipeline("shop", Lab.mongo(), "", "", ", checkpoint: " + store);
    before.start().awaitConsistent().close();
    Neighbour after =
        pipeline("shop", Lab.mongo(), "", ", snake_case: true", ", checkpoint: " + store);

    assertThat(after.command("tables", "upgrade").code()).isZero();

    Ran verified = after.command("verify");
    assertThat(verified.code()).as(verified.err()).isZero();
    assertThat(before.command("verify").err()).contains("MR-SETTINGS-DIFFER");
  }

  @Test
  void aCollectionThatMovesWithoutItsMaskNeedsConsent() throws IOException {
    insert(production, "users", 0, 1);
    ofProduction("shop", ", private: {mask: [n]}").start().awaitConsistent().close();
    ofProduction("shop", ", exclude: [users]").start().start();

    assertThat(ofProduction("users", "").start().awaitSuspended("users"))
        .contains("private fields");
  }

  @Test
  void aDropDuringTheWaitForTheOwnerIsMadeUp() throws Exception {
    insert(production, "orders", 0, 2);
    ofProduction("blue", "").start().awaitConsistent().close();
    execute("UPDATE millrace_pipelines SET run = 'lagging on another machine'");
    Neighbour green = ofProduction("green", "").start();
    green.awaitSuspended("orders");
    production.getCollection("orders").drop();
    insert(production, "users", 0, 1);
    assertThat(green.awaitRows("users", 1).keys("orders")).hasSize(2);

    execute("UPDATE millrace_pipelines SET run = '' WHERE pipeline = 'blue'");
    green.awaitRows("orders", 0).awaitConsistent();
  }

  @Test
  void aRetriedCopyStillKeepsTheRowsThatItHasTaken() throws IOException {
    insert(production, "orders", 0, 2);
    ofProduction("old", ARCHIVE).start().awaitConsistent().close();
    production.getCollection("orders").deleteOne(Filters.eq(0));
    Neighbour next = ofProduction("next", ARCHIVE);
    Namespace orders = new Namespace(database, "orders");

    next.startOverwriting(orders).startOverwriting(orders).awaitConsistent().close();
    assertThat(next.keys("orders")).hasSize(2);
  }

  @Test
  void anOwnersRecordWithoutPathsProtectsOnlyItsPrivateFields() throws Exception {
    insert(production, "orders", 0, 2);
    insert(production, "users", 0, 1);
    ofProduction("old", ", filter: {n: {$gt: 0}}, private: {collections: {users: {mask: [n]}}}")
        .start()
        .awaitConsistent()
        .close();
    // 1.1.0 stored only the first word.
    execute("UPDATE millrace_pipelines SET rules = substr(rules, 1, instr(rules, ' ') - 1)");

    insert(production, "orders", 2, 3);

    Neighbour next = ofProduction("next", ", filter: {n: {$gt: 0}}").start().awaitRows("orders", 2);
    assertThat(next.awaitSuspended("users")).contains("may hide private fields");
  }
}
