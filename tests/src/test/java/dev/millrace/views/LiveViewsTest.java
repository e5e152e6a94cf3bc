package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.MillraceConfig;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Moment;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Views with the engine, into SQLite. */
@GuardsData
class LiveViewsTest extends ViewScenario {
  @BeforeEach
  void prepare() throws Exception {
    fillShop();
    configure(sqlite(""));
  }

  private void writeSomething(Random random) {
    int order = random.nextInt(ORDERS);
    set("customers", random.nextInt(CUSTOMERS), "name", "n" + random.nextInt());
    set("orders", order, "customer", random.nextInt(CUSTOMERS + 1));
    set("orders", random.nextInt(ORDERS), "status", random.nextInt(3) == 0 ? "closed" : "open");
    set("lines", random.nextInt(2 * ORDERS), "order", order);
    delete("lines", random.nextInt(2 * ORDERS));
  }

  @Test
  void writesAndKillsDuringTheSnapshotLoseNothing() throws Exception {
    Random random = new Random(1);
    hooks.rowsPerChunk(3);
    // Each chunk is out of date before the engine has it.
    hooks.watch(Point.AFTER_CHUNK, moment -> writeSomething(random));
    hooks.crashAt(Point.AFTER_ACK, Moment.with(Change.Read.class));
    start();
    restartAfterKill();
    // The first commit point can be older than the writes of the last chunk.
    awaitCommit();
    awaitEqualTables();

    hooks.crashAt(Point.BEFORE_SEND, Moment.with(Change.Renewed.class));
    writeSomething(random);
    restartAfterKill();
    awaitEqualTables();
  }

  @Test
  void outIntoAJoinedCollectionGivesOnlyItsViewASnapshot() throws Exception {
    startAndAwaitSnapshots();
    run("{aggregate: 'lines', pipeline: [{$set: {price: 1}}, {$out: 'lines'}], cursor: {}}");
    awaitEqualTables();
    assertThat(furtherSnapshots()).containsExactly("bills");
  }

  @Test
  void aSnapshotEndsBeforeItIsRepeated() throws Exception {
    AtomicBoolean refills = new AtomicBoolean(true);
    hooks.rowsPerChunk(8);
    hooks.watch(
        Point.AFTER_CHUNK,
        moment -> {
          synchronized (refills) {
            if (refills.get()) {
              run(
                  "{aggregate: 'lines', pipeline: [{$set: {price: {$add: ['$price', 1]}}}, {$out: 'lines'}], cursor: {}}");
            }
          }
        });
    start();
    Namespace bills = new Namespace(database, "bills");
    until(
        "the end of a repeated snapshot",
        () -> hooks.journal().all().stream().anyMatch(it -> it.is(Change.Swept.class, bills)));

    synchronized (refills) {
      refills.set(false);
    }
    awaitEqualTables();
  }

