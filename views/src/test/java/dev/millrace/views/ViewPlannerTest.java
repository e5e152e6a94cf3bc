package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Finding;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.source.Views;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.views.plan.Topology;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.ResolvedViews;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which way Millrace chooses for a view, and what it finds that they depend on. */
@NeedsServers
@GuardsData
class ViewPlannerTest {
  private static final String BUYER =
      "{$lookup: {from: 'customers', localField: 'customer', foreignField: '_id', as: 'buyer'}}";
  private static final String LINES =
      "{$lookup: {from: 'lines', localField: '_id', foreignField: 'order', as: 'lines'}}";

  private static Origin origin;

  @BeforeAll
  static void createCollections() {
    origin = new Origin(Lab.mongo(), Lab.freshName("planner"));
    Stream.of(
            "{create: 'orders'}",
            "{create: 'lines'}",
            "{create: 'capped', capped: true, size: 4096}",
            "{create: 'french', collation: {locale: 'fr'}}",
            "{create: 'series', timeseries: {timeField: 't'}}",
            "{createIndexes: 'profiles', indexes: [{key: {order: 1}, name: 'o', unique: true}]}",
            "{createIndexes: 'profiles', indexes: [{key: {name: 1}, name: 'n', collation: {locale: 'fr'}}]}",
            "{create: 'totals', viewOn: 'lines', pipeline: [{$group: {_id: '$order'}}]}",
            "{create: 'people', viewOn: 'customers', pipeline: [{$set: {phone: '$mobile'}}]}")
        .forEach(it -> origin.database().runCommand(BsonDocument.parse(it)));
  }

  @AfterAll
  static void dropCollections() {
    origin.close();
  }

  private static ResolvedViews resolve(String stages, boolean isSharded, Field... hidden) {
    List<BsonDocument> pipeline =
        BsonArray.parse("[" + stages.replace("BUYER", BUYER).replace("LINES", LINES) + "]").stream()
            .map(BsonValue::asDocument)
            .toList();
    return new ResolvedViews(
        Lab.mongo().client(),
        ViewTables.request(
            ViewTables.options(
                origin.database(), List.of("v"), new PrivateFields(List.of(hidden), "")),
            new Views(List.of("v"), Map.of("v", new Views.Definition("orders", pipeline))),
            isSharded ? Topology.SHARDED : Topology.REPLICA_SET));
  }

