package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.lab.Lab;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.testing.Guards;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BinaryVector;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@OnBothServers
class NativeTest extends SearchFixture {
  private static final String ID = "00112233-4455-6677-8899-aabbccddeeff";
  private static final String NEAR = "{geo_distance: {distance: '1km', place: [13, 52]}}";

  private static final String PROSE = "a few words ".repeat(30);
  private static final String ADDRESS = "https://shop.example/?a=" + "1".repeat(300);

  NativeTest(Product product) {
    super(product);
  }

  @Test
  void keepsTheApplicationsIdsApartAndRemembersThemWithoutTheSetting() {
    String[] documents = {"{_id: '7'}", "{_id: UUID('%s')}".formatted(ID)};
    insert(documents);
    setNative(false);
    start(Optional.empty());
    insert("{_id: 7}", "{_id: '8'}");
    deliver(source.delete(ORDERS, new BsonInt32(7)));

    assertThat(live.ids("orders")).containsExactly(ID, "7", "8");
    assertThat(rebuild(false, documents)).isEmpty();
    assertThat(live.ids("orders")).containsExactly(ID, "7");
    assertThat(differing(documents)).isEmpty();
  }

  @Test
  void changesAnExistingIndexOnlyInAFreshRebuild() {
    String document = "{_id: '7', name: '%s'}".formatted(PROSE);
    setNative(false);
    insert("{_id: '7'}");
    setNative(true);
    start(Optional.empty());

    assertThat(rebuild(false, document)).isEmpty();
    assertThat(live.ids("orders")).containsExactly("\"7\"");
    assertThat(format()).isOne();
    assertThat(rebuild(true, document))
        .anyMatch(it -> it.contains("each hit"))
        .anyMatch(it -> it.matches("field name .*8191.*256.*"));
    assertThat(format()).isEqualTo(2);
    assertThat(live.ids("orders")).containsExactly("7");
  }

  @Test
  void mapsPointsAndEmbeddings() {
    float[] numbers = new float[64];
    Arrays.fill(numbers, 0.1f);
    String list = Arrays.toString(numbers);
    BsonDocument usual =
        BsonDocument.parse(
                "{_id: 1, place: {type: 'Point', coordinates: [13, 52]}, size: [13, 52], list: %s}"
                    .formatted(list))
            .append("packed", new BsonBinary(BinaryVector.floatVector(numbers)));
    BsonDocument odd =
        usual.clone().append("_id", new BsonInt32(2)).append("list", BsonArray.parse("[0.5]"));
    deliver(source.insert(ORDERS, usual));
    deliver(source.insert(ORDERS, odd));

    assertThat(live.find("orders", NEAR)).containsExactly("1", "2");
    assertThat(live.fields("orders").at("/size/type").asString()).isEqualTo("double");
    assertThat(live.call("GET ~orders/_source/1").path("packed")).hasSize(64);
    assertThat(differing(List.of(usual, odd))).isEmpty();
    String nearest =
        product == Product.ELASTICSEARCH
            ? "{knn: {field: 'packed', num_candidates: 5, query_vector: %s}}"
            : "{knn: {packed: {k: 5, vector: %s}}}";
    assertThat(live.find("orders", nearest.formatted(list))).containsExactly("1", "2");
    assertThat(named()).containsOnlyKeys("list");
  }

  @Test
  void findsEachFormOfAPointThatMongoDbFinds() {
    List<String> forms =
        List.of(
            "[13, 52]",
            "[13, 52, 1]",
            "[13, 52, 1, 2]",
            "[13, 52, 'roof']",
            "[NumberDecimal('13.0'), NumberLong(52)]",
            "{x: 13, y: 52}",
            "{x: 13, y: 52, type: 'Point'}",
            "{'0': 13, '1': 52}",
            "{lon: 13, lat: 52}",
            "{longitude: 13.0001, latitude: 52}",
            "{lng: 13, lat: 52, street: 'A'}",
            "{coordinates: [13, 52], type: 'Point'}",
            "{type: 'Point', coordinates: [13, 52, 1]}",
            "{type: 'Point', coordinates: [13, 52, 1, 2]}",
            "{type: 'Point', coordinates: {lng: 13, lat: 52}}",
            "{type: 'MultiPoint', coordinates: [[1, 2], [13, 52]]}",
            "{type: 'GeometryCollection', geometries: [{type: 'Point', coordinates: [13, 52]}]}");
    String[] documents =
        forms.stream()
            .map(it -> "{_id: %d, place: %s}".formatted(forms.indexOf(it), it))
            .toArray(String[]::new);
    MongoCollection<Document> mongo =
        Lab.mongo().client().getDatabase(Lab.freshName("points")).getCollection("orders");
    mongo.createIndex(new Document("place", "2dsphere"));
    mongo.insertMany(Stream.of(documents).map(Document::parse).toList());
    List<String> near =
        mongo
            .find(Filters.nearSphere("place", 13, 52, 0.0001, null))
            .map(it -> it.get("_id").toString())
            .into(new ArrayList<>());
    mongo.drop();

    insert(documents);

    assertThat(live.find("orders", NEAR))
        .containsExactlyInAnyOrderElementsOf(near)
        .hasSameSizeAs(forms);
    assertThat(named()).containsOnlyKeys("place.street", "place.type");
    assertThat(differing(documents)).isEmpty();
  }

