package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableView;
import dev.millrace.targets.opensearch.index.DocumentIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@OnBothServers
class UserIndexesTest extends SearchFixture {
  private static final Namespace OUT = new Namespace("shop", "tmp.agg_out.1");

  UserIndexesTest(Product product) {
    super(product);
  }

  @Test
  void keepsTheUsersIndexThroughARefillASnapshotAndADrop() {
    live.call(
        "PUT ~orders_v1",
        "{aliases: {'~orders': {}}, settings: {analysis: {analyzer: {mine: {tokenizer: 'standard'}}}}, mappings: {dynamic: 'strict', properties: {name: {type: 'text', analyzer: 'mine'}, at: {type: 'geo_point'}}}}");
    insert("{_id: 1, name: 'Old'}");
    JsonNode fields = live.fields("orders");

    deliver(
        source.insert(OUT, BsonDocument.parse("{_id: 2, name: 'Upper', at: [13.4, 52.5]}")),
        source.rename(OUT, ORDERS));
    assertThat(live.ids("orders"))
        .containsExactly("2")
        .isEqualTo(live.find("orders", "{term: {name: 'Upper'}}"));
    snapshot("{_id: 3, name: 'c'}");
    assertThat(live.ids("orders")).containsExactly("3");
    deliver(source.drop(ORDERS));

    assertThat(live.ids("orders")).isEmpty();
    assertThat(live.fields("orders_v1")).isEqualTo(fields);
    assertThat(live.call("GET ~*").propertyNames()).containsExactly(live.prefix + "orders_v1");
  }

  @Test
  void deletesItsOwnIndexAtADropUnlessAUserHasAddedToIt() {
    insert(
        "{_id: 1, name: 'a', n: 1, o: {at: ISODate('2026-01-02T00:00:00Z'), on: true}, m: {'1': 'a'}}");
    deliver(source.drop(ORDERS));
    assertThat(live.call("GET ~*")).isEmpty();

    insert("{_id: 1, name: 'a'}");
    live.call("PUT ~orders/_mapping", "{properties: {at: {type: 'geo_point'}}}");
    deliver(source.drop(ORDERS));
    assertThat(live.ids("orders")).isEmpty();
    assertThat(live.fields("orders").has("at")).isTrue();
  }

  @Test
  void sweepsAndRebuildsOnAClusterThatForbidsExpensiveQueries() {
    String setting = "{transient: {'search.allow_expensive_queries': %s}}";
    live.call("PUT ~orders", "{settings: {number_of_shards: 3}}");
    insert("{_id: 'kept'}", "{_id: 'deleted'}");
    live.call("PUT ~orders/_doc/foreign", "{}");
    live.call("PUT _cluster/settings", setting.formatted("false"));
    try {
      snapshot("{_id: 'kept'}");
      assertThat(live.ids("orders")).containsExactly("kept");

      rebuild(false, "{_id: 'kept'}");
      assertThat(live.ids("orders")).containsExactly("kept");
    } finally {
      live.call("PUT _cluster/settings", setting.formatted("null"));
    }
  }

  @Test
  void rejectsADocumentWithoutQuotingItsValue() {
    live.call(
        "PUT ~orders",
        "{mappings: {properties: {sender: {type: 'keyword', copy_to: 'from'}, from: {type: 'ip'}}}}");
    insert("{_id: 1, sender: 'ann@example.com'}", "{_id: 2, from: '127.0.0.1'}");

    assertThat(live.ids("orders")).containsExactly("2");
    try (DeadLetterStore store = target.parts().deadLetters().orElseThrow().open("test")) {
      assertThat(store.find(new DeadLetterId(ORDERS, "1")).orElseThrow().reason())
          .contains("field from")
          .doesNotContain("ann");
    }
  }

  @Test
  void comparesHashesIfTheIndexLeavesOutVectors() {
    String type =
        product == Product.ELASTICSEARCH ? "type: 'dense_vector', dims: 2" : "type: 'half_float'";
    live.call(
        "PUT ~orders",
        "{mappings: {_source: {excludes: ['v']}, properties: {v: {%s}}}}".formatted(type));
    insert("{_id: 1, v: [0.123456789012, 1]}");

    assertThat(differing("{_id: 1, v: [0.123456789012, 1]}")).isEmpty();
    assertThat(differing("{_id: 1, v: [0.5, 1]}")).containsExactly("1");
    assertThat(named()).isEmpty();
  }