  @Test
  void aRedefinedViewGetsASnapshot() throws Exception {
    startAndAwaitSnapshots();
    run("{collMod: 'bills', viewOn: 'orders', pipeline: [{$match: {customer: 1}}]}");
    until("the new rows", () -> tableEquals("bills"));
    set("orders", 2, "customer", 1);
    awaitEqualTables();
    assertThat(furtherSnapshots()).containsExactly("bills");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{drop: 'bills'} | MR-VIEW-ABSENT | create",
        "{collMod: 'bills', viewOn: 'orders', pipeline: [{$set: {a: {$toObjectId: 'x'}}}]} | MR-VIEW-REFUSED | collMod",
        "{collMod: 'bills', viewOn: 'orders', pipeline: [{$group: {_id: {$toInt: '$status'}}}]} | MR-VIEW-FAILS | collMod"
      })
  void anUnusableViewKeepsItsRowsAndRecovers(String harm, String reason, String cure)
      throws Exception {
    startAndAwaitSnapshots();
    List<String> before = sql("SELECT document FROM bills");
    run(harm);
    awaitInStatus(reason);
    set("customers", 1, "name", "Ada");
    until("the other view", () -> tableEquals("names"));
    assertThat(sql("SELECT document FROM bills")).hasSize(ORDERS).isEqualTo(before);
    until("no claim of consistency", () -> !supervisor().copy().commit().consistent());

    delete("orders", 2);
    run("{%s: 'bills', viewOn: 'orders', pipeline: %s}".formatted(cure, BILLS));
    awaitEqualTables();
  }

  @Test
  void aSnapshotRepairsASuspendedTable() throws Exception {
    startAndAwaitSnapshots();
    sql("ALTER TABLE bills RENAME COLUMN document TO hidden");
    set("customers", 1, "name", "Ada");
    until("the suspension", () -> !supervisor().copy().suspended().isEmpty());
    delete("orders", 2);
    set("customers", 3, "name", "Bob");
    until("the other view", () -> sql("SELECT name FROM names").contains("Bob"));

    sql("ALTER TABLE bills RENAME COLUMN hidden TO document");
    awaitEqualTables();
    assertThat(furtherSnapshots()).containsExactly("bills");
  }

  @Test
  void privateValuesReachNoTable() throws Exception {
    configure(
        sqlite(", flatten: 1"),
        ", private: {collections: {customers: {exclude: [email]}, bills: {exclude: [buyer.email], mask: [buyer.name]}}}",
        "");
    startAndAwaitSnapshots();
    set("customers", 1, "email", "canary@new");
    set("customers", 1, "city", "Oslo");
    awaitCommit();

    assertThat(sql("SELECT document FROM bills"))
        .hasSize(ORDERS)
        .anyMatch(it -> it.contains("Oslo"))
        .allSatisfy(it -> assertThat(it).contains("***").doesNotContain("canary"));
    // The columns come from a sample.
    assertThat(sql("SELECT name FROM pragma_table_info('bills')"))
        .contains("buyer__name")
        .doesNotContain("buyer__email");
    assertThat(command("verify").code()).isZero();

    run("{collMod: 'names', viewOn: 'customers', pipeline: [{$project: {name: '$email'}}]}");
    awaitInStatus("MR-VIEW-PRIVATE");
    assertThat(sql("SELECT document FROM names")).noneMatch(it -> it.contains("canary"));
  }

  @Test
  void aNewPrivateFieldCausesASnapshotOfItsViewAlone() throws Exception {
    String rules = ", private: {collections: {bills: {mask: [buyer.email]}%s}}";
    configure(sqlite(""), rules.formatted(""), "");
    startAndAwaitSnapshots();
    stop();
    configure(sqlite(""), rules.formatted(", names: {mask: [name]}"), "");
    start();
    awaitCommit();

    assertThat(sql("SELECT name FROM names")).containsOnly("***");
    assertThat(furtherSnapshots()).containsExactly("names");
  }

  @Test
  void verifyFindsTamperedRowsAndTheAuditRepairsThem() throws Exception {
    MillraceConfig audited = configure(sqlite(""), "", ", audit: {repair: true, max_lag: 1h}");
    startAndAwaitSnapshots();
    sql("UPDATE bills SET document = json_set(document, '$.total', -1) WHERE id = '17'");
    sql("DELETE FROM bills WHERE id = '23'");
    Ran verify = command("verify");
    assertThat(verify.code()).as("%s", verify).isEqualTo(1);
    assertThat(verify.out()).contains("\"missing\":1,\"different\":1,\"extra\":0");
    stop();

    RunningProgram program = RunningProgram.start(audited);
    try (program) {
      await("the repair").until(() -> tableEquals("bills"));
    }
  }

  @Test
  void reportsTheCostOfAViewAndItsMissingIndexesUntilTheyExist() throws Exception {
    startAndAwaitSnapshots();
    set("customers", 1, "name", "Ada");
    awaitEqualTables();
    ViewState bills = supervisor().views().getFirst();
    assertThat(bills.method()).isEqualTo("by row");
    assertThat(bills.cost().flatMap(ViewState.Cost::lastUpdate)).isPresent();
    assertThat(bills.missingIndexes()).hasSize(2);

    run("{createIndexes: 'orders', indexes: [{key: {customer: 1}, name: 'i'}]}");
    run("{createIndexes: 'lines', indexes: [{key: {order: 1}, name: 'i'}]}");
    until("no advice", () -> supervisor().views().getFirst().missingIndexes().isEmpty());
    assertThat(supervisor().metrics().interruptions()).isEmpty();
  }
}
