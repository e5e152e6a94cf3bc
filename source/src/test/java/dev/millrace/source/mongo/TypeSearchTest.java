package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.table.ColumnType;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The types that MongoDB confirms before a column follows its field. */
@NeedsServers
@GuardsData
class TypeSearchTest {
  private static final String UUID = "{$uuid: '00112233-4455-6677-8899-aabbccddeeff'}";

  private final MongoDatabase shop = Lab.mongo().client().getDatabase(Lab.freshName("types"));
  private Subset subset = Subset.ALL;
  private PrivateFields privateFields = PrivateFields.NONE;

  @AfterEach
  void drop() {
    shop.drop();
  }

  private void insert(String... documents) {
    shop.getCollection("orders", BsonDocument.class)
        .insertMany(Stream.of(documents).map(BsonDocument::parse).toList());
  }

  private SchemaTypes open() {
    return new SchemaTypes(
        new MongoSourceOptions(
            Lab.mongo().uri(),
            new Scope(shop.getName(), List.of(), Set.of()),
            subset,
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0,
            privateFields));
  }

  private Optional<Set<ColumnType>> search(String array, String field) {
    try (SchemaTypes types = open()) {
      return types.typesOf(new Namespace(shop.getName(), "orders"), array, field).join();
    }
  }

  private Set<ColumnType> typesOf(String field) {
    return search("", field).orElseThrow();
  }

  private static String binary(int bytes, int subtype) {
    return "{$binary: {base64: '%s', subType: '%02x'}}"
        .formatted(Base64.getEncoder().encodeToString(new byte[bytes]), subtype);
  }

  @Test
  void givesEachBsonTypeTheTypeOfItsColumn() {
    Map<ColumnType, List<String>> values =
        Map.of(
            ColumnType.NUMBER,
            List.of("1", "{$numberLong: '2'}", "1.5", "NaN", "{$numberDecimal: '2.50'}"),
            ColumnType.TEXT,
            List.of("'7'", "{$symbol: 'a'}", "{$code: 'f()'}"),
            ColumnType.OBJECT_ID,
            List.of("{$oid: '0123456789abcdef01234567'}"),
            ColumnType.BOOLEAN,
            List.of("false"),
            ColumnType.TIMESTAMP,
            List.of("{$date: '2026-05-01T00:00:00Z'}"),
            ColumnType.UUID,
            List.of(UUID, binary(16, 4), "{$uuid: 'ffffffff-ffff-ffff-ffff-ffffffffffff'}"),
            ColumnType.BINARY,
            List.of(binary(16, 0), binary(16, 3), binary(0, 0), binary(4, 0x80)),
            ColumnType.JSON,
            List.of(
                "{a: 1}",
                "[1, 2]",
                "[]",
                "{$timestamp: {t: 1, i: 2}}",
                "{$regularExpression: {pattern: 'a', options: ''}}",
                "{$code: 'f()', $scope: {a: 1}}",
                "{$minKey: 1}",
                "{$maxKey: 1}"));

    values.forEach((type, examples) -> {
      for (String value : examples) {
        shop.getCollection("orders").deleteMany(new BsonDocument());
        insert("{v: %s}".formatted(value));
        assertThat(typesOf("v")).as(value).containsExactly(type);
      }
    });
  }

  @Test
  void findsASingleStrayAndIgnoresNulls() {
    insert("{v: 1}", "{v: null}", "{v: {$undefined: true}}", "{}", "{v: 2, w: null}", "{v: 'x'}");

    assertThat(typesOf("v")).containsExactlyInAnyOrder(ColumnType.NUMBER, ColumnType.TEXT);
    assertThat(typesOf("w")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"4, 0", "16, 0", "16, 3", "16, 5", "20, 0"})
  void findsOtherBinaryDataAmongUuids(int bytes, int subtype) {
    insert("{v: %s}".formatted(UUID), "{v: %s}".formatted(binary(bytes, subtype)));

    assertThat(typesOf("v")).containsExactlyInAnyOrder(ColumnType.UUID, ColumnType.BINARY);
  }

  @Test
  void findsAUuidBetweenShorterAndLongerBinaryData() {
    insert(
        "{v: %s}".formatted(binary(4, 0)),
        "{v: %s}".formatted(UUID),
        "{v: %s}".formatted(binary(20, 0)));

    assertThat(typesOf("v")).containsExactlyInAnyOrder(ColumnType.UUID, ColumnType.BINARY);
  }

