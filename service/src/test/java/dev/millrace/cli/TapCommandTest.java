package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class TapCommandTest {
  private static final JsonMapper MAPPER = new JsonMapper();

  @TempDir Path folder;

  private String file(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  private static Ran tap(String... arguments) {
    List<String> line = new ArrayList<>(List.of("tap"));
    line.addAll(List.of(arguments));
    return Ran.of(line);
  }

  @Test
  void refusesOversizedFilesInWords() throws IOException {
    Path state = folder.resolve("state.json");
    try (RandomAccessFile sparse = new RandomAccessFile(state.toFile(), "rw")) {
      sparse.setLength(65L << 20);
    }
    Ran ran =
        tap(
            "--config", file("config.json", " ".repeat((3 << 20) + 1)),
            "--catalog", file("catalog.json", "[".repeat(10_000)),
            "--state", state.toString());

    assertThat(ran.code()).isEqualTo(2);
    assertThat(ran.err())
        .contains(
            "config.json: the file is larger than 3 MiB",
            "catalog.json: the JSON is nested too deeply",
            "state.json: the file is larger than 64 MiB");
  }

  private String config() throws IOException {
    return file(
        "config.json", "{\"connection_string\": \"%s\", \"more\": 1}".formatted(Lab.mongo().uri()));
  }

  @Test
  @NeedsServers
  @SystemTest
  void discoversCollectionsAndReadsTheSelectedOnes() throws Exception {
    String database = Lab.freshName("tap_cli");
    MongoCollection<BsonDocument> orders =
        Lab.mongo().client().getDatabase(database).getCollection("orders", BsonDocument.class);
    orders.insertOne(BsonDocument.parse("{_id: 1, at: 5}"));
    orders.createIndex(BsonDocument.parse("{at: 1}"));
    orders.createIndex(BsonDocument.parse("{at: 1, b: 1}"));
    Lab.mongo().client().getDatabase(database).createView("view", "orders", List.of());

    Ran found = tap("--config", config(), "--discover");
    assertThat(found.code()).as(found.err()).isZero();
    JsonNode catalog = MAPPER.readTree(found.out());
    JsonNode stream =
        catalog.path("streams").values().stream()
            .filter(one -> one.path("tap_stream_id").asString().equals(database + "-orders"))
            .findFirst()
            .orElseThrow();
    ObjectNode metadata = (ObjectNode) stream.path("metadata").path(0).path("metadata");
    assertThat(metadata.toString())
        .isEqualTo(
            "{\"table-key-properties\":[\"_id\"],\"database-name\":\"%s\",\"row-count\":1,\"is-view\":false,\"valid-replication-keys\":[\"_id\",\"at\"],\"fields-listed\":true}"
                .formatted(database));
    assertThat(found.out()).doesNotContain(database + "-view");

    metadata.put("selected", true).put("replication-method", "LOG_BASED");
    String selected = file("catalog.json", catalog.toString());
    String version =
        Lab.mongo()
            .runOnPrimary(BsonDocument.parse("{buildInfo: 1}"))
            .getString("version")
            .getValue();
    assertThat(tap("--config", config(), "--test", "--catalog", selected).err())
        .contains("MongoDB " + version + " answers and has ");
    Ran first = tap("--config", config(), "--catalog", selected);
    assertThat(first.code()).as(first.err()).isZero();
    assertThat(first.out()).contains("{\"_id\": 1, \"at\": 5}");
    String last = first.out().lines().reduce((one, next) -> next).orElseThrow();
    String state = file("state.json", last);
    Ran second = tap("--config", config(), "--properties", selected, "--state", state);
    assertThat(second.code()).as(second.err()).isZero();
    assertThat(second.out()).doesNotContain("RECORD");

    // All states in one file, as a target writes them and PowerShell saves them.
    String states =
        first
            .out()
            .lines()
            .filter(line -> line.contains("STATE"))
            .collect(Collectors.joining("\n"));
    Path saved = folder.resolve("states.jsonl");
    Files.write(saved, ("\uFEFF" + states).getBytes(StandardCharsets.UTF_16LE));
    Ran third = tap("--config", config(), "--catalog", selected, "--state", saved.toString());
    assertThat(third.code()).as(third.err()).isZero();
    assertThat(third.out()).doesNotContain("RECORD");

    // An earlier state must not stand in for a last one that is cut off.
    String cut = file("cut.jsonl", last + "\n" + last.substring(0, last.length() - 1));
    assertThat(tap("--config", config(), "--catalog", selected, "--state", cut).err())
        .contains("invalid JSON at line 2", "the file ends too early");

    ((ObjectNode) stream).put("table_name", "view");
    assertThat(
            tap("--config", config(), "--test", "--catalog", file("v.json", catalog + "")).code())
        .isZero();
    ((ObjectNode) stream).put("table_name", "orders");
    metadata.put("database-name", database + "_none");
    Ran missing =
        tap("--config", config(), "--test", "--catalog", file("none.json", catalog.toString()));
    assertThat(missing.code()).isEqualTo(ExitCode.FAILED);
    assertThat(missing.err()).startsWith("MR-TAP-MISSING: ").contains(database + "_none.orders");
  }

  @Test
  void requiresAConfigAndACatalog() throws Exception {
    assertThat(tap().err()).startsWith("MR-USAGE: --config is missing");
    Ran idle = tap("--config", file("c.json", "{\"host\": \"h\"}"));
    assertThat(idle.code()).isEqualTo(ExitCode.USAGE);
    assertThat(idle.err()).startsWith("MR-USAGE: --catalog is missing");
  }

  @Test
  void reportsTheErrorsOfAllFilesInOneLine() throws Exception {
    Ran ran =
        tap(
            "--config",
            file("c.json", "{\"port\": \"x\"}"),
            "--catalog",
            file("cat.json", "{\"streams\": 1}"),
            "--state",
            file("s.json", "{\"bookmarks\": {\"a\": 1}}"));
    assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
    assertThat(ran.err())
        .startsWith("MR-CONFIG: ")
        .hasLineCount(1)
        .contains("c.json: host: found nothing")
        .contains("c.json: port: found \"x\"")
        .contains("cat.json: streams: found nothing")
        .contains("s.json: bookmarks.a: found 1");
    assertThat(ran.out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"bookmarks\": {\"cut", "Terminated"})
  void readsTheLastStateAfterADamagedLine(String damaged) throws Exception {
    // The mistake in the last state shows which one the tap has read, and needs no server.
    String states =
        "{\"bookmarks\": {}}\n%s\r\n{\"bookmarks\": {\"last\": 1}}\r\n\n".formatted(damaged);
    Ran ran =
        tap(
            "--config", file("c.json", "{\"host\": \"127.0.0.1\"}"),
            "--catalog", file("cat.json", "{\"streams\": []}"),
            "--state", file("s.json", states));

    assertThat(ran.err()).contains("s.json: bookmarks.last: found 1");
  }

  @Test
  void reportsMissingAndInvalidFilesWithoutTheirContent() throws Exception {
    Ran ran =
        tap(
            "--config",
            file("c.json", "{\n\"host\": \"h\", \"password\": hunter2}"),
            "--catalog",
            folder.resolve("none.json").toString());
    assertThat(ran.err())
        .contains("c.json: invalid JSON at line 2")
        .contains("none.json: the file does not exist")
        .doesNotContain("hunter2");
  }

  @Test
  void reportsThatMongoDbCannotBeReached() throws Exception {
    Ran ran =
        tap(
            "--config",
            file(
                "c.json",
                "{\"connection_string\": \"mongodb://u:hunter2@127.0.0.1:"
                    + Ports.free()
                    + "/?serverSelectionTimeoutMS=200\"}"),
            "--discover");
    assertThat(ran.code()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(ran.err())
        .startsWith("MR-SOURCE-UNAVAILABLE: ")
        .hasLineCount(2)
        .contains("\nWhat to do: ")
        .doesNotContain("hunter2");
  }

  @Test
  void aboutVersionAndHelpDescribeTheTap() {
    JsonNode about = MAPPER.readTree(tap("--about").out());
    assertThat(about.path("name").asString()).isEqualTo("millrace tap");
    assertThat(about.path("capabilities").toString()).contains("discover", "state");
    assertThat(tap("--version").out()).startsWith("Millrace ");
    assertThat(tap("--help").out())
        .contains("--catalog")
        .doesNotContain(TapCommand.SESSION_POLICY_VARIABLE);
  }
}
