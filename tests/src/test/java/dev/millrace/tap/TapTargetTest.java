package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.Lab;
import dev.millrace.lab.PythonProgram;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What the tap writes, piped into targets that other people wrote. */
@NeedsServers
@SystemTest
class TapTargetTest {
  private final String database = Lab.freshName("target");

  @TempDir private Path folder;
  private SingerFolder singer;

  @BeforeEach
  void documents() {
    singer =
        new SingerFolder(
            folder,
            Written.MAPPER
                .createObjectNode()
                .put("connection_string", Lab.mongo().uri())
                .put("describe_all_fields", false));
  }

  @Test
  void everyTypeOfValueAndKeyIsLoaded() {
    Path target = Programs.command(Programs.TARGET_STITCH);
    collection("kinds").insertMany(Kinds.documents(0, value -> false));
    int number = 0;
    for (BsonValue id : EdgeValues.ids()) {
      collection("ids").insertOne(new BsonDocument("_id", id).append("n", new BsonInt32(number)));
      number++;
    }
    Written written = singer.ours(catalog(TapStream.Method.FULL_TABLE), null);
    assertThat(written.records()).hasSize(Kinds.documents(0, value -> false).size() + number);
    assertLoaded(stitched(target, written), written);
  }

  @Test
  void changesAreLoaded() {
    Path target = Programs.command(Programs.TARGET_STITCH);
    MongoCollection<BsonDocument> kinds = collection("kinds");
    List<BsonDocument> documents = Kinds.documents(0, value -> false);
    kinds.insertMany(documents);
    Written first = singer.ours(catalog(TapStream.Method.LOG_BASED), null);
    assertThat(first.records()).hasSameSizeAs(documents);
    assertLoaded(stitched(target, first), first);

    kinds.insertMany(Kinds.documents(1_000, value -> false));
    kinds.updateMany(Filters.lt("_id", 10), Updates.set("changed", 1.5));
    kinds.replaceOne(Filters.eq("_id", 20), new BsonDocument("a", new BsonInt32(1)));
    kinds.deleteMany(Filters.gte("_id", 1_010));
    int deleted = documents.size() - 10;
    Written second = singer.ours(catalog(TapStream.Method.LOG_BASED), first.state());
    assertThat(second.records()).hasSize(documents.size() + 10 + 1 + deleted);
    assertThat(second.records().stream().filter(row -> row.has("_sdc_deleted_at")))
        .hasSize(deleted);
    assertLoaded(stitched(target, second), second);
  }

  @Test
  void jsonTargetWritesAllRecords() throws IOException {
    Path target = Programs.command(Programs.TARGET_JSONL);
    MongoCollection<BsonDocument> kinds = collection("kinds");
    List<BsonDocument> documents = Kinds.documents(0, value -> false);
    kinds.insertMany(documents);
    Written first = singer.ours(catalog(TapStream.Method.LOG_BASED), null);
    assertThat(first.records()).hasSameSizeAs(documents);
    assertLoaded(lines(target, first), first);
    kinds.updateMany(Filters.lt("_id", 10), Updates.set("changed", 1.5));
    kinds.deleteMany(Filters.gte("_id", 20));
    Written second = singer.ours(catalog(TapStream.Method.LOG_BASED), first.state());
    assertThat(second.records()).hasSize(10 + documents.size() - 20);
    assertLoaded(lines(target, second), second);
  }

  /** Targets that make columns of a schema; each has rows then as the source has documents. */
  enum Columns {
    SDK {
      @Override
      PythonProgram program() {
        return Programs.TARGET_POSTGRES;
      }

      @Override
      ObjectNode config() {
        return Written.MAPPER
            .createObjectNode()
            .put("sqlalchemy_url", Lab.postgres().uri().replace("://", "+psycopg://"));
      }
    },
    PIPELINEWISE {
      @Override
      PythonProgram program() {
        return Programs.PIPELINEWISE_POSTGRES;
      }

      @Override
      ObjectNode config() {
        URI uri = URI.create(Lab.postgres().uri());
        return Written.MAPPER
            .createObjectNode()
            .put("host", uri.getHost())
            .put("port", uri.getPort())
            .put("user", uri.getUserInfo())
            .put("password", "any")
            .put("dbname", uri.getPath().substring(1))
            .put("hard_delete", true);
      }
    };

