package dev.millrace.search;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Folders;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.lab.SearchServer;
import dev.millrace.table.RowKey;
import dev.millrace.targets.opensearch.LiveSearch;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.bson.Document;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands, as processes, with a search index as their target. */
@NeedsServers
@SystemTest
class SearchCommandsTest {
  private static final int PRODUCTS = 2_000;

  private final String database = Lab.freshName("search");
  private final MongoCollection<Document> products =
      Lab.mongo().client().getDatabase(database).getCollection("products");
  @AutoClose private final LiveSearch search = new LiveSearch(SearchServer.Product.OPENSEARCH);
  @TempDir Path folder;

  @BeforeEach
  void fill() {
    products.insertMany(
        IntStream.range(0, PRODUCTS)
            .mapToObj(i -> new Document("_id", i).append("name", "Green tea").append("price", i))
            .toList());
  }

  private Relay start(String command, String... options) {
    Stream<String> pipeline =
        Stream.of(
            Lab.mongo().uri(database),
            search.url.replace("http", "opensearch"),
            "--set",
            "prefix=" + search.prefix);
    Relay process =
        new Relay(
            folder,
            Lab.freshName(command) + "_",
            Map.of("XDG_STATE_HOME", folder.toString()),
            command,
            Stream.concat(pipeline, Stream.of(options)).toArray(String[]::new));
    process.start();
    return process;
  }

  private String run(int exitCode, String command, String... options) {
    try (Relay process = start(command, options)) {
      assertThat(process.awaitExit())
          .as(() -> process.said() + process.stdouts())
          .isEqualTo(exitCode);
      return process.stdouts().getFirst() + process.said();
    }
  }

  @Test
  void verifyFindsAndRepairsWhatAnotherProgramHasChanged() {
    products.updateOne(Filters.eq(9), Updates.set("price", "on request"));
    run(0, "copy");
    assertThat(search.api.count(search.prefix + "products")).isEqualTo(PRODUCTS);
    assertThat(run(0, "copy"))
        .contains("field price miss 1 value", "millrace rebuild")
        .doesNotContain("up to date");
    search.call("DELETE ~products/_doc/1");
    search.call("POST ~products/_update/2", "{doc: {name: 'Mate'}}");
    search.call("PUT ~products/_doc/other", "{name: 'Mate'}");

    assertThat(run(1, "verify")).contains("other", "field price miss 1 value");
    run(0, "verify", "--repair");

    assertThat(search.find("products", "{match: {name: 'tea'}}"))
        .hasSize(PRODUCTS)
        .isEqualTo(search.ids("products"));
  }

