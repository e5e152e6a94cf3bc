package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Change;
import dev.millrace.model.RawValue;
import dev.millrace.table.MissingValues;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@OnBothServers
class MappingsTest extends SearchFixture {
  MappingsTest(Product product) {
    super(product);
  }

  @Test
  void keepsAFractionThatFollowsAWholeNumber() {
    insert("{_id: 1, price: 10}");
    insert("{_id: 2, price: 10.99}", "{_id: 3, price: [1, NumberDecimal('1234567.89')]}");

    assertThat(live.stats("orders", "price").path("sum").asDouble()).isEqualTo(1234589.88);
    assertThat(live.find("orders", "{range: {price: {gt: 10, lt: 11}}}")).containsExactly("2");
    assertThat(named()).isEmpty();
  }

  @Test
  void takesTypesFromTheSampleAndNotFromTheFirstDocument() {
    String usual =
        "{_id: 2, n: NumberLong(5), at: ISODate('2026-01-02T03:04:05Z'), by: ObjectId('0123456789abcdef01234567'), name: 'Green tea', code: '2026-01-02T03:04:05.000Z', on: true}";
    sample.add(RawValue.of(BsonDocument.parse(usual)));
    String odd = "{_id: 1, n: 'n/a', at: '', name: {first: 'A'}, on: 1, ok: 'found'}";

    insert(odd);
    insert(usual, "{_id: 3, n: NumberLong('9007199254740993')}");

    assertThat(
            Stream.of("n", "at", "by", "name", "code", "on")
                .map(it -> live.fields("orders").path(it).path("type").asString()))
        .containsExactly("long", "date", "keyword", "text", "date", "boolean");
    assertThat(live.find("orders", "{term: {n: '9007199254740992'}}")).isEmpty();
    assertThat(live.find("orders", "{term: {'name.keyword': 'Green tea'}}")).containsExactly("2");
    assertThat(live.find("orders", "{match: {ok: 'found'}}")).containsExactly("1");
    assertThat(live.find("orders", "{term: {'_millrace.lacks': 'n'}}")).containsExactly("1");
    assertThat(named())
        .isEqualTo(Map.of("n", 1L, "at", 1L, "name", 1L, "on", 1L))
        .isEqualTo(MissingValues.byField(sink.parts().missingValues().get(ORDERS)));
    assertThat(differing(odd, usual)).isEmpty();
    insert("{_id: 1, n: 1}");
    assertThat(named()).isEmpty();
    assertThat(sink.parts().missingValues()).isEmpty();
  }

  @Test
  void givesAMapOneFieldEvenIfItIsEmptyAtFirst() {
    insert("{_id: 0, votes: {}}");
    insert(
        IntStream.range(1, 1_500)
            .mapToObj(i -> "{_id: %d, votes: {'%024x': 'yes'}}".formatted(i, i))
            .toArray(String[]::new));

    assertThat(live.fields("orders").at("/votes/type").asString()).startsWith("flat");
    assertThat(live.find("orders", "{term: {'votes.%024x': 'yes'}}".formatted(7)))
        .containsExactly("7");
    assertThat(named()).isEmpty();
  }

  @Test
  void namesTheFieldsForWhichTheIndexHasNoRoom() {
    String wide =
        IntStream.range(0, 510)
            .mapToObj("field%d: 'x'"::formatted)
            .collect(Collectors.joining(", ", "{_id: 1, ", "}"));
    insert(wide);

    assertThat(named()).containsKey("field509").doesNotContainKey("field0");
    assertThat(differing(wide)).isEmpty();
  }

  @Test
  void makesThePartsOfAnIdSearchable() {
    insert("{_id: {day: ISODate('2026-01-02T00:00:00Z'), shop: 7}, total: 1}");

    assertThat(live.find("orders", "{term: {'_millrace.id.shop': 7}}")).hasSize(1);
  }

  @Test
  void leavesToATemplateOnlyTheFieldsThatItMatches() {
    live.call(
        "PUT ~orders",
        "{mappings: {dynamic_templates: [{words: {match_mapping_type: 'string', mapping: {type: 'keyword'}}}, {counts: {match: 'n_*', mapping: {type: 'integer'}}}]}}");
    insert(
        "{_id: 1, name: 'a', price: 10, n_sold: 1}",
        "{_id: 2, name: {a: 1}, n_sold: 1.5}",
        "{_id: 3, name: 'c'}");

    assertThat(
            Stream.of("name", "price", "n_sold")
                .map(it -> live.fields("orders").path(it).path("type").asString()))
        .containsExactly("keyword", "double", "integer");
    assertThat(named()).containsOnlyKeys("name", "n_sold");
    assertThat(sink.parts().deadLetters()).isZero();
  }