    abstract PythonProgram program();

    abstract ObjectNode config();
  }

  @ParameterizedTest
  @EnumSource(Columns.class)
  void oddValuesStopNoLoadWithOnlyAConnectionString(Columns target) throws SQLException {
    Path command = Programs.command(target.program());
    SingerFolder plain =
        new SingerFolder(
            folder, Written.MAPPER.createObjectNode().put("connection_string", Lab.mongo().uri()));
    MongoCollection<BsonDocument> people = collection("people");
    String usual =
        "{\"_id\": %d, \"tags\": [\"news\"], \"age\": 36, \"living\": true, \"name\": \"Ada\"}";
    people.insertMany(
        List.of(BsonDocument.parse(usual.formatted(2)), BsonDocument.parse(usual.formatted(3))));
    JsonNode catalog = plain.catalog(database, TapStream.Method.LOG_BASED);
    JsonNode state = load(command, target.config(), plain.ours(catalog, null));
    people.insertOne(BsonDocument.parse("{_id: 1, tags: 'sport', age: 'old', living: 1, name: 7}"));

    // The second of these is a full refresh.
    for (JsonNode from : Arrays.asList(state, null)) {
      load(command, target.config(), plain.ours(catalog, from));

      assertThat(rowsOfPeople())
          .containsExactlyInAnyOrder(
              row(usual.formatted(2)),
              row(usual.formatted(3)),
              row(
                  """
                  {"_id": 1, "tags_string": "sport", "age_string": "old", "living_string": "1", "name": "7"}
                  """));
    }
  }

  @ParameterizedTest
  @EnumSource(Columns.class)
  void columnsEqualTheSource(Columns target) throws SQLException {
    Path command = Programs.command(target.program());
    SingerFolder described =
        new SingerFolder(
            folder,
            Written.MAPPER
                .createObjectNode()
                .put("connection_string", Lab.mongo().uri())
                .put("describe_all_fields", true));
    MongoCollection<BsonDocument> people = collection("people");
    people.insertOne(
        BsonDocument.parse(
            """
            {_id: 1, name: 'Ada', age: 36, score: 1, living: false, born: {$date: '1815-12-10T00:00:00Z'},
             address: {city: 'London', rooms: 5}, tags: ['first', [1, 2], [3]], died: null, mixed: 1,
             long: {$numberLong: '9007199254740993'}, 'full-name': 'Ada L', full_name: 'Ada Lovelace'}
            """));
    people.insertOne(
        BsonDocument.parse(
            "{_id: 2, name: 'Alan', score: 1.5, file: {$uuid: '00000000-0000-0000-0000-000000000007'}, mixed: 'x'}"));
    JsonNode catalog = described.catalog(database, TapStream.Method.LOG_BASED);
    Written first = described.ours(catalog, null);
    JsonNode state = load(command, target.config(), first);
    assertThat(rowsOfPeople())
        .containsExactlyInAnyOrder(
            row(
                """
                {"_id": 1, "age": 36, "born": "1815-12-10T00:00:00", "name": "Ada", "tags": ["first", [1, 2], [3]],
                 "score": 1, "living": false, "address": {"city": "London", "rooms": 5}, "mixed": "1",
                 "long": 9007199254740993, "full-name": "Ada L", "full_name_2": "Ada Lovelace"}
                """),
            row(
                """
                {"_id": 2, "file": "00000000-0000-0000-0000-000000000007", "name": "Alan", "score": 1.5, "mixed": "x"}
                """));
    people.updateOne(
        Filters.eq("_id", 2), Updates.combine(Updates.set("nation", "GB"), Updates.unset("name")));
    people.deleteOne(Filters.eq("_id", 1));
    load(command, target.config(), described.ours(catalog, state));
    assertThat(rowsOfPeople())
        .containsExactly(
            row(
                """
                {"_id": 2, "file": "00000000-0000-0000-0000-000000000007", "score": 1.5, "mixed": "x", "nation": "GB"}
                """));

    // A full refresh has no state, and the first run saw only whole numbers in this column.
    people.updateOne(Filters.eq("_id", 2), Updates.set("age", 41.5));
    load(command, target.config(), described.ours(catalog, null));
    assertThat(rowsOfPeople().stream().map(row -> row.get("age"))).hasToString("[41.5]");
  }

