package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoCommandException;
import com.mongodb.ServerAddress;
import com.mongodb.client.model.Indexes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.query.ViewRules;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Totals are only an optimization: whatever is wrong with them, the table ends equal. */
@NeedsServers
@SystemTest
class TotalsCheckTest extends OrderTotals {
  private static final String BY_KEY = "{$group: {_id: '$k', v: {$sum: '$v'}}}";

  private static ViewRules loading(UnaryOperator<BsonDocument> falsify) {
    return new ViewRules.WithoutPauses() {
      @Override
      public BsonDocument loadedTerms(BsonDocument terms) {
        return falsify.apply(terms);
      }
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          v | k | by group | ""
          v | other | whole | ""
          _id | k | by group | ""
          v | k | whole | , {$sort: {v: -1}}, {$limit: 2}
          v | k | whole | , {$set: {w: '$v'}}, {$sort: {w: -1}}, {$limit: 2}
          v | k | whole | , {$group: {_id: null, v: {$sum: '$v'}}}
          """)
  void aFalsifiedLoadEndsTheUseOfDifferences(
      String field, String index, String method, String later) {
    orders.createIndex(Indexes.ascending(index));
    insert(0, 20, i -> "v: %d, k: %d".formatted(i, i % 5));
    try (ViewTables tables =
        follow(BY_KEY + later, loading(it -> it.append(field, new BsonInt32(2))))) {
      IntStream.range(0, 3).forEach(id -> costOfChange(id, tables));
      assertThat(tables.state().method()).isEqualTo(method);
      assertThat(tables.state().description()).contains("differed from the view");

      tables.kill();
      costOfChange(4, tables);
      assertThat(tables.state().description())
          .startsWith(method.equals("whole") ? "" : method)
          .contains("differed from the view");
    }
  }

  @Test
  void aNewDefinitionGetsDifferencesAgain() {
    AtomicBoolean isFalse = new AtomicBoolean(true);
    insert(0, 20, i -> "v: 1");
    try (ViewTables tables =
        follow(TOTAL, loading(it -> isFalse.get() ? it.append("sum", new BsonInt32(2)) : it))) {
      isFalse.set(false);
      tables.kill();
      assertThat(tables.state().method()).isEqualTo("whole");
      database.runCommand(
          BsonDocument.parse("{collMod: 'v', viewOn: 'orders', pipeline: [{$count: 'n'}]}"));
      tables.kill();
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void anUnexpectedErrorCostsOnlyTheDifferences() {
    insert(0, 20, i -> "v: 1");
    try (ViewTables tables =
        follow(
            TOTAL,
            loading(it -> {
              throw new IllegalStateException("a private value");
            }))) {
      costOfChange(0, tables);
      assertThat(tables.state().description())
          .startsWith("whole, because Millrace has met an unexpected error in")
          .doesNotContain("private");
    }
  }

  @Test
  void anotherLastDigitIsNoDifference() {
    insert(0, 3, i -> "v: 0.7");
    try (ViewTables tables =
        follow(TOTAL, loading(it -> it.append("sum", new BsonDouble(0.700000000000001))))) {
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$set: {w: '$v'}}, {$sort: {w: -1}}, {$limit: 1}",
        "{$group: {_id: null, best: {$max: {v: '$v', k: {$subtract: [0, '$_id']}}}}}"
      })
  void anotherChoiceAmongTiesIsNoDifference(String later) {
    insert(0, 4, i -> "v: 0.7, k: " + i);
    ViewRules favouringTheLast =
        loading(it ->
            it.getNumber("_id").intValue() == 3
                ? it.append("v", new BsonDouble(Math.nextUp(0.7)))
                : it);
    try (ViewTables tables = follow(BY_KEY + ", " + later, favouringTheLast)) {
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void anIndexBetweenAWholeReadAndItsLoadIsNoDifference() {
    insert(0, 30, i -> i % 3 == 0 ? "paid: 1, v: 1, c: null" : "paid: 1, v: 1");
    try (ViewTables tables =
        follow(
            "{$match: {paid: 1}}, {$group: {_id: {v: '$v', c: '$c'}, n: {$sum: 1}}}",
            new ViewRules.WithoutPauses())) {
      tables.confirmAbsent("v", Bson.ONE);
      orders.createIndex(Indexes.ascending("paid", "v", "c"));
      costOfChange(1, tables);
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void aRepairDiscardsTotalsThatARoundHasFalsified() {
    ViewRules countingTwice =
        new ViewRules.WithoutPauses() {
          @Override
          public List<List<BsonValue>> pagesOf(List<BsonValue> ids) {
            return List.of(ids, ids);
          }
        };
    insert(0, 20, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, countingTwice)) {
      insert(20, 21, i -> "v: 5");
      assertThat(tables.difference()).isPresent();

      tables.repair("v", List.of(BsonNull.VALUE));
      assertThat(tables.difference()).isEmpty();
      insert(21, 22, i -> "v: 5");
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().description()).contains("differed from the view");
    }
  }

  @Test
  void theRequestsOfARepairShareOneReadAndKeepRightTotals() {
    ViewRules timeless =
        new ViewRules.WithoutPauses() {
          @Override
          public long nanoTime() {
            return 0;
          }
        };
    insert(0, 100, i -> "v: 1, k: " + i % 5);
    try (ViewTables tables = follow(BY_KEY, timeless)) {
      costOfChange(0, tables);
      tables.table("v").clear();
      Runnable repair =
          () -> IntStream.range(0, 5).forEach(k -> tables.repair("v", List.of(new BsonInt32(k))));
      assertThat(profiled(repair, tables)).extracting(OrderTotals::examined).containsExactly(100L);
      assertThat(costOfChange(1, tables)).isEqualTo(2);
    }
  }

  @Test
  void aRepairBesideAChangeThatWaitsCountsItOnce() {
    insert(0, 10, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, new ViewRules.WithoutPauses())) {
      tables.catchUp();
      insert(10, 11, i -> "v: 5");
      tables.repair("v", List.of(BsonNull.VALUE));
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void loadsThatOutlastTheHistoryEnd() {
    AtomicInteger loads = new AtomicInteger();
    insert(0, 5, i -> "v: 1");
    try (ViewTables tables =
        follow(
            TOTAL,
            loading(it -> {
              loads.incrementAndGet();
              throw new MongoCommandException(
                  BsonDocument.parse("{ok: 0, code: 239, codeName: 'SnapshotTooOld'}"),
                  new ServerAddress());
            }))) {
      IntStream.range(0, 16).forEach(i -> costOfChange(0, tables));
      assertThat(loads).hasValue(3);
      assertThat(tables.state().description()).contains("takes too long", "no longer");
    }
  }
}
