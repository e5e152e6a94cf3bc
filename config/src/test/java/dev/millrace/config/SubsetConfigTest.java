package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Filter and projection as they stand in the file. */
class SubsetConfigTest extends ConfigFixture {
  private ConfigResult read(String source) throws IOException {
    return readSource(source, Map.of("WANTED", "active"));
  }

  private Subset subset(String source) throws IOException {
    return valid(read(source)).pipelines().getFirst().source().subset();
  }

  @Test
  void selectsEverythingByDefault() throws IOException {
    assertThat(subset("database: shop")).isEqualTo(Subset.ALL);
    assertThat(subset("filter: {}\nprojection: {}")).isEqualTo(Subset.ALL);
    assertThat(Subset.ALL.fingerprint()).isEmpty();
  }

  @Test
  void acceptsAMappingOrJsonText() throws IOException {
    Subset mapping =
        subset(
            """
            filter:
              $expr: {$and: [{$eq: [$status, active]}, {$gt: [$at, {$date: "2026-01-01T00:00:00Z"}]}]}
            projection: {status: 1, total.net: true, _id: 1}
            """);
    Subset json =
        subset(
            """
            filter: '{$expr: {$and: [{$eq: ["$status", "${WANTED}"]}, {$gt: ["$at", {$date: "2026-01-01T00:00:00Z"}]}]}}'
            projection: '{status: 1, "total.net": true}'
            """);
    assertThat(json).isEqualTo(mapping);
    assertThat(mapping.filter())
        .isEqualTo(
            BsonDocument.parse(
                "{$expr: {$and: [{$eq: ['$status', 'active']}, {$gt: ['$at', {$date: '2026-01-01T00:00:00Z'}]}]}}"));
    assertThat(mapping.isExcluding()).isFalse();
    assertThat(subset("projection: {secret: 0}").isExcluding()).isTrue();
    assertThat(subset("projection: {_id: 1}").isProjecting()).isTrue();
    assertThat(mapping.fingerprint())
        .isEqualTo(json.fingerprint())
        .isNotEqualTo(subset("projection: {status: 1}").fingerprint());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "filter: {$text: {$search: a}} | filter | $text",
        "filter: {$or: [{at: {$near: [1, 2]}}]} | filter | $near",
        "filter: {a: {$in: 1}} | filter | an invalid $in",
        "filter: {a: {$type: text}} | filter | unknown type",
        "filter: {a.0.1: 1} | filter | a.0.1",
        "filter: {status:paid} | filter | colon",
        "filter: {status: '${WANTED}'} | filter | only text",
        "filter: {at: {$gt: ISODate('2026-01-01')}} | filter | only text",
        "filter: {file: query.json} | filter | the query itself",
        "per_collection: {a: {filter: {$where: x}}} | per_collection.a.filter | $where",
        "per_collection: {a: {status: paid}} | per_collection.a.status | unknown key",
        "per_collection: {a*: {filter: {}}, '*b': {filter: {}}} | per_collection.*b | same collection as a*",
        "per_collection: {a: {filter: {}}, shop.a: {filter: {}}} | per_collection.shop.a | same collection as a",
        "filter: '{' | filter | \"{\"",
        "filter: '{a: {$gt: 1}}, tenant: 2}' | filter | tenant",
        "filter: '{a: 1} {tenant: 2}' | filter | tenant",
        "projection: '{pin: 0}, {card: 0}' | projection | card",
        "filter: [1] | filter | a list",
        "filter: {$expr: {$eq: [$$ROOT.a, 1]}} | filter | $$ROOT",
        "filter: {$expr: {$lt: [$at, $$NOW]}} | filter | $$NOW",
        "filter: {$expr: {$lt: [{$rand: {}}, 0.5]}} | filter | $rand",
        "filter: {$expr: {$date: nonsense}} | filter | not valid Extended JSON",
        "projection: {a: 1, b: 0} | projection | ",
        "projection: {a: {$slice: 1}} | projection | ",
        "projection: {a.$: 1} | projection | ",
        "projection: {a..b: 1} | projection | ",
        "projection: {_id: 0, a: 1} | projection | _id: 0",
        "projection: {_id.tenant: 0} | projection | _id.tenant",
        "projection: {_id.tenant: 1, a: 1} | projection | _id.tenant",
        "projection: {a: 2} | projection | ",
      })
  void reportsInvalidFiltersAndProjections(String source, String key, String found)
      throws IOException {
    List<ConfigProblem> faults = faults(read(source));
    assertThat(faults).hasSize(1);
    assertThat(faults.getFirst().key()).isEqualTo("pipelines[0].source." + key);
    assertThat(faults.toString()).contains(found == null ? "" : found);
  }

  @Test
  void filterNeedsTheOperationDelete() throws IOException {
    assertThat(faults(read("operations: [insert]\nfilter: {$expr: true}")))
        .extracting(ConfigProblem::key)
        .containsExactly("pipelines[0].source.operations");
  }

  @Test
  void projectionNeedsFullDocuments() throws IOException {
    List<ConfigProblem> faults = faults(read("full_document: delta\nprojection: {a: 1}"));
    assertThat(faults)
        .extracting(ConfigProblem::key)
        .containsExactly("pipelines[0].source.full_document");
  }

  @Test
  void aCollectionGetsEachSettingFromTheNarrowestNameThatHasIt() throws IOException {
    Subset all =
        subset(
            """
            filter: {tenant: 1}
            per_collection:
              orders*: {projection: {card: 0}}
              shop.orders: {filter: {status: paid}}
              countries: {filter: {}}
            """);
    assertThat(List.of("orders", "orders_old", "countries", "users"))
        .map(name -> all.of(new Namespace("shop", name)))
        .containsExactly(
            subset("filter: {status: paid}\nprojection: {card: 0}"),
            subset("filter: {tenant: 1}\nprojection: {card: 0}"),
            Subset.ALL,
            subset("filter: {tenant: 1}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{a: {$regex: ^a, $options: i}} | {a: /^a/i}",
        "{a: {$elemMatch: {$regex: ^a, $options: i}}} | {a: {$elemMatch: {$regex: /^a/i}}}",
        "{a: {$regex: ^a, $options: i, $ne: ab}} | {a: {$ne: 'ab', $regex: '^a', $options: 'i'}}",
        "{a: {$type: string}, b: null, c: 1.5, d: '1', e: true} | {a: {$type: 'string'}, b: null, c: 1.5, d: '1', e: true}",
        "{a: {$gte: {$date: 2026-01-01T00:00:00Z}}} | {a: {$gte: ISODate('2026-01-01T00:00:00Z')}}"
      })
  void readsQueriesWithTheirTypes(String yaml, String json) throws IOException {
    assertThat(subset("filter: " + yaml).filter()).isEqualTo(BsonDocument.parse(json));
  }
}