  /** Fields in any order. */
  private static Map<String, JsonNode> row(String json) {
    Map<String, JsonNode> fields = new TreeMap<>();
    Written.MAPPER.readTree(json).properties().stream()
        .filter(field -> !field.getKey().startsWith("_sdc_"))
        .forEach(field -> fields.put(field.getKey(), field.getValue()));
    return fields;
  }

  /** Returns the last state that the target kept. */
  private JsonNode load(Path target, ObjectNode settings, Written written) {
    Path config =
        singer.file("target.json", settings.put("default_target_schema", database).toString());
    Written loaded =
        singer.target(List.of(target.toString(), "--config", config.toString()), written.out());
    assertThat(loaded.code()).as(loaded.err()).isZero();
    return last(loaded);
  }

  /** Those that are not deleted, without what the target adds to them. */
  private List<Map<String, JsonNode>> rowsOfPeople() throws SQLException {
    List<Map<String, JsonNode>> rows = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(Lab.postgres().url());
        Statement statement = connection.createStatement();
        ResultSet found =
            statement.executeQuery(
                "SELECT jsonb_strip_nulls(to_jsonb(it)) FROM %s.people it WHERE _sdc_deleted_at IS NULL"
                    .formatted(database))) {
      while (found.next()) {
        rows.add(row(found.getString(1)));
      }
    }
    return rows;
  }

  /** The rows that it would send, after it validated each of them. */
  private List<JsonNode> stitched(Path target, Written written) {
    Path file = folder.resolve("stitched.jsonl");
    Written loaded =
        singer.target(
            List.of(target.toString(), "--dry-run", "--output-file", file.toString()),
            written.out());
    assertThat(loaded.code()).as(loaded.err()).isZero();
    assertThat(loaded.err().lines()).allMatch(line -> line.startsWith("INFO "));
    assertThat(last(loaded)).isEqualTo(written.state());
    List<JsonNode> rows = new ArrayList<>();
    for (JsonNode batch : jsonLines(file)) {
      for (JsonNode message : batch.path("messages")) {
        if (message.path("action").asString().equals("upsert")) {
          rows.add(message.path("data"));
        }
      }
    }
    return rows;
  }

  private List<JsonNode> lines(Path target, Written written) throws IOException {
    Path loadedInto = Files.createTempDirectory(folder, "lines");
    Path config =
        singer.file(
            "target.json",
            Written.MAPPER
                .createObjectNode()
                .put("destination_path", loadedInto.toString())
                .put("do_timestamp_file", false)
                .toString());
    Written loaded =
        singer.target(List.of(target.toString(), "--config", config.toString()), written.out());
    assertThat(loaded.code()).as(loaded.err()).isZero();
    // It tells of every message that it has no use for, whatever tap it comes from.
    assertThat(loaded.err().lines())
        .allMatch(line -> line.startsWith("WARNING Unknown message type ACTIVATE_VERSION"));
    assertThat(last(loaded)).isEqualTo(written.state());
    return jsonLines(loadedInto.resolve("kinds.jsonl"));
  }

  /** Every record in its order; numbers may be spelled in another way. */
  private static void assertLoaded(List<JsonNode> rows, Written written) {
    List<JsonNode> records = written.records();
    assertThat(rows).hasSameSizeAs(records);
    for (int i = 0; i < rows.size(); i++) {
      assertThat(records.get(i).equals(TapTargetTest::byValue, rows.get(i)))
          .as("%s, loaded as %s", records.get(i), rows.get(i))
          .isTrue();
    }
  }

  private static int byValue(JsonNode first, JsonNode second) {
    if (first.isNumber() && second.isNumber()) {
      return first.decimalValue().compareTo(second.decimalValue());
    }
    return first.equals(second) ? 0 : 1;
  }

  private static JsonNode last(Written loaded) {
    return loaded.lines().getLast();
  }

  private static List<JsonNode> jsonLines(Path file) {
    try {
      return Files.readAllLines(file).stream().map(Written.MAPPER::readTree).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonNode catalog(TapStream.Method method) {
    return singer.catalog(database, method);
  }

  private MongoCollection<BsonDocument> collection(String name) {
    return Lab.mongo().client().getDatabase(database).getCollection(name, BsonDocument.class);
  }
}