  /** Each edge value meets each type: Millrace's own, and those that a server guesses. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptsAnyValueInAnyField(boolean isMappedByServer) {
    BsonDocument first =
        BsonDocument.parse(
            "{d: 1.5, l: NumberLong('9007199254740993'), t: 'a', k: '0123456789abcdef01234567', at: '2026-01-02T03:04:05.000Z', b: true, o: {x: 1}, m: {'1': 'a'}}");
    if (isMappedByServer) {
      live.call("PUT ~orders/_doc/first", first.toJson());
    }
    List<BsonValue> values = new ArrayList<>(EdgeValues.values());
    Stream.of("水".repeat(11_000), "7", "1.5", "true", "2026-02-30", "2026", "2026-01-02 03:04")
        .map(BsonString::new)
        .forEach(values::add);
    List<String> names =
        List.of(
            "",
            " ",
            ".",
            "a.",
            ".a",
            "a..b",
            "d.x",
            "o.x",
            "new.x",
            "_version",
            "_source",
            "_routing",
            "_size",
            "_millrace",
            "_millrace.key",
            "properties",
            "type");
    names.forEach(it -> values.add(new BsonDocument(it, new BsonString("x"))));
    List<BsonDocument> documents = new ArrayList<>();
    names.forEach(it -> documents.add(new BsonDocument(it, first)));
    for (BsonValue value : values) {
      documents.add(new BsonDocument("new" + documents.size(), value));
      documents.add(new BsonDocument("un.mapped", value));
      documents.add(new BsonDocument("m", new BsonDocument("2", value)));
      first.keySet().forEach(it -> documents.add(new BsonDocument(it, value)));
      first.forEach((name, usual) ->
          documents.add(new BsonDocument(name, new BsonArray(List.of(usual, value)))));
    }
    IntStream.range(0, documents.size())
        .forEach(i -> documents.get(i).put("_id", new BsonInt32(i)));

    deliver(source.insert(ORDERS, first.clone().append("_id", new BsonString("first"))));
    deliver(documents.stream().map(it -> source.insert(ORDERS, it)).toArray(Change[]::new));

    assertThat(differing(documents))
        .map(it -> "%.200s".formatted(documents.get(Integer.parseInt(it))))
        .isEmpty();
  }

  @Test
  void hasTheCountSumAndRangeOfEachFieldOrNamesIt() {
    Random random = new Random(1);
    List<Supplier<BsonValue>> kinds =
        List.of(
            () -> new BsonInt32(random.nextInt(100)),
            () -> new BsonInt64(random.nextInt()),
            () -> new BsonDouble(random.nextInt(1_000_000_000) / 4.0),
            () ->
                new BsonDecimal128(
                    new Decimal128(BigDecimal.valueOf(random.nextInt(1_000) * 25L, 2))),
            () -> new BsonString("7"),
            () -> BsonNull.VALUE);
    Map<String, DoubleSummaryStatistics> expected = new TreeMap<>();
    for (int batch = 0; batch < 2; batch++) {
      List<Change> changes = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        BsonDocument document = new BsonDocument("_id", new BsonInt32(50 * batch + i));
        // Each field has one kind in the sample and the first batch, and another afterwards.
        for (int field = 0; field < 36; field++) {
          BsonValue value = kinds.get(batch == 0 ? field / 6 : field % 6).get();
          document.put("f" + field, value);
          if (value instanceof BsonNumber number) {
            expected
                .computeIfAbsent("f" + field, any -> new DoubleSummaryStatistics())
                .accept(number.doubleValue());
          }
        }
        sample.add(RawValue.of(document));
        changes.add(source.insert(ORDERS, document));
      }
      deliver(changes.toArray(Change[]::new));
    }

    // Eight fields mix text and numbers, and two get fractions after 64-bit integers.
    assertThat(named()).hasSize(10);
    expected.keySet().removeAll(named().keySet());
    expected.forEach((field, it) ->
        assertThat(
                Stream.of("count", "sum", "min", "max")
                    .map(live.stats("orders", field)::path)
                    .map(JsonNode::asDouble))
            .as(field)
            .containsExactly((double) it.getCount(), it.getSum(), it.getMin(), it.getMax()));
  }
}
