package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.model.CopyState;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Scanning;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Views;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.View;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What random totals do not show: costs, unusual ids and numbers, and the states in between. */
@NeedsServers
@SystemTest
class DifferencesTest extends OrderTotals {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$match: {status: 1}}, " + TOTAL,
        "{$group: {_id: '$status', sum: {$sum: '$v'}}}",
        "{$group: {_id: {$mod: ['$_id', 3000]}, sum: {$sum: '$v'}}}, {$sort: {sum: -1, _id: 1}}, {$limit: 3}"
      })
  void aChangeCostsItsDocumentTwice(String stages) {
    orders.createIndex(Indexes.ascending("status"));
    insert(0, 6_000, i -> "v: 1, status: " + i % 2);
    try (ViewTables tables = follow(stages, new ViewRules.WithoutPauses())) {
      insert(6_000, 9_000, i -> "v: 1, status: " + i % 2);
      assertThat(costOfChange(8_999, tables)).isEqualTo(2);
    }
  }

  @Test
  void anIndexRefillsTheReserveOfTheLatestDocuments() {
    insert(0, 5_000, i -> "v: 1");
    try (ViewTables tables =
        follow("{$sort: {_id: -1}}, {$limit: 3}", new ViewRules.WithoutPauses())) {
      orders.deleteMany(Filters.gte("_id", 4_880));
      assertThat(costOfCatchingUp(tables)).isBetween(1L, 2_500L);
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void aTopListReadsAllDocumentsOnlyWhenItsReserveIsUsedUp() {
    insert(0, 2_000, i -> "v: " + i);
    try (ViewTables tables =
        follow("{$sort: {v: -1, _id: 1}}, {$limit: 3}", new ViewRules.WithoutPauses())) {
      orders.deleteMany(Filters.gte("v", 1_950));
      assertThat(costOfCatchingUp(tables)).isBetween(1L, 1_500L);
      orders.updateMany(Filters.gte("v", 1_800), Updates.set("v", 0));
      assertThat(costOfCatchingUp(tables)).isGreaterThan(1_950);
      assertThat(costOfChange(0, tables)).isLessThan(200);
    }
  }

  @Test
  void aMinimumWhoseReserveIsUsedUpCostsItsGroupOnce() {
    orders.createIndex(Indexes.ascending("device"));
    insert(0, 4_000, i -> "v: %d, device: %d".formatted(i / 2, i / 200));
    try (ViewTables tables =
        follow("{$group: {_id: '$device', oldest: {$min: '$v'}}}", new ViewRules.WithoutPauses())) {
      orders.deleteMany(Filters.lt("_id", 80));
      assertThat(costOfCatchingUp(tables)).isBetween(200L, 1_000L);
      orders.deleteOne(Filters.eq(80));
      assertThat(costOfChange(81, tables)).isEqualTo(2);
    }
  }

  @Test
  void aDocumentThatIsJoinedToOneOfManyGroupsCostsThatGroup() {
    orders.createIndex(Indexes.ascending("k"));
    database.createCollection("names");
    insert(0, 2_000, i -> "k: " + i / 2);
    try (ViewTables tables =
        follow(
            "{$group: {_id: '$k', n: {$sum: 1}}}, {$lookup: {from: 'names', localField: '_id', foreignField: '_id', as: 'name'}}",
            new ViewRules.WithoutPauses())) {
      origin.collection("names").insertOne(Bson.of("_id", Bson.ONE));
      assertThat(costOfCatchingUp(tables)).isBetween(1L, 10L);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$group: {_id: {v: '$v', c: '$c'}, n: {$sum: 1}}}",
        "{$group: {_id: '$v', set: {$addToSet: '$c'}}}",
        "{$group: {_id: '$v', n: {$sum: {$cond: [{$eq: ['$c', null]}, 1, 0]}}}}"
      })
  void aMissingFieldIsAsInTheViewWithAndWithoutACoveringIndex(String group) {
    insert(0, 30, i -> i % 3 == 0 ? "paid: 1, v: 1, c: null" : "paid: 1, v: 1");
    try (ViewTables tables =
        follow("{$match: {paid: 1}}, " + group, new ViewRules.WithoutPauses())) {
      assertThat(costOfChange(1, tables)).isEqualTo(2);
      orders.createIndex(Indexes.ascending("paid", "v", "c"));
      assertThat(costOfChange(2, tables)).isGreaterThanOrEqualTo(30);
      // The next change loads the totals, unless a quiet time has come first.
      costOfChange(2, tables);
      assertThat(costOfChange(2, tables)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void laterStagesGetTheLastDigitThatTheyGetInTheView(boolean hasIndex, boolean unwinds) {
    orders.createIndex(Indexes.ascending(hasIndex ? "shop" : "other", "v"));
    Random random = new Random(1);
    IntFunction<String> invoice =
        i -> "shop: %d, v: %s".formatted(i % 100, random.nextInt(9_999) / 100.0);
    insert(0, 500, invoice);
    try (ViewTables tables =
        follow(
            (unwinds ? "{$unwind: '$v'}, " : "")
                + "{$group: {_id: '$shop', v: {$sum: '$v'}}}, {$set: {cents: {$mod: ['$v', 1]}}}",
            new ViewRules.WithoutPauses())) {
      for (int from = 500; from < 800; from += 100) {
        insert(from, from + 100, invoice);
        assertThat(tables.difference()).isEmpty();
      }
      assertThat(tables.state().method()).isEqualTo(hasIndex ? "by differences" : "whole");
    }
  }

  @ParameterizedTest
  @CsvSource({"k, by group", "other, whole"})
  void theStatusSaysWhatReplacesDifferencesWhileMongoDbHasNoHistory(String index, String method) {
    AtomicBoolean hasHistory = new AtomicBoolean(true);
    ViewRules rules =
        new ViewRules.WithoutPauses() {
          @Override
          public BsonDocument concernOfTotals(long time) {
            return super.concernOfTotals(
                hasHistory.get() ? time : new BsonTimestamp(1, 1).getValue());
          }
        };
    orders.createIndex(Indexes.ascending(index));
    insert(0, 20, i -> "v: 1, k: " + i % 5);
    try (ViewTables tables = follow("{$group: {_id: '$k', v: {$sum: '$v'}}}", rules)) {
      assertThat(tables.state().method()).isEqualTo("by differences");
      hasHistory.set(false);
      IntStream.range(0, 2).forEach(id -> costOfChange(id, tables));
      assertThat(tables.state().method()).isEqualTo(method);
      hasHistory.set(true);
      IntStream.range(0, 3).forEach(id -> costOfChange(id, tables));
      assertThat(tables.state().method())
          .isEqualTo(method.equals("whole") ? "by differences" : method);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void groupsBeyond16MegabytesMeanAWholeRead(boolean fromTheStart) {
    IntFunction<String> large = i -> "v: 1, name: '%d%s'".formatted(i, "x".repeat(1 << 20));
    insert(0, 20, fromTheStart ? large : i -> "v: 1");
    try (ViewTables tables =
        follow("{$group: {_id: '$name'}}, {$count: 'names'}", new SmallReserves())) {
      long loadedAt = tables.lastWholeRead("v");
      insert(20, fromTheStart ? 21 : 40, large);
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.lastWholeRead("v")).isGreaterThan(loadedAt);
    }
  }

  @Test
  void eachKindOfValueIsAnIdAndHasItsPlaceInTheOrder() {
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
    try (ViewTables tables =
        follow(
            "{$group: {_id: null, n: {$sum: 1}, low: {$min: '$_id'}, high: {$max: {list: ['$_id']}}}}",
            new ViewRules.WithoutPauses())) {
      long loadedAt = tables.lastWholeRead("v");
      for (BsonValue id : ids) {
        orders.deleteOne(Filters.eq(id));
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
        "NumberDecimal('1.10'); 0.5; NumberDecimal('1E+3'); 0.125; 1",
        "NumberDecimal('NaN'); 1; 1; 1; 1",
        "null; '1'; [1]; {}; [[2]]"
      })
  void aSumHasTheDigitsAndTheTypeOfMongoDbs(String terms) {
    List<String> values = List.of(terms.split(";"));
    insert(0, 4, i -> "v: " + values.get(i));
    try (ViewTables tables = follow(TOTAL, new SmallReserves())) {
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
    try (ViewTables tables = follow(TOTAL, new SmallReserves())) {
      insert(4, 5, i -> "v: " + values.get(i));
      assertThat(tables.difference()).isEmpty();
    }
  }

  /** Moves an amount from the first order to the last. */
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
  @ValueSource(booleans = {false, true})
  void aTransactionAfterTheEventsChangesNoTotal(boolean joinsLastOrder) {
    AtomicBoolean isArmed = new AtomicBoolean();
    ViewRules rules =
        new SmallReserves() {
          @Override
          public BsonDocument concernOfTotals(long lastEvent) {
            if (isArmed.getAndSet(false)) {
              transfer(0);
            }
            return super.concernOfTotals(lastEvent);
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
      assertThat(tables.delivered).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTransactionInSeveralRepliesChangesNoTotal(boolean keepsRule) {
    ViewRules rules =
        new SmallReserves() {
          @Override
          public boolean needsWholeTimes(View view) {
            return keepsRule && super.needsWholeTimes(view);
          }
        };
    insert(0, 6, i -> "v: 10");
    try (ViewTables tables = follow(TOTAL, rules)) {
      transfer(17);
      assertThat(tables.difference().isEmpty()).isEqualTo(keepsRule);
      assertThat(tables.delivered == 0).isEqualTo(keepsRule);
    }
  }

  @Test
  void aBatchedDeleteInSeveralRepliesCountsOnce() {
    insert(0, 41, i -> "v: 1, note: '%s'".formatted("x".repeat(450_000)));
    database.runCommand(
        BsonDocument.parse("{collMod: 'orders', changeStreamPreAndPostImages: {enabled: true}}"));
    try (ViewTables tables = follow(TOTAL, new ViewRules.WithoutPauses())) {
      long loadedAt = tables.lastWholeRead("v");
      orders.deleteMany(Filters.gt("_id", 0));
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.lastWholeRead("v")).isEqualTo(loadedAt);
    }
  }

  @Test
  void theFirstOfSeveralJoinedDocumentsLeavesNoTraceInASum() {
    MongoCollection<BsonDocument> payments = origin.collection("payments");
    payments.createIndex(Indexes.ascending("order", "at"));
    insert(0, 2, i -> "v: 1");
    payments.insertMany(
        Bson.stages(BsonArray.parse("[{_id: 0, order: 0, at: 1, a: 70}, {order: 1, a: 80}]")));
    try (ViewTables tables =
        follow(
            "{$lookup: {from: 'payments', localField: '_id', foreignField: 'order', as: 'p'}}, {$group: {_id: null, a: {$sum: {$first: '$p.a'}}}}",
            new ViewRules.WithoutPauses())) {
      assertThat(tables.state().method()).isEqualTo("by differences");
      payments.insertOne(BsonDocument.parse("{order: 0, at: 2, a: 100}"));
      tables.catchUp();
      String status = tables.state().description();
      payments.updateOne(Filters.eq(0), Updates.set("at", 3));
      orders.deleteOne(Filters.eq(0));
      assertThat(tables.difference()).isEmpty();
      assertThat(status).startsWith("whole").contains("$sort");
    }
  }

  @Test
  void theLastDigitDecidesATieAtTheEndOfATopListAsInTheView() {
    List<Double> basket = new ArrayList<>(List.of(51.52, 74.73, 42.84, 36.16, 66.03));
    Random random = new Random(1);
    for (int from = 0; from < 200; from += 5) {
      Collections.shuffle(basket, random);
      insert(from, from + 5, i -> "k: %d, v: %s".formatted(i / 5, basket.get(i % 5)));
    }
    try (ViewTables tables =
        follow(
            "{$unwind: '$v'}, {$group: {_id: '$k', v: {$sum: '$v'}}}, {$sort: {v: -1, _id: 1}}, {$limit: 20}, {$unset: 'v'}",
            new ViewRules.WithoutPauses())) {
      insert(200, 201, i -> "k: 99, v: 1");
      assertThat(tables.difference()).isEmpty();
    }
  }

  @Test
  void anIndexFindsHundredsOfDoubtfulGroupsOfATopList() {
    orders.createIndex(Indexes.ascending("k"));
    insert(0, 900, i -> "k: %d, v: %d".formatted(i % 300, i));
    try (ViewTables tables =
        follow(
            "{$group: {_id: '$k', v: {$min: '$v'}}}, {$sort: {v: -1, _id: 1}}, {$limit: 3}",
            new SmallReserves())) {
      orders.deleteMany(Filters.lt("_id", 300));
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void aQueueGetsALargerReserveAfterItsFirstRefill() {
    insert(0, 3_000, i -> "v: " + i);
    try (ViewTables tables =
        follow("{$group: {_id: null, oldest: {$min: '$v'}}}", new ViewRules.WithoutPauses())) {
      orders.deleteMany(Filters.lt("_id", 100));
      tables.catchUp();
      orders.deleteMany(Filters.lt("_id", 300));
      assertThat(costOfCatchingUp(tables)).isLessThan(1_000);
    }
  }

  @Test
  void oneReplacedCollectionDoesNotChangeTheStatus() {
    insert(0, 3, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, new ViewRules.WithoutPauses())) {
      orders.drop();
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void aLaterFilterSeesThatASparseIndexLacksADocument() {
    orders.createIndex(Indexes.ascending("partner"), new IndexOptions().sparse(true));
    insert(0, 50, i -> i < 5 ? "partner: " + i : "v: 1");
    try (ViewTables tables =
        follow(
            "{$unset: 'password'}, {$match: {partner: {$exists: true}}}, {$count: 'n'}",
            new ViewRules.WithoutPauses())) {
      insert(50, 52, i -> i == 50 ? "partner: 7" : "v: 1");
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void aPipelineThatEndsOnceItHasCaughtUpLoadsNoTotalsAndWarnsOfNoIndex() {
    insert(0, 3, i -> "v: 1");
    database.createView(
        "v", "orders", List.of(BsonDocument.parse("{$group: {_id: '$k', v: {$sum: '$v'}}}")));
    ViewOpener opener =
        new ViewOpener(
            ViewTables.options(database, List.of("v"), PrivateFields.NONE),
            Views.NONE,
            false,
            Scanning.NEVER.once(),
            Optional.empty());
    try (Source source = opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)) {
      assertThat(source.parts().viewStates())
          .extracting(ViewState::method)
          .containsExactly("by group");
    }
    assertThat(opener.check(Set.of()).findings()).allMatch(ViewOpener::describesWay);
  }

  @Test
  void aTotalOfOneDocumentIsKeptByDifferences() {
    insert(0, 3, i -> "v: 1");
    origin.collection("lines").createIndex(Indexes.ascending("order"));
    try (ViewTables tables =
        follow(
            "{$match: {_id: 1}}, {$lookup: {from: 'lines', localField: '_id', foreignField: 'order', as: 'l'}}, {$unwind: '$l'}, {$count: 'n'}",
            new ViewRules.WithoutPauses())) {
      origin.collection("lines").insertOne(BsonDocument.parse("{order: 1}"));
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", pipeline: [{$limit: 1}]"})
  void aJoinWithSeveralMatchesDoesNotMatterToThePositionInAnother(String pipeline) {
    insert(0, 20, i -> "v: 1, shop: " + i % 2);
    origin
        .collection("shops")
        .insertMany(Bson.stages(BsonArray.parse("[{_id: 0, city: 'a'}, {_id: 1, city: 'b'}]")));
    origin.collection("lines").insertMany(Bson.stages(BsonArray.parse("[{order: 1}, {order: 1}]")));
    try (ViewTables tables =
        follow(
            "{$lookup: {from: 'lines', localField: '_id', foreignField: 'order', as: 'l'}}, {$lookup: {from: 'shops', localField: 'shop', foreignField: '_id', as: 's'%s}}, {$group: {_id: {$first: '$s.city'}, n: {$sum: {$size: '$l'}}}}"
                .formatted(pipeline),
            new ViewRules.WithoutPauses())) {
      origin.collection("lines").insertOne(BsonDocument.parse("{order: 1}"));
      assertThat(tables.difference()).isEmpty();
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void aDocumentThatIsJoinedToOneOfFewGroupsCostsTheMatchesOfThatGroup() {
    orders.createIndex(Indexes.ascending("k"));
    insert(0, 400, i -> "k: " + i / 2);
    MongoCollection<BsonDocument> reviews = origin.collection("reviews");
    reviews.createIndex(Indexes.ascending("k"));
    reviews.insertMany(
        IntStream.range(0, 20_000).mapToObj(i -> Bson.of("k", new BsonInt32(i % 200))).toList());
    try (ViewTables tables =
        follow(
            "{$group: {_id: '$k', n: {$sum: 1}}}, {$lookup: {from: 'reviews', localField: '_id', foreignField: 'k', as: 'r'}}, {$set: {r: {$size: '$r'}}}",
            new ViewRules.WithoutPauses())) {
      reviews.insertOne(Bson.of("k", Bson.ONE));
      assertThat(profiled(tables::catchUp, tables).stream().mapToLong(OrderTotals::examined).sum())
          .isBetween(100L, 1_000L);
    }
  }

  @Test
  void theViewItselfRunsInPlaceOfAJoinThatIsSlowerForGroups() {
    AtomicBoolean isSlow = new AtomicBoolean(true);
    ViewRules impatient =
        new ViewRules.WithoutPauses() {
          @Override
          public Duration limitOfGroupQuery(long wholeNanos) {
            return isSlow.get() ? Duration.ofMillis(1) : Duration.ofMinutes(1);
          }
        };
    insert(0, 2_000, i -> "v: 1");
    try (ViewTables tables =
        follow(
            "{$group: {_id: '$_id', v: {$sum: '$v'}}}, {$set: {k: {$add: ['$_id', 1]}}}, {$lookup: {from: 'orders', localField: 'k', foreignField: '_id', as: 'next'}}, {$group: {_id: null, v: {$sum: {$first: '$next.v'}}}}",
            impatient)) {
      costOfChange(7, tables);
      assertThat(tables.state().description()).contains("joins its groups more slowly");

      isSlow.set(false);
      orders.createIndex(Indexes.ascending("k"));
      costOfChange(7, tables);
      assertThat(tables.state().method()).isEqualTo("by differences");
    }
  }

  @Test
  void theCheckOfASweepLeavesTheLoadToTheNextChange() {
    insert(0, 100, i -> "v: 1");
    try (ViewTables tables = follow(TOTAL, new ViewRules.WithoutPauses())) {
      insert(100, 101, i -> "v: 5");
      tables.confirmAbsent("v", Bson.ONE);
      assertThat(costOfChange(0, tables)).isEqualTo(101 + 2);
      assertThat(costOfChange(0, tables)).isEqualTo(2);
    }
  }
}
