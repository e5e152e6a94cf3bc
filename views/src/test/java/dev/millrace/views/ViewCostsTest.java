package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Views;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.query.ViewRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many documents MongoDB reads for a change, according to its profiler. */
@NeedsServers
@SystemTest
class ViewCostsTest {
  private static final String PAID = "{$match: {status: 'paid'}}, ";
  private static final String SUM = "{$group: {_id: '$k', n: {$sum: '$n'}}}";

  private final Origin origin = new Origin(Lab.mongo(), Lab.freshName("costs"));

  @AfterEach
  void dropDatabase() {
    origin.close();
  }

  private void run(String command) {
    origin.database().runCommand(BsonDocument.parse(command));
  }

  private void set(String collection, int id, String fields) {
    run(
        "{update: '%s', updates: [{q: {_id: %d}, u: {$set: {%s}}, upsert: true}]}"
            .formatted(collection, id, fields));
  }

  /** Each of 50 keys has ten paid orders. */
  private ViewTables follow(String stages) {
    origin
        .collection("orders")
        .insertMany(
            IntStream.range(0, 500)
                .mapToObj(id ->
                    BsonDocument.parse(
                        "{_id: %d, k: %d, n: %1$d, status: 'paid'}".formatted(id, id % 50)))
                .toList());
    run("{createIndexes: 'orders', indexes: [{key: {k: 1, n: -1}, name: 'i'}]}");
    run("{create: 'names'}");
    run("{create: 'v', viewOn: 'orders', pipeline: [%s]}".formatted(stages));
    return ViewTables.withoutDifferences(
        origin.database(), List.of("v"), new ViewRules.WithoutPauses());
  }

  /** Catches up, checks the rows, and returns how many documents their queries have read. */
  private int examined(ViewTables tables) {
    run("{profile: 2}");
    tables.catchUp();
    run("{profile: 0}");
    MongoCollection<BsonDocument> profile =
        origin.database().getCollection("system.profile", BsonDocument.class);
    List<BsonDocument> queries =
        profile
            .find(
                BsonDocument.parse(
                    "{op: 'command', 'command.aggregate': 'orders', docsExamined: {$gt: 0}}"))
            .into(new ArrayList<>());
    profile.drop();
    assertThat(tables.difference()).isEmpty();
    return queries.stream().mapToInt(it -> it.getNumber("docsExamined").intValue()).sum();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{$unset: 'k'}", SUM, "{$count: 'n'}", "{$sort: {n: -1}}, {$limit: 3}"})
  void anExcludedDocumentCostsNoRow(String stages) {
    try (ViewTables tables = follow(PAID + stages)) {
      for (String fields : List.of("status: 'new', k: 1", "n: 900", "status: 'packed'")) {
        set("orders", 900, fields);
        assertThat(examined(tables)).isZero();
      }
      run("{delete: 'orders', deletes: [{q: {_id: 900}, limit: 1}]}");
      assertThat(examined(tables)).isZero();
      assertThat(tables.delivered).isZero();

      set("orders", 499, "status: 'returned'");
      assertThat(examined(tables)).isPositive();
    }
  }

  @Test
  void aDocumentThatMatchedOnlyBetweenTwoEventsLeavesTheTable() {
    try (ViewTables tables = follow(PAID + "{$unset: 'k'}")) {
      set("orders", 900, "status: 'new'");
      set("orders", 900, "status: 'paid'");
      tables.snapshotAll();
      set("orders", 900, "status: 'returned'");

      assertThat(tables.difference()).isEmpty();
    }
  }

  @Test
  void theLatestOfAGroupCostsOneDocument() {
    try (ViewTables tables =
        follow("{$sort: {k: 1, n: -1}}, {$group: {_id: '$k', s: {$first: '$status'}}}")) {
      set("orders", 900, "k: 1, n: 900, status: 'new'");
      set("orders", 901, "k: 2, n: 901, status: 'new'");

      assertThat(examined(tables)).isBetween(1, 4);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{k: '$k', c: '$c'}", "{k: '$k'}", "{of: {k: '$k', c: '$c'}}"})
  void aNullOrMissingKeyCostsItsGroup(String key) {
    try (ViewTables tables =
        follow(PAID + "{$group: {_id: %s, n: {$push: '$n'}}}".formatted(key))) {
      int id = 900;
      for (String fields : List.of("k: 1, c: null", "k: 1", "k: null", "c: 1", "c: null")) {
        set("orders", id++, "status: 'paid', n: 1, " + fields);
        assertThat(examined(tables)).isBetween(1, 50);
      }
    }
  }

  @Test
  void aMissingKeyIsAsInTheViewIfAnIndexCoversIt() {
    try (ViewTables tables =
        follow(
            "{$match: {k: {$gte: 0}}}, {$group: {_id: {k: '$k', n: '$n'}, all: {$push: '$k'}}}")) {
      set("orders", 900, "k: 1, n: null");
      set("orders", 901, "k: 1");

      assertThat(tables.difference()).isEmpty();
    }
  }

  @Test
  void aDocumentThatIsJoinedToAGroupCostsThatGroup() {
    try (ViewTables tables =
        follow(
            SUM
                + ", {$lookup: {from: 'names', localField: '_id', foreignField: 'k', as: 'name'}}")) {
      for (String fields : List.of("k: 1", "name: 'Ada'", "k: 2")) {
        set("names", 1, fields);
        assertThat(examined(tables)).isBetween(1, 50);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"status, 0", "other, 1"})
  void anIndexMayBeginWithAFilteredField(String first, int warnings) {
    run("{createIndexes: 'orders', indexes: [{key: {%s: 1, k: 1}, name: 'i'}]}".formatted(first));
    run(
        "{create: 'v', viewOn: 'orders', pipeline: [%s{$group: {_id: '$k', n: {$push: '$n'}}}]}"
            .formatted(PAID));
    MongoSourceOptions options =
        ViewTables.options(origin.database(), List.of("v"), PrivateFields.NONE);

    assertThat(new ViewOpener(options, Views.NONE, false).check(Set.of()).findings())
        .filteredOn(it -> it.code().equals("MR-VIEW-INDEX"))
        .hasSize(warnings);
  }
}
