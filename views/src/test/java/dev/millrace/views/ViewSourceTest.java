package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.Lab;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.views.query.ViewRules;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the stream of a view does in the situations that random writes do not reach. */
@NeedsServers
@GuardsData
class ViewSourceTest {
  private static final String BUYER =
      "{$lookup: {from: 'customers', localField: 'customer', foreignField: '_id', as: 'buyer'}}, {$unwind: '$buyer'}";

  private final Origin origin = new Origin(Lab.mongo(), Lab.freshName("view"));

  @AfterEach
  void dropDatabase() {
    origin.close();
  }

  private void run(String command) {
    origin.database().runCommand(BsonDocument.parse(command));
  }

  private void update(String collection, int id, String update) {
    run("{update: '%s', updates: [{q: {_id: %d}, u: %s}]}".formatted(collection, id, update));
  }

  private ViewTables follow(int orders, String stages) {
    run("{insert: 'customers', documents: [{_id: 1, name: 'Ada'}, {_id: 2, name: 'Bob'}]}");
    origin
        .collection("orders")
        .insertMany(
            IntStream.range(0, orders)
                .mapToObj(id -> BsonDocument.parse("{_id: %d, customer: 1, n: 1}".formatted(id)))
                .toList());
    run("{create: 'v', viewOn: 'orders', pipeline: [%s]}".formatted(stages));
    return new ViewTables(origin.database(), List.of("v"), new ViewRules.WithoutPauses());
  }

  @Test
  void anUpdateOfAnUnusedFieldReadsNoRow() {
    try (ViewTables tables = follow(3, BUYER + ", {$project: {city: '$buyer.address.city'}}")) {
      update("customers", 1, "{$set: {address: {city: 'Oslo'}}}");
      tables.catchUp();
      update("customers", 1, "{$set: {name: 'Eve', 'address.street': 'Kirkegata'}}");
      update("orders", 1, "{$inc: {n: 1}}");

      assertThat(tables.difference()).isEmpty();
      assertThat(tables.delivered).isEqualTo(3);
    }
  }

  @Test
  void aKillInTheMiddleOfOneChangeLosesNoRow() {
    try (ViewTables tables = follow(2_500, BUYER)) {
      update("customers", 1, "{$set: {name: 'Eve'}}");
      while (tables.delivered == 0) {
        tables.step();
      }
      assertThat(tables.delivered).isLessThan(2_500);
      tables.kill();

      assertThat(tables.difference()).isEmpty();
    }
  }

  @Test
  void aRowThatMongoDbCannotComputeFailsAlone() {
    try (ViewTables tables = follow(20, BUYER + ", {$set: {share: {$divide: [1, '$n']}}}")) {
      update("orders", 3, "{$set: {n: 0}}");
      update("orders", 11, "{$set: {n: 'one'}}");
      update("customers", 1, "{$set: {name: 'Eve'}}");
      tables.catchUp();

      Map<String, BsonDocument> rows = tables.table("v");
      assertThat(rows).hasSize(20);
      assertThat(rows.keySet().stream().filter(id -> rows.get(id).equals(ViewTables.FAILED)))
          .containsExactlyInAnyOrder(
              CanonicalKey.of(new BsonInt32(3)), CanonicalKey.of(new BsonInt32(11)));
      assertThat(rows.values().stream().filter(it -> it.toJson().contains("Eve"))).hasSize(18);

      update("orders", 3, "{$set: {n: 2}}");
      update("orders", 11, "{$set: {n: 1}}");
      assertThat(tables.difference()).isEmpty();
    }
  }

  @Test
  void anUnwoundJoinThatTurnsOutToHaveSeveralMatchesKeepsThemAll() {
    try (ViewTables tables = follow(2, BUYER)) {
      update("orders", 1, "{$set: {customer: [2, 1]}}");
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.table("v"))
          .containsOnlyKeys("0", "1", "1#row2")
          .isEqualTo(tables.compared("v"));

      update("orders", 1, "{$set: {customer: 2}}");
      assertThat(tables.difference()).isEmpty();
    }
  }

  @Test
  void equalRowsWithoutAnIdAreAllKept() {
    try (ViewTables tables = follow(3, "{$project: {_id: 0, n: 1}}, {$unionWith: 'nothing'}")) {
      // Targets store this hash, so it must never change.
      String id = "7629002f-1eda-32fd-a2ad-22b7bfbb282b";
      assertThat(tables.table("v")).containsOnlyKeys(id, id + "#row2", id + "#row3");

      run("{delete: 'orders', deletes: [{q: {_id: 0}, limit: 1}]}");
      tables.catchUp();
      assertThat(tables.table("v")).containsOnlyKeys(id, id + "#row2");
    }
  }

  @Test
  void aWholeViewDeliversOnlyTheRowsThatDiffer() {
    try (ViewTables tables = follow(400, "{$sort: {_id: 1}}, {$limit: 350}, {$unset: '_id'}")) {
      update("orders", 7, "{$set: {n: 2}}");

      assertThat(tables.difference()).isEmpty();
      assertThat(tables.delivered).isOne();
      assertThat(tables.outdated).isEmpty();
    }
  }

  @Test
  void aGroupHasTheFirstDocumentThatTheViewHasWhateverIndexFindsIt() {
    run("{createIndexes: 'orders', indexes: [{key: {customer: 1, n: -1}, name: 'i'}]}");
    try (ViewTables tables =
        follow(3, "{$group: {_id: '$customer', first: {$first: '$n'}, all: {$push: '$n'}}}")) {
      long wholeRead = tables.lastWholeRead("v");
      update("orders", 2, "{$set: {n: 9}}");

      assertThat(tables.difference()).isEmpty();
      assertThat(tables.lastWholeRead("v")).isEqualTo(wholeRead);
    }
  }

  @Test
  void aKeyThatNoQueryFindsCostsASnapshot() {
    String join =
        "{$lookup: {from: 'customers', localField: 'customer', foreignField: 'k', as: 'c'}}";
    try (ViewTables tables = follow(2, join)) {
      update("orders", 1, "{$set: {customer: /a/}}");
      update("customers", 1, "{$set: {k: /a/}}");

      assertThat(tables.difference()).isEmpty();
      assertThat(tables.outdated).containsExactly("v");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"people", "customer"})
  void aJoinByAnArrayHasOneOrder(String as) {
    String join =
        "{$lookup: {from: 'customers', localField: 'customer', foreignField: '_id', as: '%s'}}, {$project: {ids: '$%s._id'}}"
            .formatted(as, as);
    try (ViewTables tables = follow(5, join)) {
      IntStream.rangeClosed(3, 9).forEach(id -> origin.insert("customers", id, ""));
      run(
          "{update: 'orders', updates: [{q: {}, u: {$set: {customer: [9, 3, 7, 1, 8, 4]}}, multi: true}]}");
      tables.catchUp();

      assertThat(tables.table("v").values())
          .hasSize(5)
          .extracting(it -> it.get("ids"))
          .containsOnly(BsonArray.parse("[1, 3, 4, 7, 8, 9]"));
      assertThat(tables.compared("v")).isEqualTo(tables.table("v"));
    }
  }

  @Test
  void aDroppedViewRemovesNoRow() {
    try (ViewTables tables = follow(2, BUYER)) {
      run("{drop: 'v'}");
      update("customers", 1, "{$set: {name: 'Eve'}}");

      assertThatThrownBy(tables::catchUp)
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Again.class));
      assertThat(tables.table("v")).hasSize(2);
    }
  }
}