  @Test
  void listsTheDocumentsOfOtherProgramsAmongItsOwn() {
    insert("{_id: 'b'}", "{_id: 'd'}", "{_id: 'f'}");
    live.call("PUT ~orders/_doc/a", "{}");
    live.call("PUT ~orders/_doc/e", "{}");
    live.call("PUT ~orders/_doc/copy", live.call("GET ~orders/_source/d").toString());

    try (TableView view = target.parts().tables().orElseThrow().open("test")) {
      List<String> keys = new ArrayList<>(view.keys(ORDERS, null, 2));
      keys.addAll(view.keys(ORDERS, keys.getLast(), 2));
      keys.addAll(view.keys(ORDERS, keys.getLast(), 3));
      assertThat(keys).containsExactlyInAnyOrder("a", "b", "copy", "d", "e", "f");
      assertThat(view.keys(ORDERS, "d", 5)).containsExactly("e", "f");
    }
  }

  @Test
  void replacesMonstachesDocumentsInPlace() {
    String uuid = "00112233-4455-6677-8899-aabbccddeeff";
    for (String id : List.of("7", "8", uuid, "deleted")) {
      live.call(
          "PUT ~orders/_doc/%s?version_type=external&version=%d"
              .formatted(id, 1_800_000_000L << 32),
          "{price: 1}");
    }
    target = live.target(live.node(), DocumentIds.MONSTACHE);
    String[] documents = {
      "{_id: '7', price: 2}", "{_id: 8, price: 2}", "{_id: UUID('%s'), price: 2.5}".formatted(uuid)
    };

    snapshot(documents);

    assertThat(live.ids("orders")).containsExactly(uuid, "7", "8");
    assertThat(differing(documents)).isEmpty();
    assertThat(differing("{_id: 7, price: 2}")).containsExactly("7");
    assertThat(named()).containsKey("price");
    deliver(source.delete(ORDERS, new BsonString("7")));
    assertThat(live.ids("orders")).containsExactly(uuid, "8");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givesANewIndexTheKeywordsOfOneThatMonstacheHasFilled(boolean isNative) {
    String id = "65a000000000000000000001";
    String document =
        """
        {_id: 1, seller: ObjectId('%1$s'), parts: [{maker: ObjectId('%1$s')}], year: 2021,
         token: UUID('00112233-4455-6677-8899-aabbccddeeff'), labels: {'38': 'Small size'},
         hash: BinData(0, 'AQID'), signature: BinData(0, '%2$s'), visits: {'2026-05-06': 'one'}}
        """
            .formatted(id, "AQID".repeat(30));
    sample.add(RawValue.of(RawBsonDocument.parse(document)));
    target = live.target(live.node(), DocumentIds.MONSTACHE);
    setNative(isNative);

    snapshot(document);
    insert("{_id: 2, buyer: ObjectId('%s')}".formatted(id));

    Map.of(
            "seller",
            id,
            "parts.maker",
            id,
            "token",
            "00112233-4455-6677-8899-aabbccddeeff",
            "labels.38",
            "Small size",
            "hash",
            "AQID",
            "signature",
            "AQID".repeat(30))
        .forEach((field, value) ->
            assertThat(live.find("orders", "{term: {'%s.keyword': '%s'}}".formatted(field, value)))
                .as(field)
                .containsExactly("1"));
    assertThat(live.find("orders", "{term: {'buyer.keyword': '%s'}}".formatted(id)))
        .containsExactly("2");
    assertThat(live.find("orders", "{term: {'labels.38': 'Small size'}}")).containsExactly("1");
    assertThat(live.fields("orders").at("/year/type").asString()).isEqualTo("double");
    assertThat(live.fields("orders").at("/visits/type").asString()).startsWith("flat");
    assertThat(differing(document)).isEmpty();
    assertThat(named()).isEmpty();

    // A drop deletes an index only if all of its definitions count as Millrace's.
    deliver(source.drop(ORDERS));
    assertThat(live.call("GET ~orders*").isEmpty()).isTrue();
  }

  @Test
  void leavesRoomForOrdinaryFieldsBesideLargeMapsOfMonstache() {
    String map =
        IntStream.range(0, 280)
            .mapToObj("'%d': 'a'"::formatted)
            .collect(Collectors.joining(", ", "{", "}"));
    String document = "{_id: 1, state: %1$s, note: %1$s}".formatted(map);
    sample.add(RawValue.of(RawBsonDocument.parse(document)));
    target = live.target(live.node(), DocumentIds.MONSTACHE);

    snapshot(document);
    insert("{_id: 2, color: 'red'}");

    assertThat(live.find("orders", "{term: {'color.keyword': 'red'}}")).containsExactly("2");
    assertThat(live.find("orders", "{term: {'note.279': 'a'}}")).containsExactly("1");
  }

  @Test
  void takesASnapshotIfAnotherIndexGetsTheName() {
    Checkpoint stored = insert("{_id: 1}");
    assertThat(start(Optional.of(stored)).orElseThrow().copy().isAnyPending()).isFalse();
    live.call("DELETE ~orders");
    live.call("PUT ~orders/_doc/other", "{}");

    assertThatThrownBy(() -> insert("{_id: 2}")).hasMessageContaining("MR-SEARCH-CHANGED");
    assertThat(start(Optional.of(stored)).orElseThrow().copy().isAnyPending()).isTrue();
  }

  @Test
  void refusesAnIndexWithRoutedDocuments() {
    live.call("PUT ~orders/_doc/1?routing=tenant", "{}");

    assertThatThrownBy(() -> insert("{_id: 1}")).hasMessageContaining("with routing");
  }

  @Test
  void replacesAnAddressThatHasBecomePrivate() {
    live.call("PUT ~orders", "{mappings: {properties: {from: {type: 'ip'}}}}");
    insert("{_id: 1, from: '127.0.0.1'}");

    snapshot("{_id: 1, from: '***'}");

    assertThat(live.call("GET ~orders/_source/1").toString()).doesNotContain("127.0.0.1");
    assertThat(named()).containsOnlyKeys("from");
  }

  @Test
  void indexesTheRestOfADocumentWhoseValuesTheServerRefuses() {
    live.call(
        "PUT ~orders",
        "{mappings: {properties: {from: {type: 'ip'}, day: {type: 'date', format: 'dd/MM/yyyy'}, at: {type: 'geo_point'}}}}");
    String[] documents = {
      "{_id: 1, from: 'nowhere', day: 'soon', at: {type: 'Point', coordinates: [13, 52], street: 'A'}}",
      "{_id: 2, from: '127.0.0.1', at: {type: 'Point', coordinates: []}}",
      "{_id: 3, from: '127.0.0.1', at: [13, 520]}"
    };

    insert(documents);

    assertThat(live.find("orders", "{geo_distance: {distance: '1km', at: [13, 52]}}"))
        .containsExactly("1");
    assertThat(live.find("orders", "{term: {from: '127.0.0.1'}}")).containsExactly("2", "3");
    assertThat(named()).isEqualTo(Map.of("from", 1L, "day", 1L, "at", 2L, "at.street", 1L));
    assertThat(differing(documents)).isEmpty();
    assertThat(sink.parts().missingValues().get(ORDERS))
        .containsKeys(Cause.KEPT_MAPPING.in("from"), Cause.UNMAPPED.in("at.street"));
  }

  @Test
  void keepsTheSourceOfADocumentThatItTakesOver() {
    live.call("PUT ~orders/_doc/0", "{n: 1, on: true, day: '2026-01-02'}");
    String fields =
        "_size: 1, 'http.status': 500, labels: {'app.io/name': 'web'}, n: '', on: '', day: '2026-03'}";
    live.call("PUT ~orders/_doc/1", "{" + fields);
    JsonNode before = live.call("GET ~orders/_source/1");

    insert("{_id: 1, " + fields, "{_id: 2, 'http.time': 1}", "{_id: 3, 'http.time': 1.5}");

    assertThat(live.call("GET ~orders/_source/1?_source_excludes=_millrace")).isEqualTo(before);
    assertThat(live.find("orders", "{term: {'http.status': 500}}")).containsExactly("1");
    assertThat(live.stats("orders", "http.time").path("sum").asDouble()).isEqualTo(2.5);
  }

  @Test
  void namesItsOwnFieldIfTheServerHasGuessedItsMapping() {
    live.call("PUT ~orders/_doc/1", "{_millrace: {key: '1', version: 'A'}}");

    assertThatThrownBy(() -> insert("{_id: 1}")).hasMessageContainingAll("_millrace", "_reindex");
  }

  @Test
  void keepsTextAsTextIfTheUserHasTurnedOffDateDetection() {
    live.call("PUT ~orders", "{mappings: {date_detection: false}}");
    insert("{_id: 1, title: '2026-01-02', at: ISODate('2026-01-02T00:00:00Z')}");
    insert("{_id: 2, title: 'Green tea'}");

    assertThat(live.fields("orders").at("/at/type").asString()).isEqualTo("date");
    assertThat(live.find("orders", "{match: {title: 'tea'}}")).containsExactly("2");
  }
}
