package dev.millrace.targets.opensearch.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import dev.millrace.lab.EdgeValues;
import dev.millrace.model.RawValue;
import dev.millrace.targets.opensearch.client.Json;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class FittedDocumentTest {
  private static final List<String> NAMES =
      List.of("a", "b", "0", "", "a.b", "_id", "id", "_millrace", "_version", "ann@example.com");

  private static BsonValue draw(Random random, int depth) {
    return switch (depth == 0 ? 2 : random.nextInt(4)) {
      case 0 -> object(random, depth - 1);
      case 1 ->
          new BsonArray(
              Stream.generate(() -> draw(random, depth - 1)).limit(random.nextInt(3)).toList());
      default -> EdgeValues.values().get(random.nextInt(EdgeValues.values().size()));
    };
  }

  private static BsonDocument object(Random random, int depth) {
    BsonDocument object = new BsonDocument("_id", draw(random, depth));
    random.ints(4, 0, NAMES.size()).forEach(i -> object.put(NAMES.get(i), draw(random, depth)));
    return object;
  }

  private static Mapping mapping(ObjectNode fields, boolean isOwn) {
    return new Mapping(Json.of("{'properties': %s}", fields), isOwn, true, Json.of("{}"));
  }

  @Test
  void anyDocumentComesBackFromTheMappingOfAnyOther() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      boolean isOwn = random.nextBoolean();
      FieldSurvey survey = new FieldSurvey();
      survey.addSample(RawValue.of(object(random, 2)));
      ObjectNode fields =
          MappingPlan.newFields(
              mapping(StoredDocument.ownFields(), isOwn),
              survey,
              new MappingPlan.Options(
                  random.nextBoolean(),
                  random.nextBoolean(),
                  Optional.of(FieldType.OPENSEARCH_MAP),
                  Optional.empty(),
                  path -> true,
                  field -> {}));
      JsonBuffer json = new JsonBuffer();
      BsonDocument document = new BsonDocument();
      if (random.nextBoolean()) {
        document.put("_id", new BsonString("another than the key"));
      }
      document.putAll(object(random, 2));
      PlainJson.document(RawValue.of(document).bytes(), 0, json);

      FittedDocument fitted =
          new FittedDocument(mapping(fields, isOwn), "plain", "1", json.toByteArray());

      assertThat(written(fitted)).isEqualTo(new String(fitted.source().toJson(), UTF_8));
      StoredDocument stored = new StoredDocument(Value.parse(fitted.source().toJson()));
      assertThat(stored.missedFields()).noneMatch(it -> it.contains("ann@"));
      assertThat(Value.parse(stored.restore("plain")))
          .as("%s", json)
          .isEqualTo(Value.parse(json.toByteArray()));
    }
  }

  private static String written(FittedDocument document) {
    JsonBuffer out = new JsonBuffer();
    document.writeTo(out);
    return out.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"_id": "a", "é": "ü", "n": 1.50}      | {"é": "ü", "n": 1.50, "_millrace":
          {"_id": "a"}                           | {"_millrace":
          {"n": 1, "_id": "a"}                   | {"n": 1, "_millrace":
          {"_id": "a", "o": {"n": 1, "n": 2}}    | {"o": {"n": 2}, "_millrace":
          {"_id": "a", "n": 1, "_id": "a"}       | {"n": 1, "_millrace":
          """)
  void writesNeitherTheIdNorANameTwice(String json, String start) {
    Mapping mapping = mapping(StoredDocument.ownFields(), true);

    assertThat(written(new FittedDocument(mapping, "a", "1", json.getBytes(UTF_8))))
        .startsWith(start);
  }

  @Test
  void missesNothingIfTheServerRefusesAMapThatIsNull() {
    Mapping mapping =
        mapping(Json.of("{'m': {'type': 'flat_object'}, 'at': {'type': 'geo_point'}}"), true);
    byte[] json = Json.MAPPER.writeValueAsBytes(Json.of("{'_id': 'a', 'm': null, 'at': [1, 2]}"));
    Set<List<String>> refused =
        new FittedDocument(mapping, "a", "1", json).suspects("mapper_parsing_exception in field m");

    FittedDocument fitted = new FittedDocument(mapping, "a", "1", json, refused);

    assertThat(((Value.Fields) fitted.source()).byName()).containsOnlyKeys("at", "_millrace");
    assertThat(fitted.missedFields()).isEmpty();
    assertThat(Value.parse(new StoredDocument(fitted.source()).restore("a")))
        .isEqualTo(Value.parse(json));
  }
}
