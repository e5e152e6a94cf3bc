package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Generation;
import dev.millrace.targets.Rebuild;
import dev.millrace.targets.Rebuild.State;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SnapshotMarkers;
import java.util.Optional;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@OnBothServers
@Repetition(except = "OPENSEARCH")
class RebuildTest extends SearchFixture {
  private static final String FIRST = "{_id: 1, name: 'Green tea', price: 1}";
  private static final String SECOND = "{_id: 2, name: 'Black tea', price: 2}";
  private static final String AS_KEYWORD = "{\"properties\": {\"name\": {\"type\": \"keyword\"}}}";

  private String next;

  RebuildTest(Product product) {
    super(product);
  }

  private void begin(String definition) {
    try (Rebuild rebuild = target.parts().rebuilds().orElseThrow().open("test", ORDERS)) {
      next = rebuild.begin(Optional.of(definition), false);
    }
  }

  private State state() {
    try (Rebuild rebuild = target.parts().rebuilds().orElseThrow().open("test", ORDERS)) {
      return rebuild.poll(next);
    }
  }

  @Test
  void keepsBothIndexesCurrentAcrossARestartAndThenMovesTheAliases() {
    live.call(
        "PUT ~orders",
        "{aliases: {'~cheap': {filter: {term: {price: 1}}}}, settings: {analysis: {analyzer: {mine: {tokenizer: 'standard'}}}}, mappings: {properties: {note: {type: 'text', analyzer: 'mine'}}}}");
    insert(FIRST, SECOND);
    begin(AS_KEYWORD);
    Generation generation = beginSnapshot();
    read(generation, FIRST, SECOND);
    start(Optional.empty());
    deliver(source.delete(ORDERS, new BsonInt32(2)));
    insert("{_id: 3, name: 'Mate'}");
    assertThat(live.find("orders", "{match: {name: 'mate tea'}}")).containsExactly("1", "3");

    Checkpoint stored = deliver(SnapshotMarkers.swept(ORDERS, generation));
    insert("{_id: 4}");

    assertThat(state()).isEqualTo(new State.Complete());
    assertThat(live.call("GET ~*").propertyNames()).containsExactly(next);
    assertThat(live.ids("orders")).containsExactly("1", "3", "4");
    assertThat(live.ids("cheap"))
        .containsExactly("1")
        .isEqualTo(live.find("orders", "{term: {name: 'Green tea'}}"));
    assertThat(live.fields("orders").at("/note/analyzer").asString()).isEqualTo("mine");
    assertThat(start(Optional.of(stored)).orElseThrow().copy().isAnyPending()).isFalse();
    deliver(source.drop(ORDERS));
    assertThat(live.fields("orders").at("/name/type").asString()).isEqualTo("keyword");
  }

  @Test
  void choosesTypesAgainAndCanBeRepeated() {
    insert("{_id: 1, price: 'one'}");
    insert(FIRST, SECOND);
    assertThat(named()).containsOnlyKeys("price");

    for (int i = 0; i < 2; i++) {
      begin("{}");
      snapshot(FIRST, SECOND);
      assertThat(live.call("GET ~*").propertyNames()).containsExactly(next);
      assertThat(live.stats("orders", "price").path("sum").asInt()).isEqualTo(3);
      assertThat(named()).isEmpty();
      assertThat(sink.parts().missingValues()).isEmpty();
    }
  }

  @Test
  void waitsForASnapshotThatBeginsAfterIt() {
    insert(FIRST, SECOND);
    Generation earlier = beginSnapshot();
    read(earlier, FIRST);
    begin(AS_KEYWORD);
    beginSnapshot();
    // The checkpoint with the second snapshot was not saved.
    start(Optional.empty());
    read(earlier, SECOND);
    deliver(SnapshotMarkers.swept(ORDERS, earlier));

    assertThat(state()).isInstanceOf(State.Filling.class);
  }

  @Test
  void takesAlongTheRowsOfAnArchive() {
    insert(FIRST, SECOND);
    begin(AS_KEYWORD);
    Generation generation = beginSnapshot();
    read(generation, FIRST);
    deliver(new Change.Swept(ORDERS, generation, true));

    assertThat(state()).isEqualTo(new State.Complete());
    assertThat(differing(FIRST, SECOND)).isEmpty();
  }

