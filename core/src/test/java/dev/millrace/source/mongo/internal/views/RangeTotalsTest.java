package dev.millrace.source.mongo.internal.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What random totals do not show: costs, unusual ids and numbers, and the states in between. */
@NeedsServers
@SystemTest
class RangeTotalsTest {
  private static final String TOTAL =
      "{$group: {_id: null, sum: {$sum: '$v'}, mean: {$avg: '$v'}}}";

  private final Origin origin = new Origin(Lab.mongo(), Lab.freshName("ranges"));
  private final MongoDatabase database = origin.database();
  private final MongoCollection<BsonDocument> orders =
      database.getCollection("orders", BsonDocument.class);

  /** Never prefers one run of the view, which would hide a mistake. */
  private static class OnlyRanges extends SmallRanges {
    @Override
    int affordableRanges(long wholeNanos, long rangeNanos) {
      return Integer.MAX_VALUE;
    }
  }

  @AfterEach
  void dropDatabase() {
    origin.close();
  }

  private void insert(int from, int to, IntFunction<String> fields) {
    orders.insertMany(
        IntStream.range(from, to)
            .mapToObj(i -> BsonDocument.parse("{_id: %d, %s}".formatted(i, fields.apply(i))))
            .toList());
  }

  private ViewTables follow(String stages, ViewRules rules) {
    database.createView("v", "orders", Bson.stages(BsonArray.parse("[" + stages + "]")));
    return new ViewTables(database, List.of("v"), rules);
  }

