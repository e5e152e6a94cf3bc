package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Moment;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Views that group, limit or unwind, with the engine and {@code verify}, into SQLite. */
@SystemTest
class RememberedViewsTest extends ViewScenario {
  private static final String BY_ORDER =
      "{$group: {_id: '$order', total: {$sum: {$divide: ['$price', 7]}}, ids: {$push: '$_id'}}}";

  private void define(String on, String stages, String ofSource) throws Exception {
    fillShop();
    run("{collMod: 'bills', viewOn: '%s', pipeline: [%s]}".formatted(on, stages));
    configure(sqlite(""), ofSource, "");
  }

  private void awaitSameRows() throws Exception {
    awaitCommit();
    assertThat(
            sql("SELECT json_remove(document, '$._id') FROM bills").stream()
                .map(it -> CanonicalKey.of(BsonDocument.parse(it))))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            collection("bills")
                .find()
                .projection(new Document("_id", 0))
                .map(it -> CanonicalKey.of(it.toBsonDocument()))
                .into(new ArrayList<>()));
  }

  private void assertVerified(int code, String counts) {
    Ran verify = command("verify");
    assertThat(verify.code()).as("%s", verify).isEqualTo(code);
    assertThat(verify.out()).contains(counts);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "lines |" + BY_ORDER,
        "lines | {$project: {_id: 0, order: 1}}, {$unionWith: 'nothing'}",
        "orders | {$lookup: {from: 'lines', localField: '_id', foreignField: 'order', as: 'l'}}, {$unwind: '$l'}"
      })
  void writesKillsAndRefillsLeaveExactlyTheRowsOfTheView(String on, String stages)
      throws Exception {
    define(on, stages, "");
    Random random = new Random(1);
    AtomicInteger writesLeft = new AtomicInteger(12);
    hooks.rowsPerChunk(8);
    hooks.watch(
        Point.AFTER_CHUNK,
        moment -> {
          if (writesLeft.decrementAndGet() >= 0) {
            set("lines", random.nextInt(2 * ORDERS), "order", random.nextInt(ORDERS));
            delete("lines", random.nextInt(2 * ORDERS));
          }
        });
    hooks.crashAt(Point.AFTER_ACK, Moment.with(Change.Read.class));
    start();
    restartAfterKill();
    awaitCommit();
    writesLeft.set(0);
    awaitSameRows();

    hooks.crashAt(Point.BEFORE_SEND, Moment.with(Change.Renewed.class));
    run("{delete: 'lines', deletes: [{q: {order: {$lt: 5}}, limit: 0}]}");
    restartAfterKill();
    awaitSameRows();

    run(
        "{aggregate: 'lines', pipeline: [{$match: {_id: {$lt: 45}}}, {$out: 'lines'}], cursor: {}}");
    awaitSameRows();
    assertVerified(0, "\"missing\":0,\"different\":0,\"extra\":0");
    sql("DELETE FROM bills WHERE id = (SELECT max(id) FROM bills)");
    assertVerified(1, "\"missing\":1,\"different\":0,\"extra\":0");
  }

  @Test
  void aViewThatFailsKeepsItsRowsWhileTheOtherGoesOn() throws Exception {
    define("lines", BY_ORDER, "");
    startAndAwaitSnapshots();
    set("lines", 1, "price", "free");
    awaitInStatus("MR-VIEW-FAILS");
    set("customers", 1, "name", "Ada");
    until("the other view", () -> tableEquals("names"));
    assertThat(sql("SELECT id FROM bills")).hasSize(ORDERS);

    delete("lines", 1);
    delete("lines", 31);
    stop();
    start();
    awaitSameRows();
  }

  @Test
  void aRedefinedViewCostsTheOtherNoSnapshot() throws Exception {
    define("lines", BY_ORDER, "");
    startAndAwaitSnapshots();
    for (int round = 1; round <= 2; round++) {
      run(
          "{collMod: 'names', viewOn: 'customers', pipeline: [{$set: {round: %d}}]}"
              .formatted(round));
      AtomicInteger writes = new AtomicInteger();
      until(
          "the new rows",
          () -> {
            set("lines", writes.incrementAndGet() % ORDERS, "order", writes.get() + ORDERS);
            return tableEquals("names");
          });
      delete("lines", round);
      awaitSameRows();
    }
    assertThat(furtherSnapshots()).containsExactly("names");
  }

  @Test
  void verifyAcceptsAnotherOrderAndOtherLastDigits() throws Exception {
    define("lines", BY_ORDER, "");
    startAndAwaitSnapshots();
    String change =
        "UPDATE bills SET total = %s, ids = '%s', document = '{\"_id\": 6, \"total\": %1$s, \"ids\": %2$s}' WHERE id = '6'";

    sql(change.formatted("6.000000000000002", "[36, 6]"));
    assertVerified(0, "\"different\":0");
    sql(change.formatted("6.00001", "[6, 36]"));
    assertVerified(1, "\"different\":1");
  }

  @Test
  void aPrivateKeyOfAGroupReachesNoId() throws Exception {
    define(
        "customers",
        "{$group: {_id: '$email', n: {$sum: 1}}}, {$project: {_id: 0, to: '$_id', n: 1}}",
        ", private: {collections: {customers: {mask: [email]}, bills: {mask: [to]}}}");
    startAndAwaitSnapshots();
    set("customers", 1, "email", "canary@2");
    awaitCommit();

    assertThat(sql("SELECT n FROM bills ORDER BY n")).containsExactly("1", "1", "1", "2");
    assertThat(sql("SELECT id || document FROM bills")).noneMatch(it -> it.contains("canary"));
    assertVerified(0, "\"extra\":0");
  }
}