  @Test
  void followsTheNamesOfCoordinatesAndNoticesAnEditedPoint() {
    String[] documents = {
      "{_id: 1, place: {lat: 52, lng: 13}}", "{_id: 2, place: {lat: 52, lon: 13}}"
    };
    insert(documents);
    assertThat(live.find("orders", NEAR)).containsExactly("1", "2");

    live.call("POST ~orders/_update/1", "{doc: {place: {lon: 14}}}");

    assertThat(differing(documents)).containsExactly("1");
  }

  @Test
  void keepsAPointThatIsMappedAsAnObjectUntilAFreshRebuild() {
    String document = "{_id: 1, place: {lng: 13, lat: 52, street: 'A'}}";
    live.call("PUT ~orders", "{mappings: {properties: {'place.lng': {type: 'double'}}}}");
    insert(document);
    assertThat(live.find("orders", "{term: {'place.lng': 13}}")).containsExactly("1");

    assertThat(rebuild(true, document)).contains("field place from object to geo_point");
    assertThat(live.find("orders", NEAR)).containsExactly("1");
  }

  @Test
  void deletesItsIndexAtADrop() {
    insert("{_id: '7', name: 'a', day: '2026-01-02', by: '0123456789abcdef01234567'}");
    deliver(source.drop(ORDERS));

    assertThat(live.call("GET ~*")).isEmpty();
  }

  @Test
  void findsLongTextExactlyUnlessItsFieldIsProse() {
    insert(
        "{_id: 1, url: 'a', street: 'b', text: '%s', chinese: '%s'}"
            .formatted(PROSE, "水".repeat(300)));
    insert("{_id: 2, url: '%s', street: '%s', text: '%2$s'}".formatted(ADDRESS, PROSE));

    assertThat(findExactly("url", ADDRESS)).containsExactly("2");
    assertThat(findExactly("street", PROSE)).containsExactly("2");
    assertThat(List.of("text", "chinese"))
        .map(it -> live.fields("orders").path(it).at("/fields/keyword/ignore_above").asInt())
        .containsOnly(256);
    assertThat(named()).isEmpty();
  }

  @Test
  void countsAnAddressThatItsKeywordLacksUntilARebuildHasRoomForIt() {
    String[] documents = {
      "{_id: 1, url: 'a', text: '%s'}".formatted(PROSE),
      "{_id: 2, url: 'c', text: '%s'}".formatted(PROSE.repeat(30)),
      "{_id: 3, url: 'b', text: '%s'}".formatted(ADDRESS)
    };
    Stream.of(documents).forEach(this::insert);
    assertThat(named()).isEqualTo(Map.of("text", 1L));

    assertThat(rebuild(false, documents))
        .singleElement()
        .asString()
        .matches("field text .*256.*8191.*");

    assertThat(findExactly("text", ADDRESS)).containsExactly("3");
    assertThat(named()).isEmpty();
  }

  @Test
  void countsNoTextThatIsTooLongForEveryKeyword() {
    insert("{_id: 1, image: '%s'}".formatted("iVBORw0KGgo/".repeat(700)));

    assertThat(named()).isEmpty();
  }

  private List<String> findExactly(String field, String text) {
    return live.find("orders", "{term: {'%s.keyword': '%s'}}".formatted(field, text));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keepsThePipelinesFormatWithoutTheSetting(boolean isNative) {
    String document = "{_id: '7'}";
    String id = isNative ? "7" : "\"7\"";
    setNative(isNative);
    start(Optional.empty());
    Guards.register(sink);
    insert(document);
    unsetNative();

    deliver(source.drop(ORDERS));
    assertThat(live.call("GET ~*")).isEmpty();
    start(Optional.empty());
    insert(document);
    assertThat(rebuild(true, document)).isEmpty();

    assertThat(live.ids("orders")).containsExactly(id);
  }

  @Test
  void givesTheUsersOfMonstacheNoNativeIndex() {
    target = live.target(live.node(), DocumentIds.MONSTACHE);
    insert("{_id: '7', place: [13, 52]}");

    assertThat(format()).isOne();
  }

  /** Earlier versions would write other ids. They refuse an index whose format is above 1. */
  @Test
  void raisesTheFormatOfAUsersIndexWithoutOwningIt() {
    live.call("PUT ~mine", "{aliases: {'~orders': {}}}");
    insert("{_id: '7'}");
    assertThat(format()).isEqualTo(2);

    rebuild(false, "{_id: '7'}");

    assertThat(format()).isEqualTo(2);
    assertThat(live.ids("mine")).containsExactly("7");
    assertThat(live.call("GET ~mine").iterator().next().path("mappings").has("dynamic")).isFalse();
  }

  private int format() {
    return live.call("GET ~orders")
        .iterator()
        .next()
        .at("/mappings/_meta/millrace/format")
        .asInt(1);
  }

  @Test
  void keepsItsIdsAfterAUserHasReplacedTheMetadata() {
    insert("{_id: '7'}", "{_id: '8'}");
    live.call("PUT ~orders/_mapping", "{_meta: {team: 'search'}}");
    start(Optional.empty());

    insert("{_id: '7'}");
    deliver(source.delete(ORDERS, new BsonString("8")));

    assertThat(live.ids("orders")).containsExactly("7");
  }
}