  @Test
  void takesOverThePositionOfAFileAndThenNeedsNoFile() throws Exception {
    // Earlier versions ran this pipeline for `copy`, with a file of exactly this name.
    String address = search.url.replace("http", "opensearch");
    String identity = "opensearch{prefix=%s, url=%s}".formatted(search.prefix, address);
    Path positions = Files.createDirectories(folder.resolve("millrace/positions"));
    Path file =
        positions.resolve(
            "%s-opensearch-%.8s.db"
                .formatted(
                    database, UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8))));
    Path config =
        Files.writeString(
            folder.resolve("earlier.yaml"),
            """
            http: {port: %d}
            pipelines:
              - name: %s
                source: {uri: "%s", scan: auto}
                sink: {type: opensearch, url: "%s", prefix: %s}
                checkpoint: "file:%s"
                snapshot: only
            """
                .formatted(
                    Ports.free(),
                    database,
                    Lab.mongo().uri(database),
                    address,
                    search.prefix,
                    file));
    try (Relay earlier = new Relay(folder, "earlier_", Map.of(), "run", config.toString())) {
      earlier.start();
      assertThat(earlier.awaitExit()).as(earlier::said).isZero();
    }
    long version = search.call("GET ~products/_doc/9").path("_version").asLong();

    products.deleteOne(Filters.eq(0));
    run(0, "copy");
    Folders.delete(positions);
    products.deleteOne(Filters.eq(1));
    try (Relay pipeline = start("copy", "--follow")) {
      pipeline.until("the deletes", true, () -> search.ids("products").size() == PRODUCTS - 2);
      assertThat(search.call("GET ~products/_doc/9").path("_version").asLong())
          .as("no snapshot has written it again")
          .isEqualTo(version);
      pipeline.until("following", true, () -> pipeline.said().contains("Following changes"));

      // A cluster that loses its data loses the position too. The pipeline must fill it again.
      search.api.deleteIndexes(search.prefix);
      products.deleteOne(Filters.eq(2));
      pipeline.until("the new index", true, () -> pipeline.said().contains("MR-SINK-RESET"));
      Awaitility.await()
          .ignoreException(UncheckedIOException.class)
          .until(() -> search.ids("products").size() == PRODUCTS - 3);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void repeatsTheChangesThatARestoreHasUndone(boolean beganInSource) throws Exception {
    try (Relay first = runFile(beganInSource ? "checkpoint: source" : "", "snapshot: only")) {
      assertThat(first.awaitExit()).as(first::said).isZero();
    }
    long version = search.call("GET ~products/_doc/9").path("_version").asLong();
    String position = "~millrace_state/_doc/position-" + RowKey.sha256(database);
    String backup;
    try (Relay pipeline = runFile("", "")) {
      pipeline.awaitState("running");
      backup = search.call("GET " + position).path("_source").toString();
      products.insertOne(new Document("_id", -1));
      pipeline.until("the insert", true, () -> search.ids("products").contains("-1"));
      pipeline.terminate();
    }
    search.call("PUT " + position, backup);
    search.call("DELETE ~products/_doc/-1");

    try (Relay pipeline = runFile("", "")) {
      pipeline.until("the insert again", true, () -> search.ids("products").contains("-1"));
    }

    assertThat(search.call("GET ~products/_doc/9").path("_version").asLong())
        .as("no snapshot has written it again")
        .isEqualTo(version);
    assertThat(
            Lab.mongo()
                .client()
                .getDatabase(database)
                .getCollection("cs_resume_tokens")
                .countDocuments())
        .isEqualTo(beganInSource ? 1 : 0);
  }

  @Test
  void aLostPositionSkipsChangesOnlyWithConsent() throws Exception {
    deliverOneInsertWithoutSnapshots();
    search.call("DELETE ~millrace_state");

    // The refused start leaves a term, which must not make the next start look like a first one.
    for (int starts = 0; starts < 2; starts++) {
      try (Relay refused = runFile("", "snapshot: never")) {
        refused.awaitState("stopped");
        assertThat(refused.said()).contains("MR-SINK-RESET");
      }
    }

    succeed("position", "set", "--now");
    try (Relay accepted = runFile("", "snapshot: never")) {
      accepted.awaitState("running");
    }
  }

  @Test
  void aRemovedPipelineStartsAgainAndNamesTheChangesThatItSkips() throws Exception {
    deliverOneInsertWithoutSnapshots();
    succeed("remove", database, "--yes");

    try (Relay second = runFile("", "snapshot: never")) {
      second.awaitState("running");
      assertThat(second.said()).contains("MR-STATE-MISSING");
    }
  }

  private void deliverOneInsertWithoutSnapshots() throws IOException {
    try (Relay first = runFile("", "snapshot: never")) {
      first.awaitState("running");
      products.insertOne(new Document("_id", -1));
      Awaitility.await()
          .ignoreException(UncheckedIOException.class)
          .until(() -> search.ids("products").contains("-1"));
      first.terminate();
      assertThat(first.said()).doesNotContain("MR-STATE-MISSING");
    }
  }

  private void succeed(String command, String... options) {
    String[] arguments =
        Stream.concat(
                Stream.of(options), Stream.of("-f", folder.resolve("millrace.yaml").toString()))
            .toArray(String[]::new);
    try (Relay process = new Relay(folder, command + "_", Map.of(), command, arguments)) {
      process.start();
      assertThat(process.awaitExit()).as(process::said).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeFindsThePositionInTheSourceOfAPipelineThatTheFileNoLongerHas(boolean isInTargetToo)
      throws Exception {
    for (String store : List.of("checkpoint: source", isInTargetToo ? "" : "checkpoint: source")) {
      try (Relay pipeline = runFile(store, "snapshot: only")) {
        assertThat(pipeline.awaitExit()).as(pipeline::said).isZero();
      }
    }
    Path config = folder.resolve("millrace.yaml");
    Files.writeString(
        config,
        Files.readString(config)
            .replace("name: " + database, "name: other")
            .replace("checkpoint: source", ""));

    try (Relay remove =
        new Relay(
            folder, "remove_", Map.of(), "remove", database, "--yes", "-f", config.toString())) {
      remove.start();
      assertThat(remove.awaitExit()).as(remove::said).isZero();
    }

    assertThat(Lab.mongo().client().getDatabase(database).getCollection("cs_resume_tokens").find())
        .singleElement()
        .satisfies(it -> assertThat(it).doesNotContainKey("checkpoint"));
    assertThat(
            search
                .call("GET ~millrace_state/_doc/position-" + RowKey.sha256(database))
                .path("_source")
                .has("checkpoint"))
        .isFalse();
  }

  /** A member of a replica set runs as a standalone during its maintenance. */
  @Test
  void showsThePositionWhileTheSourceHasNoChangeStream() throws Exception {
    try (Relay pipeline = runFile("", "snapshot: only")) {
      assertThat(pipeline.awaitExit()).as(pipeline::said).isZero();
    }
    Path config = folder.resolve("millrace.yaml");
    Files.writeString(
        config,
        Files.readString(config)
            .replace(Lab.mongo().uri(database), Lab.standalone().uri(database)));

    Ran shown = Ran.of(List.of("position", "show"), config.toString());
    assertThat(shown.out()).as(shown.err()).containsPattern("position +82");
  }

  private Relay runFile(String checkpoint, String snapshot) throws IOException {
    Path config =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            """
            http: {port: %d}
            pipelines:
              - name: %s
                source: {uri: "%s"}
                sink: {type: opensearch, url: "%s", prefix: %s}
                %s
                %s
            """
                .formatted(
                    Ports.free(),
                    database,
                    Lab.mongo().uri(database),
                    search.url,
                    search.prefix,
                    checkpoint,
                    snapshot));
    Relay process =
        new Relay(folder, Lab.freshName("run") + "_", Map.of(), "run", config.toString());
    process.start();
    return process;
  }

  @Test
  void aMisspeltKeyOfIndexesCostsNoDocument() {
    search.call("PUT ~products/_doc/own?refresh=true", "{name: 'Mate'}");

    assertThat(run(1, "copy", "--overwrite", "--set", "indexes.prodcuts=catalog"))
        .contains("MR-MAPPING-UNUSED", "did you mean products?");

    assertThat(search.ids("products")).containsExactly("own");
  }

  @Test
  void noSearchMissesADocumentDuringARebuildUnderWrites() throws Exception {
    Path mapping =
        Files.writeString(
            folder.resolve("mapping.json"),
            "{\"mappings\":\r\n{\"properties\": {\"name\": {\"type\": \"keyword\"}}}}",
            StandardCharsets.UTF_16);
    run(0, "copy");
    Set<Long> counts = ConcurrentHashMap.newKeySet();
    AtomicInteger writes = new AtomicInteger();
    try (Relay pipeline = start("copy", "--follow")) {
      pipeline.until(
          "following",
          true,
          () -> {
            products.updateOne(Filters.eq(0), Updates.set("price", -1));
            return !search.find("products", "{term: {price: -1}}").isEmpty();
          });
      try (ScheduledExecutorService shop = Executors.newSingleThreadScheduledExecutor();
          Relay rebuild = start("rebuild", "products", "--mapping", mapping.toString())) {
        Future<?> users =
            shop.scheduleWithFixedDelay(
                () -> {
                  products.updateOne(
                      Filters.eq(writes.incrementAndGet() % PRODUCTS), Updates.inc("price", 0.5));
                  counts.add(countProducts());
                },
                0,
                10,
                TimeUnit.MILLISECONDS);
        assertThat(rebuild.awaitExit()).as(rebuild::said).isZero();
        if (users.isDone()) {
          users.get();
        }
      }
      pipeline.kill();
    }

    assertThat(counts).containsExactly((long) PRODUCTS);
    assertThat(search.find("products", "{term: {name: 'Green tea'}}")).hasSize(PRODUCTS);
    run(0, "copy");
    run(0, "verify");
  }

  /** A search that the deletion of the old index interrupts gets an error, and no other may. */
  private long countProducts() {
    String name = search.prefix + "products";
    try {
      return search.api.count(name);
    } catch (UncheckedIOException e) {
      long count =
          Awaitility.await()
              .ignoreException(UncheckedIOException.class)
              .until(() -> search.api.count(name), any -> true);
      assertThat(search.call("GET ~products").propertyNames()).as(e::toString).doesNotContain(name);
      return count;
    }
  }
}