  @ParameterizedTest
  @CsvSource({"'', v", "items, v", "items, value"})
  void readsTheCollectionAgainOnlyIfAMixedFieldMayHaveLostAType(String array, String field) {
    String document = "{_id: %s, v: %2$s, items: [{_id: 'item', v: %2$s}, %2$s]}";
    insert(
        document.formatted(1, "1"),
        document.formatted(2, "'x'"),
        document.formatted(3, "'y'"),
        document.formatted(4, "2"));
    Namespace orders = new Namespace(shop.getName(), "orders");
    try (SchemaTypes types = open()) {
      var _ = types.typesOf(orders, array, field).join();
      shop.runCommand(BsonDocument.parse("{profile: 2}"));

      assertThat(types.typesOf(orders, array, field).join())
          .contains(Set.of(ColumnType.NUMBER, ColumnType.TEXT));
      shop.runCommand(BsonDocument.parse("{profile: 0}"));
      assertThat(shop.getCollection("system.profile").distinct("planSummary", String.class))
          .isNotEmpty()
          .doesNotContain("COLLSCAN");

      shop.getCollection("orders").deleteOne(BsonDocument.parse("{_id: 3}"));
      assertThat(types.typesOf(orders, array, field).join())
          .contains(Set.of(ColumnType.NUMBER, ColumnType.TEXT));

      shop.getCollection("orders").deleteOne(BsonDocument.parse("{_id: 2}"));
      assertThat(types.typesOf(orders, array, field).join()).contains(Set.of(ColumnType.NUMBER));

      insert(document.formatted(0, "true"));
      assertThat(types.typesOf(orders, array, field).join())
          .contains(Set.of(ColumnType.NUMBER, ColumnType.BOOLEAN));
    }
  }

  @Test
  void ignoresDocumentsThatTheFilterExcludes() {
    insert("{live: true, v: 1}", "{live: false, v: 'x'}");
    subset = new Subset(BsonDocument.parse("{live: true}"), new BsonDocument());

    assertThat(typesOf("v")).containsExactly(ColumnType.NUMBER);
  }

  @Test
  void findsNothingIfMongoDbRefusesTheQuery() {
    insert("{v: 1}");
    subset =
        new Subset(
            BsonDocument.parse("{$expr: {$divide: [1, {$subtract: ['$v', 1]}]}}"),
            new BsonDocument());

    assertThat(search("", "v")).isEmpty();
  }

  @Test
  void tellsANameWithADotOrADollarFromAPath() {
    insert("{'a.b': 1, a: {b: 'x', '$c': true}, '$d': [1]}");

    assertThat(typesOf("a\\.b")).containsExactly(ColumnType.NUMBER);
    assertThat(typesOf("a.b")).containsExactly(ColumnType.TEXT);
    assertThat(typesOf("a.$c")).containsExactly(ColumnType.BOOLEAN);
    assertThat(typesOf("$d")).containsExactly(ColumnType.JSON);
  }

  @Test
  void followsAPathOnlyThroughObjects() {
    insert("{a: {b: 1}}", "{a: [{b: 'x'}]}", "{a: 'b'}", "{a: null}");

    assertThat(typesOf("a.b")).containsExactly(ColumnType.NUMBER);
  }

  @Test
  void readsTheElementsOfAChildTable() {
    insert(
        "{size: 'x', cart: {items: [{size: 1}, {size: true}, {}]}}",
        "{cart: {items: ['plain', null]}}",
        "{cart: {items: []}}");

    assertThat(search("cart.items", "size"))
        .contains(Set.of(ColumnType.NUMBER, ColumnType.BOOLEAN));
    assertThat(search("cart.items", "value")).contains(Set.of(ColumnType.TEXT));
  }

  @Test
  void doesNotSearchAPrivateFieldBecauseItsColumnHasOtherValues() {
    insert("{card: 4000, items: [{pin: 1}], total: 5}");
    privateFields =
        new PrivateFields(
            Stream.of("card", "items.pin")
                .map(it -> new PrivateFields.Field("orders", it, PrivateFields.Treatment.MASK))
                .toList(),
            "k".repeat(20));

    assertThat(search("", "card")).isEmpty();
    assertThat(search("items", "pin")).isEmpty();
    assertThat(typesOf("total")).containsExactly(ColumnType.NUMBER);
  }
}