  /** Changes one order, and returns how many documents or index keys MongoDB has read for that. */
  private long costOfChange(int id, ViewTables tables) {
    tables.catchUp();
    orders.updateOne(Filters.eq(id), Updates.inc("v", 1));
    database.runCommand(BsonDocument.parse("{profile: 2}"));
    tables.catchUp();
    database.runCommand(BsonDocument.parse("{profile: 0}"));
    assertThat(tables.difference()).isEmpty();
    return database
        .getCollection("system.profile")
        .find(Filters.eq("command.aggregate", "orders"))
        .into(new ArrayList<>())
        .stream()
        .mapToLong(it -> Math.max(it.getInteger("docsExamined"), it.getInteger("keysExamined")))
        .sum();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$match: {status: 1}}, " + TOTAL,
        "{$group: {_id: '$status', sum: {$sum: '$v'}}}",
        "{$sort: {v: -1, _id: 1}}, {$limit: 3}"
      })
  void aChangeCostsOneRangeAlsoAfterTheCollectionHasGrown(String stages) {
    orders.createIndex(Indexes.ascending("status"));
    insert(0, 6_000, i -> "v: 1, status: " + i % 2);
    try (ViewTables tables = follow(stages, new ViewRules.WithoutPauses())) {
      insert(6_000, 9_000, i -> "v: 1, status: " + i % 2);
      assertThat(costOfChange(8_999, tables)).isBetween(1L, 1_500L);
    }
  }

  @Test
  void theLatestDocumentsCostNoRange() {
    insert(0, 200, i -> "v: 1");
    try (ViewTables tables =
        follow("{$sort: {_id: -1}}, {$limit: 3}", new ViewRules.WithoutPauses())) {
      assertThat(costOfChange(199, tables)).isBetween(1L, 4L);
    }
  }

  @Test
  void aViewWithTooManyGroupsCostsOneRun() {
    insert(0, 2_000, i -> "v: 1, name: '%0200d'".formatted(i));
    String stages = "{$group: {_id: '$name', sum: {$sum: '$v'}}}, {$sort: {sum: -1}}, {$limit: 1}";
    try (ViewTables tables = follow(stages, new ViewRules.WithoutPauses())) {
      assertThat(costOfChange(0, tables)).isEqualTo(2_000);
    }
  }

  @Test
  void aRunOfTheViewCountsAsCostlierWhenItsCollectionHasGrown() {
    List<Long> runs = new CopyOnWriteArrayList<>();
    ViewRules rules =
        new OnlyRanges() {
          @Override
          int affordableRanges(long wholeNanos, long rangeNanos) {
            runs.add(wholeNanos);
            return super.affordableRanges(wholeNanos, rangeNanos);
          }
        };
    insert(0, 2, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, rules)) {
      insert(2, 40, i -> "v: 1");
      assertThat(costOfChange(0, tables)).isBetween(1L, 10L);
      assertThat(runs.getLast()).isGreaterThan(10 * runs.getFirst());
    }
  }

  @Test
  void smallGroupsWithAnIndexAreReadByGroup() {
    orders.createIndex(Indexes.ascending("customer"));
    insert(0, 2_000, i -> "v: 1, customer: " + i / 4);
    try (ViewTables tables =
        follow("{$group: {_id: '$customer', sum: {$sum: '$v'}}}", new ViewRules.WithoutPauses())) {
      assertThat(costOfChange(1_000, tables)).isBetween(1L, 20L);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partialResultsBeyond16MegabytesMeanAWholeRead(boolean fromTheStart) {
    IntFunction<String> large = i -> "v: 1, name: '%d%s'".formatted(i, "x".repeat(1 << 20));
    insert(0, 20, fromTheStart ? large : i -> "v: 1");
    try (ViewTables tables =
        follow("{$group: {_id: '$name'}}, {$count: 'names'}", new OnlyRanges())) {
      long loadedAt = tables.lastWholeRead("v");
      insert(20, fromTheStart ? 21 : 40, large);
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.lastWholeRead("v")).isGreaterThan(loadedAt);
    }
  }

  @Test
  void eachKindOfIdFindsItsRange() {
    BsonArray ids =
        BsonArray.parse(
            """
            [{$minKey: 1}, null, NaN, -Infinity, -1, {$numberDecimal: '-0'}, 0.1, {$numberDecimal: '0.1'}, 2.5,
             9007199254740992.0, 9007199254740993, {$numberDecimal: 'Infinity'}, '', '$5', 'B', 'a', {$symbol: 'b'},
             '\\uffff', '\\ud83d\\ude00', {}, {b: null}, {a: 1}, {a: 1, b: 1}, {b: 0}, {a: 'x'}, {a: {b: 1}},
             BinData(0, 'AQ=='), BinData(0, '/w=='), {$binary: {base64: 'AA==', subType: '80'}}, BinData(0, 'AAA='),
             BinData(2, 'AA=='), {$oid: '100000000000000000000000'}, {$oid: 'f00000000000000000000000'}, false, true,
             {$date: -1}, {$date: 1}, Timestamp(1, 1), {$code: 'f'}, {$maxKey: 1}]
            """);
    orders.insertMany(ids.stream().map(it -> Bson.of("_id", it)).toList());
    ViewRules single =
        new OnlyRanges() {
          @Override
          long documentsPerRange(long documents) {
            return 1;
          }
        };
    try (ViewTables tables = follow(TOTAL, single)) {
      long loadedAt = tables.lastWholeRead("v");
      for (BsonValue id : ids) {
        orders.updateOne(Filters.eq(id), Updates.inc("v", 1));
        assertThat(tables.difference()).as("%s", id).isEmpty();
      }
      assertThat(tables.lastWholeRead("v")).isEqualTo(loadedAt);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1e16; 1.0; 1e16; 1.0; 2.0",
        "0.5; 1; 2; 3; -0.25",
        "2147483647; 9; -2147483647; -5; 1",
        "2147483647; 1; 1; 1; 1",
        "NumberLong(1); 1; 1; 1; 1",
        "9223372036854775807; 9; -9223372036854775807; -5; 1",
        "9223372036854775807; 9; 1; 1; 1",
        "NumberDecimal('1.10'); 2; NumberDecimal('0.005'); null; 1",
        "Infinity; 1; 1; 1; 1",
        "null; '1'; [1]; {}; [[2]]"
      })
  void aSumHasTheDigitsAndTheTypeOfMongoDbs(String terms) {
    List<String> values = List.of(terms.split(";"));
    insert(0, 4, i -> "v: " + values.get(i));
    try (ViewTables tables = follow(TOTAL, new OnlyRanges())) {
      long loadedAt = tables.lastWholeRead("v");
      insert(4, 5, i -> "v: " + values.get(i));
      tables.catchUp();
      assertThat(tables.table("v").values())
          .containsExactly(database.getCollection("v", BsonDocument.class).find().first());
      assertThat(tables.lastWholeRead("v")).isEqualTo(loadedAt);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1e15; 0.1; -1e15; 0.2; 0.3",
        "0.1; 0.2; -0.3; 0.7; -0.7",
        "Infinity; 1; -Infinity; 1; 1"
      })
  void doublesThatCancelOutLeaveWhatTheyLeaveInTheView(String terms) {
    List<String> values = List.of(terms.split(";"));
    insert(0, 4, i -> "v: " + values.get(i));
    try (ViewTables tables = follow(TOTAL, new OnlyRanges())) {
      insert(4, 5, i -> "v: " + values.get(i));
      assertThat(tables.difference()).isEmpty();
    }
  }

  /** Moves an amount from the first range to the last. */
  private void transfer(int megabytesBetween) {
    try (ClientSession session = Lab.mongo().client().startSession()) {
      session.startTransaction();
      orders.updateOne(session, Filters.eq(0), Updates.inc("v", -1));
      for (int i = 0; i < megabytesBetween; i++) {
        orders.updateOne(session, Filters.eq(1), Updates.set("note", i + "x".repeat(1 << 20)));
      }
      orders.updateOne(session, Filters.eq(5), Updates.inc("v", 1));
      session.commitTransaction();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false"})
  void aTransactionAfterTheEventsChangesNoTotal(boolean keepsRule, boolean joinsLastOrder) {
    AtomicBoolean isArmed = new AtomicBoolean();
    ViewRules rules =
        new OnlyRanges() {
          @Override
          BsonDocument concernOfRanges(long lastEvent) {
            if (isArmed.getAndSet(false)) {
              transfer(0);
            }
            return keepsRule ? super.concernOfRanges(lastEvent) : new BsonDocument();
          }
        };
    String joining =
        "{$match: {_id: {$lt: 5}}}, "
            + TOTAL
            + ", {$lookup: {from: 'orders', pipeline: [{$match: {_id: 5}}], as: 'last'}}, {$project: {sum: {$add: ['$sum', {$first: '$last.v'}]}}}";
    insert(0, 6, i -> "v: 10");
    try (ViewTables tables = follow(joinsLastOrder ? joining : TOTAL, rules)) {
      isArmed.set(true);
      insert(-1, 0, i -> "v: null");
      tables.catchUp();
      assertThat(isArmed).isFalse();
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.delivered == 0).isEqualTo(keepsRule);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionInSeveralRepliesChangesNoTotal(boolean keepsRule) {
    ViewRules rules =
        new OnlyRanges() {
          @Override
          boolean needsWholeTransactions(View view) {
            return keepsRule && super.needsWholeTransactions(view);
          }
        };
    insert(0, 6, i -> "v: 10");
    try (ViewTables tables = follow(TOTAL, rules)) {
      transfer(17);
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.delivered == 0).isEqualTo(keepsRule);
    }
  }
}