  private static String refusal(ResolvedViews views) {
    return views.refused().values().stream()
        .map(it -> it.code() + ": " + it.message())
        .findFirst()
        .orElse("accepted");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {$group: {_id: '$customer'}} | by differences, or by group
          {$limit: 5} | the stage $limit
          {$sort: {a: -1}}, {$limit: 5} | its $sort lacks _id
          {$unionWith: 'lines'} | the stage $unionWith
          {$replaceRoot: {newRoot: '$a'}} | by row, remembered
          {$project: {_id: 0, a: 1}} | by row, directly
          {$project: {'_id.a': 1}} | by row, remembered
          {$set: {_id: '$a'}} | by row, remembered
          {$project: {_id: 0}} | by row, directly
          {$unwind: '$tags'} | by row, remembered
          {$unset: '_id'} | by row, directly
          {$match: {$expr: {$lt: ['$due', '$$NOW']}}} | timed: it uses $$NOW
          {$set: {a: '$$USER_ROLES.role'}} | timed: it uses $$USER_ROLES
          {$lookup: {from: 'lines', localField: '_id', foreignField: 'order', pipeline: [{$project: {a: '$$NOW'}}], as: 'l'}} | timed: it uses $$NOW
          {$lookup: {from: 'lines', localField: '_id', foreignField: 'order', let: {n: '$$NOW'}, pipeline: [], as: 'l'}} | timed: it uses $$NOW
          {$set: {a: {b: {$rand: {}}}}} | timed: it uses $rand
          {$match: {$sampleRate: 0.5}} | timed: it uses $sampleRate
          {$set: {a: {$function: {body: '', args: [], lang: 'js'}}}} | timed: it uses $function
          {$match: 1} | $match is not valid
          {$unwind: '$items'} | by row, remembered
          LINES, {$unwind: '$lines'} | by row, remembered
          BUYER, {$set: {buyer: '$items'}}, {$unwind: '$buyer'} | by row, remembered
          {$set: {customer: {$toObjectId: '$c'}}}, BUYER | by row, directly
          {$lookup: {from: 'lines', pipeline: [], as: 'all'}} | does not compare two stored fields
          {$lookup: {from: 'lines', let: {i: '$_id'}, pipeline: [{$match: {$expr: {$or: [{$eq: ['$order', '$$i']}, true]}}}], as: 'l'}} | does not compare two stored fields
          {$lookup: {from: 'lines', let: {i: '$_id'}, pipeline: [{$limit: 3}, {$match: {$expr: {$eq: ['$order', '$$i']}}}], as: 'l'}} | the stage $limit
          {$lookup: {from: 'totals', localField: '_id', foreignField: '_id', as: 't'}} | the stage $group
          {$lookup: {from: 'people', localField: 'p', foreignField: 'phone', as: 't'}} | does not compare two stored fields
          {$lookup: {from: 'capped', localField: 'a', foreignField: '_id', as: 't'}} | capped is a capped
          {$lookup: {from: 'french', localField: 'a', foreignField: '_id', as: 't'}} | french has a collation
          {$lookup: {from: 'series', localField: 'a', foreignField: 't', as: 't'}} | timed: MongoDB reports no changes of series
          BUYER, {$lookup: {from: 'lines', localField: 'buyer.k', foreignField: 'k', as: 't'}} | by row, remembered
          BUYER, {$unwind: '$buyer'}, {$lookup: {from: 'lines', localField: 'buyer.k', foreignField: 'k', as: 't'}} | by row, directly
          {$lookup: {from: 'profiles', localField: '_id', foreignField: 'order', as: 'p'}}, {$unwind: '$p'} | by row, directly
          {$lookup: {from: 'lines', let: {ids: '$ids'}, pipeline: [{$match: {$expr: {$in: ['$_id', {$ifNull: ['$$ids', []]}]}}}], as: 'l'}} | by row, directly
          BUYER, {$lookup: {from: 'lines', localField: 'buyer.0.k', foreignField: '_id', as: 't'}} | by row, directly
          {$lookup: {from: 'lines', localField: '_id', foreignField: 'order', let: {CURRENT: '$$ROOT'}, pipeline: [], as: 'l'}} | does not compare two stored fields
          BUYER, {$project: {'buyer._id': 0, customer: 0}}, {$unwind: '$buyer'} | by row, directly
          BUYER, {$project: {'buyer.name': 1}}, {$unwind: '$buyer'} | by row, directly
          BUYER, {$set: {'buyer.rank': 1}}, {$unwind: '$buyer'} | by row, directly
          {$set: {'items.rank': 1}}, {$unwind: '$items'} | by row, remembered
          {$lookup: {from: 'lines', localField: '_id', foreignField: 'order', pipeline: [{$group: {_id: null, s: {$addToSet: '$a'}}}], as: 'l'}} | by row, directly
          {$sort: {a: 1}}, {$set: {a: {$literal: '$$NOW'}}} | by row, directly
          {$out: 'lines'} | $out is not valid
          {$merge: 'lines'} | $merge is not valid in a view. Remove that stage
          {$match: {note: '$$NOW'}} | by row, directly
          {$replaceWith: {a: '$a'}} | by row, directly
          BUYER, {$replaceWith: {$mergeObjects: [{$first: '$buyer'}, '$$ROOT']}} | by row, directly
          BUYER, {$set: {b: {$first: '$buyer'}}}, {$lookup: {from: 'lines', localField: 'b.k', foreignField: '_id', as: 't'}} | by row, directly
          {$lookup: {from: 'lines', let: {i: {$toString: '$_id'}}, pipeline: [{$match: {$expr: {$eq: ['$order', '$$i']}}}], as: 'l'}} | by row, directly
          {$unwind: '$items'}, BUYER, {$group: {_id: '$_id', all: {$push: '$buyer'}}} | by row, directly
          {$group: {_id: {$dateToString: {date: '$at', format: '%Y-%m'}}}}, {$sort: {_id: 1}} | by differences, or by group
          {$project: {day: {$dateTrunc: {date: '$at', unit: 'day'}}}}, {$group: {_id: '$day'}} | by differences, or by group
          {$group: {_id: {y: {$year: '$at'}, m: {$month: '$at'}}}}, {$project: {_id: 0, y: '$_id.y'}} | by differences, or by group
          {$unwind: '$items'}, {$group: {_id: '$items.sku'}}, BUYER | by differences, or by group
          {$group: {_id: {$month: '$at'}}} | by differences, or whole
          {$group: {_id: {$year: {date: '$at', timezone: '$zone'}}}} | by differences, or whole
          {$group: {_id: null}} | by differences, or whole
          BUYER, {$group: {_id: {c: '$customer', n: '$buyer.name'}}} | by differences, or whole
          {$group: {_id: '$a', b: {$last: '$b'}}}, {$group: {_id: '$b'}} | uses $last (write $max instead
          {$group: {_id: '$a', b: {$first: '$b'}}}, {$sort: {b: 1}}, {$limit: 3} | whole: its $group uses $first (write $max instead
          {$group: {_id: '$a', b: {$push: '$b'}}}, {$limit: 3} | uses $push (write $addToSet instead
          {$bucket: {groupBy: '$a', boundaries: [0, 1], output: {b: {$stdDevPop: '$b'}}}} | its $bucket uses $stdDevPop
          {$sort: {a: 1, _id: 1}}, {$limit: 5000} | no $limit of up to 1,000
          {$unwind: '$a'}, {$sort: {a: 1, _id: 1}}, {$limit: 5} | a $unwind before its $limit
          {$sort: {a: 1, _id: 1}}, {$match: {b: 1}}, {$limit: 5} | move the $sort after it
          {$lookup: {from: 'lines', pipeline: [], as: 'all'}}, {$sortByCount: '$a'}, {$limit: 3} | does not compare two stored fields
          {$group: {_id: null, a: {$first: '$a'}}} | whole: its $group
          {$group: {_id: '$a'}}, {$group: {_id: '$b'}} | by differences, or whole
          {$unwind: '$a'}, {$sortByCount: '$a'}, {$limit: 3}, BUYER | by differences, or whole
          LINES, {$count: 'n'} | by differences, or whole
          {$lookup: {from: 'totals', localField: '_id', foreignField: '_id', as: 't'}}, {$count: 'n'} | whole
          {$lookup: {from: 'french', localField: 'a', foreignField: '_id', as: 't'}}, {$count: 'n'} | has a collation
          {$sort: {a: -1, _id: 1}}, {$unset: '_id'}, {$skip: 5}, {$limit: 5} | by differences, or whole
          {$sort: {a: -1}}, {$limit: 5} | whole
          {$sort: {a: -1, _id: 1}}, {$match: {b: 1}}, {$limit: 5} | whole
          {$unwind: '$a'}, {$sort: {b: -1, _id: 1}}, {$limit: 5} | whole
          {$sample: {size: 1}} | timed: it uses $sample
          """)
  void choosesTheCheapestWayThatIsRight(String stages, String expected) {
    assertThat(way(resolve(stages, false))).contains(expected);
  }

  private static String way(ResolvedViews views) {
    if (views.usable().isEmpty()) {
      return refusal(views);
    }
    return switch (only(views).way()) {
      case Way.ByRow any -> only(views).isRemembered() ? "by row, remembered" : "by row, directly";
      case Way.ByGroup any -> "by group";
      case Way.ByDifferences it -> "by differences, or " + it.otherwise().title();
      case Way.Whole it -> (it.isTimed() ? "timed: " : "whole: ") + it.reason();
    };
  }

  private static View only(ResolvedViews views) {
    return views.usable().values().iterator().next();
  }

  @Test
  void onShardsOnlyAJoinByIdDoesWithoutPreImages() {
    assertThat(way(resolve("BUYER", true))).isEqualTo("by row, directly");
    assertThat(way(resolve("LINES", true))).isEqualTo("by row, remembered");
    assertThat(new ViewCheck(Lab.mongo().client(), resolve("LINES", true)).run())
        .anyMatch(it -> it.message().contains("collMod: \"lines\""));
  }

  @ParameterizedTest
  @CsvSource({"v, true", "orders, true", "customers, false"})
  void dependsOnThePrivateFieldsOfItselfAndOfWhatItReads(String collection, boolean depends) {
    ResolvedViews views =
        resolve(
            "{$group: {_id: '$email'}}, {$unset: '_id'}",
            false,
            new Field(collection, "email", Treatment.MASK));
    assertThat(views.privateFingerprints().sumFor(only(views).name()) != 0).isEqualTo(depends);
  }

  @Test
  void onShardsATotalIsReadWhole() {
    assertThat(way(resolve("{$count: 'n'}", true))).startsWith("whole");
    assertThat(way(resolve("{$group: {_id: '$a', n: {$sum: 1}}}", true))).isEqualTo("by group");
  }

  @Test
  void noIdHasAPrivateValue() {
    Field stored = new Field("orders", "email", Treatment.MASK);
    Field inRow = new Field("v", "to", Treatment.MASK);
    String moved = "{$project: {_id: 0, to: '$_id'}}";
    String group = "{$group: {_id: '$email'}}";

    assertThat(refusal(resolve(group, false, stored))).contains("_id of a row cannot be private");
    assertThat(refusal(resolve("{$sortByCount: '$email'}", false, stored))).contains("PRIVATE");
    assertThat(only(resolve(group + ", " + moved, false)).ids()).isEqualTo(View.Ids.OF_PART);
    assertThat(
            List.of(
                resolve(group + ", {$unset: '_id'}", false, stored),
                resolve(group + ", " + moved, false, inRow),
                resolve(moved, false, inRow)))
        .allMatch(it -> only(it).ids() == View.Ids.OWN_OR_HASH);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {$lookup: {from: 'lines', let: {i: '$_id'}, pipeline: [{$match: {$expr: {$in: ['$_id', '$$i']}}}], as: 'l'}} | no index serves $in
          {$lookup: {from: 'lines', let: {i: '$_id'}, pipeline: [{$match: {$expr: {$eq: [{$toString: '$_id'}, '$$i']}}}], as: 'l'}} | a computed value
          {$lookup: {from: 'profiles', localField: '_id', foreignField: 'name', as: 'l'}} | has a collation
          {$group: {_id: {$year: '$at'}, a: {$push: '$a'}}} | for each changed group, because at has no index
          """)
  void checkNamesAQueryThatNoIndexServes(String stages, String advice) {
    assertThat(new ViewCheck(Lab.mongo().client(), resolve(stages, false)).run())
        .anyMatch(it -> it.code().equals("MR-VIEW-INDEX") && it.message().contains(advice));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          BUYER | accepted if | buyer.email
          BUYER, {$project: {to: '$buyer.email'}} | accepted if | to
          BUYER, {$project: {to: {$toUpper: {$first: '$buyer.email'}}}} | accepted if | to
          BUYER, {$project: {all: {$objectToArray: '$$ROOT'}}} | accepted if | all
          BUYER, {$set: {copy: '$buyer'}}, {$unset: 'buyer'} | accepted if | copy.email
          {$lookup: {from: 'people', localField: 'c', foreignField: '_id', as: 'p'}} | accepted if | p.*
          BUYER, {$project: {name: '$buyer.name'}} | accepted |
          BUYER, {$unset: 'buyer.email'} | accepted |
          BUYER, {$project: {n: {$size: '$buyer'}}} | accepted |
          BUYER, {$set: {buyer: {$first: '$buyer'}}}, {$project: {n: '$buyer.name'}} | accepted |
          BUYER, {$project: {n: {$map: {input: '$buyer', in: '$$this.name'}}}} | accepted |
          BUYER, {$group: {_id: '$buyer.city', e: {$addToSet: '$buyer.email'}}}, {$set: {e: {$size: '$e'}}} | accepted |
          BUYER, {$group: {_id: '$buyer.email', n: {$sum: 1}}}, {$unset: '_id'} | accepted |
          BUYER, {$project: {n: {$map: {input: '$buyer', as: 'b', in: {to: '$$b.email'}}}}} | accepted if | n.to
          BUYER, {$project: {r: {$range: [0, {$first: '$buyer.email'}]}}}, {$project: {n: {$size: '$r'}}} | accepted if | n
          BUYER, {$group: {_id: '$customer', all: {$push: '$$ROOT'}}} | accepted if | all.buyer.email
          BUYER, {$group: {_id: '$customer', last: {$max: '$buyer.email'}}} | accepted if | last
          BUYER, {$group: {_id: '$buyer.email'}}, {$project: {_id: 0, to: '$_id'}} | accepted if | to
          BUYER, {$replaceWith: {$first: '$buyer'}} | accepted if | email
          BUYER, {$facet: {some: [{$limit: 1}], n: [{$count: 'n'}]}} | accepted if | some.buyer.email
          BUYER, {$setWindowFields: {output: {e: {$min: '$buyer.email'}}}}, {$unset: 'buyer'} | accepted if | e
          BUYER, {$sort: {'buyer.email': 1}}, {$limit: 1}, {$project: {e: {$meta: 'sortKey'}}} | accepted if | e
          BUYER, {$project: {e: {$filter: {input: '$known', cond: {$in: ['$$this', '$buyer.email']}}}}} | accepted if | e
          BUYER, {$project: {e: {$map: {input: '$buyer', as: 'b', in: {$filter: {input: ['x', 'y'], cond: {$eq: ['$$this', '$$b.email']}}}}}}} | accepted if | e
          BUYER, {$project: {n: {$size: {$filter: {input: '$known', cond: {$in: ['$$this', '$buyer.email']}}}}}} | accepted |
          BUYER, {$project: {n: {$map: {input: {$filter: {input: '$buyer', cond: '$$this.email'}}, in: '$$this.name'}}}} | accepted |
          {$graphLookup: {from: 'customers', startWith: '$c', connectFromField: 'email', connectToField: 'invitedBy', as: 'up'}}, {$unset: 'up.email'} | accepted if | up.invitedBy
          BUYER, {$lookup: {from: 'lines', let: {e: '$buyer.email'}, pipeline: [{$match: {$expr: {$or: [{$in: ['$to', '$$e']}, '$public']}}}], as: 'l'}}, {$unset: 'buyer'} | accepted if | l.to
          {$unionWith: 'people'} | accepted if | email
          {$graphLookup: {from: 'customers', startWith: '$c', connectFromField: 'boss', connectToField: '_id', as: 'up'}} | accepted if | up.email
          BUYER, {$match: {'buyer.email': {$exists: true}}}, {$project: {a: 1}} | accepted |
          """)
  void aPrivateValueMustBePrivateInTheRowToo(String stages, String outcome, String inRow) {
    Field stored = new Field("customers", "email", Treatment.MASK);
    if (outcome.equals("accepted")) {
      assertThat(refusal(resolve(stages, false, stored))).isEqualTo("accepted");
      return;
    }
    assertThat(refusal(resolve(stages, false, stored)))
        .contains("MR-VIEW-PRIVATE", "email of customers");
    assertThat(refusal(resolve(stages, false, stored, new Field("v", inRow, Treatment.MASK))))
        .isEqualTo("accepted");
  }

  @Test
  void aPrivateValueDoesNotPassAsAKeyOrAVariable() {
    Field stored = new Field("orders", "customer", Treatment.EXCLUDE);
    String variable =
        "{$lookup: {from: 'lines', localField: '_id', foreignField: 'order', let: {c: '$customer'}, pipeline: [{$set: {c: '$$c'}}], as: 'l'}}";

    assertThat(refusal(resolve("BUYER, {$unset: 'customer'}", false, stored))).contains("PRIVATE");
    assertThat(refusal(resolve(variable + ", {$unset: 'customer'}", false, stored)))
        .contains("PRIVATE");
    assertThat(refusal(resolve("BUYER, {$project: {n: '$buyer.name'}}", false, stored)))
        .isEqualTo("accepted");
  }

  @Test
  void theKeyOfARowDoesNotRevealThePrivateKeyThatItJoins() {
    Field stored = new Field("customers", "email", Treatment.HASH);
    String stages =
        "{$lookup: {from: 'customers', localField: 'to', foreignField: 'email', as: 'b'}}, {$project: {to: 1, name: '$b.name'}}";

    assertThat(refusal(resolve(stages, false, stored))).contains("email of customers");
    assertThat(refusal(resolve(stages, false, stored, new Field("v", "to", Treatment.HASH))))
        .isEqualTo("accepted");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          email | BUYER, {$unwind: '$buyer'}, {$project: {to: '$buyer.email'}} | to.* | PRIVATE
          email | BUYER, {$unwind: '$buyer'} | buyer.email.* | PRIVATE
          email | BUYER, {$unwind: '$buyer'} | buyer.* | accepted
          phones.* | BUYER, {$unwind: '$buyer'} | buyer.phones.* | accepted
          phones.* | BUYER, {$project: {p: '$buyer.phones.home'}} | p.* | PRIVATE
          phones.* | {$lookup: {from: 'customers', localField: 'c', foreignField: '_id', pipeline: [{$unwind: '$phones'}], as: 'b'}} | b.phones.* | PRIVATE
          """)
  void aWildcardHidesNoValueThatHasNoFields(
      String stored, String stages, String inRow, String outcome) {
    Field ofCollection = new Field("customers", stored, Treatment.MASK);
    Field ofView = new Field("v", inRow, Treatment.MASK);

    assertThat(refusal(resolve(stages, false, ofCollection, ofView))).contains(outcome);
  }

  @Test
  void checkPromisesNoReadAfterAChangeOfATimeSeries() {
    assertThat(new ViewCheck(Lab.mongo().client(), resolve("{$unionWith: 'series'}", false)).run())
        .anyMatch(it -> it.message().contains("every 60 s and after changes of orders, for"));
  }

  @Test
  void checkAdvisesAnIndexOnceForSeveralJoins() {
    String joins =
        "BUYER, {$lookup: {from: 'accounts', localField: 'customer', foreignField: '_id', as: 'account'}}";

    assertThat(new ViewCheck(Lab.mongo().client(), resolve(joins, false)).run())
        .filteredOn(it -> it.code().equals("MR-VIEW-INDEX"))
        .hasSize(1);
  }

  @Test
  void checkShowsTheJoinsAndTheMissingIndexes() {
    assertThat(new ViewCheck(Lab.mongo().client(), resolve("BUYER, LINES", false)).run())
        .extracting(Finding::message)
        .satisfiesExactly(
            it ->
                assertThat(it)
                    .endsWith(
                        "depends on orders, customers (_id = orders.customer), lines (order = orders._id)"),
            it ->
                assertThat(it)
                    .endsWith("db.getCollection(\"orders\").createIndex({\"customer\": 1})"),
            it ->
                assertThat(it).endsWith("db.getCollection(\"lines\").createIndex({\"order\": 1})"));
  }
}
