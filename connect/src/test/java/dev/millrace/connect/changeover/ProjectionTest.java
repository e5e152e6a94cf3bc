package dev.millrace.connect.changeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/**
 * Compares random stages on random documents with MongoDB's results, in the order of fields too.
 */
@NeedsServers
@GuardsData
class ProjectionTest {
  private final Random random = new Random(1);

  @Test
  void givesTheResultOfMongoDbOrRefusesAsItDoes() {
    MongoDatabase database = Lab.mongo().client().getDatabase(Lab.freshName("project"));
    int compared = 0;
    for (int round = 0; round < 500; round++) {
      BsonDocument stage = stage();
      List<BsonDocument> documents =
          Stream.generate(() -> document(3).append("_id", new BsonInt32(1))).limit(10).toList();
      BsonDocument input =
          new BsonDocument("$documents", new BsonDocument("$literal", new BsonArray(documents)));
      String json = "[" + stage.toJson() + "]";
      List<String> expected;
      try {
        expected =
            database
                .aggregate(List.of(input, stage), BsonDocument.class)
                .map(BsonDocument::toJson)
                .into(new ArrayList<>());
      } catch (MongoCommandException invalid) {
        assertThatThrownBy(() -> new Stages(json), "%s", json)
            .isInstanceOf(IllegalArgumentException.class);
        continue;
      }
      for (int i = 0; i < documents.size(); i++) {
        assertThat(new Stages(json).project(documents.get(i)).toJson())
            .as("%s on %s", json, documents.get(i))
            .isEqualTo(expected.get(i));
      }
      compared++;
    }
    assertThat(compared).isGreaterThan(250);
  }

  private BsonDocument stage() {
    List<String> paths =
        Stream.generate(this::path).limit(1 + random.nextInt(3)).distinct().toList();
    int kind = random.nextInt(4);
    if (kind == 0) {
      return new BsonDocument(
          "$unset", new BsonArray(paths.stream().map(BsonString::new).toList()));
    }
    BsonDocument fields = new BsonDocument();
    for (String path : paths) {
      fields.put(
          path,
          switch (kind == 1 ? 0 : random.nextInt(8)) {
            case 0 -> new BsonInt32(0);
            case 1, 2 -> new BsonString("$" + path());
            case 3 -> new BsonString("constant");
            case 4 -> new BsonDocument(name(), BsonBoolean.TRUE);
            default -> new BsonInt32(1);
          });
    }
    return new BsonDocument("$project", fields);
  }

  private String path() {
    return Stream.generate(this::name)
        .limit(1 + random.nextInt(3))
        .collect(Collectors.joining("."));
  }

  private String name() {
    return List.of("a", "b", "c").get(random.nextInt(3));
  }

  private BsonDocument document(int depth) {
    BsonDocument document = new BsonDocument();
    for (int fields = random.nextInt(5); fields > 0; fields--) {
      document.put(name(), value(depth));
    }
    return document;
  }

  private BsonValue value(int depth) {
    return switch (random.nextInt(depth == 0 ? 2 : 6)) {
      case 0 -> BsonNull.VALUE;
      case 1 -> new BsonInt32(random.nextInt(100));
      case 2, 3 ->
          new BsonArray(Stream.generate(() -> value(depth - 1)).limit(random.nextInt(4)).toList());
      default -> document(depth - 1);
    };
  }
}