  @Test
  void keepsTheOldIndexIfTheNewOneRejectsADocument() {
    insert(FIRST);
    begin(
        Document.parse(
                "{properties: {name: {type: 'keyword', copy_to: 'name_ip'}, name_ip: {type: 'ip'}}}")
            .toJson());
    snapshot(FIRST, SECOND);

    assertThat(state())
        .isInstanceOf(State.Failed.class)
        .asString()
        .contains("rejects document", "field name_ip")
        .doesNotContain("tea");
    assertThat(live.call("GET ~*").propertyNames()).containsExactly(live.prefix + "orders");
    assertThat(live.find("orders", "{match: {name: 'tea'}}")).containsExactly("1", "2");
    assertThat(sink.parts().deadLetters()).isZero();
  }

  @Test
  void refusesAWrongDefinitionAndLeavesNoIndex() {
    insert(FIRST);

    assertThatThrownBy(() -> begin(AS_KEYWORD.replace("keyword", "kewyord")))
        .hasMessageContaining("kewyord");
    assertThatThrownBy(() -> begin("{\"mapings\": {}}")).hasMessageContaining("\"mappings\"");
    assertThatThrownBy(() -> begin("{\n,}")).hasMessageContaining("line 2");
    assertThatThrownBy(() -> begin("{\"mappings\": {\"_routing\": {\"required\": true}}}"))
        .hasMessageContaining("routing");
    assertThat(live.call("GET ~*")).hasSize(1);
  }

  @Test
  void keepsFieldsOfTheUserThatLookLikeItsOwn() {
    live.call(
        "PUT ~orders",
        "{mappings: {dynamic: false, properties: {on: {type: 'boolean'}, price: {type: 'double', ignore_malformed: true, coerce: false}}}}");
    insert(FIRST);
    begin(AS_KEYWORD);

    snapshot(FIRST);

    assertThat(live.fields("orders").propertyNames()).contains("name", "on", "price");
  }

  @ParameterizedTest
  @ValueSource(strings = {"integer", "ip"})
  void keepsTheOldIndexIfNoValueOfAFieldFits(String type) {
    insert(FIRST);
    begin(AS_KEYWORD.replace("keyword", type));

    snapshot(FIRST);

    assertThat(state()).isInstanceOf(State.Failed.class).asString().contains("field name");
  }

  @Test
  void keepsTheStateThatOnlyTheNewIndexAccepts() {
    live.call(
        "PUT ~orders",
        "{mappings: {properties: {name: {type: 'keyword', copy_to: 'ip'}, ip: {type: 'ip'}}}}");
    insert("{_id: 1, name: '127.0.0.1'}");
    begin(AS_KEYWORD);

    snapshot(FIRST);

    assertThat(differing(FIRST)).isEmpty();
  }

  @Test
  void changesOnlyTheFieldThatLacksValuesAndNamesEachChange() {
    String others = "brand: '0123456789abcdef01234567', 'a.b': 1, sizes: {'38': 'few'}}";
    live.call("PUT ~orders/_doc/1", "{price: 10, name: 'a', " + others);
    String[] documents = {
      "{_id: 1, price: 10.5, name: 'a', " + others, "{_id: 2, name: 'b'}", "{_id: 3, name: 7}"
    };
    insert(documents);

    assertThat(rebuild(false, documents)).containsExactly("field price from long to double");
    assertThat(
            live.find(
                "orders", "{query_string: {query: 'price:>10 AND a.b:1 AND brand.keyword:0123*'}}"))
        .containsExactly("1");
    assertThat(rebuild(true, documents))
        .map(it -> it.split(" ", -1)[1])
        .containsExactly("a.b", "brand", "name", "sizes");
  }

  @Test
  void takesAPathWithDotsAndANestedObjectFromTheFile() {
    String document = "{_id: 1, by: {name: 'A b'}, items: [{size: 1, n: 0}, {size: 2, n: 5}]}";
    insert(document);
    begin(
        Document.parse("{properties: {'by.name': {type: 'keyword'}, items: {type: 'nested'}}}")
            .toJson());

    snapshot(document);

    String inStock =
        "{nested: {path: 'items', query: {query_string: {query: 'items.size:%d AND items.n:>0'}}}}";
    assertThat(live.find("orders", "{term: {'by.name': 'A b'}}")).containsExactly("1");
    assertThat(live.find("orders", inStock.formatted(1))).isEmpty();
    assertThat(live.find("orders", inStock.formatted(2))).containsExactly("1");
  }
}
