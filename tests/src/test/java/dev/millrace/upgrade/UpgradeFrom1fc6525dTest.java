package dev.millrace.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.model.Filters;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Lab;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SearchApi;
import dev.millrace.lab.SearchServer;
import dev.millrace.lab.SqliteImage;
import dev.millrace.targets.kafka.CommittedRecords;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * As {@link UpgradeTest}, for what 1.1.0 added: the owners of tables, the writers of Kafka's
 * records, and the fingerprints of private fields.
 */
@NeedsServers
@GuardsData
class UpgradeFrom1fc6525dTest extends UpgradeFixture {
  static final List<String> TARGETS = List.of("postgres", "sqlite", "mongodb", "search");

  private static final String PREFIX = "1fc6525d_";

  private SearchApi search;

  @BeforeAll
  void upgrade(@TempDir Path folder) throws Exception {
    CompletableFuture<SearchServer> server =
        CompletableFuture.supplyAsync(() -> Lab.search(SearchServer.Product.OPENSEARCH));
    restore("1fc6525d", folder);
    search = server.get().api();
    variables.put("SEARCH", server.get().url());
    variables.put("MASKED", "name");
    RestoredIndexes.load(released.file("search.jsonl"), search);

    collection("shop", "stores").deleteOne(Filters.eq(0));
    collection("shop", "notes").deleteOne(Filters.eq(0));
    start();
    collection("shop", "stores").insertOne(new Document("_id", 3));
    collection("west", "orders").insertOne(new Document("_id", 5));
    relay.awaitDelivered(now());
  }

  @AfterAll
  void deleteIndexes() {
    if (relay != null) {
      relay.close();
    }
    if (search != null) {
      search.deleteIndexes(PREFIX);
    }
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void anOwnerKeepsItsTable(String target) {
    assertResumedWithoutSnapshot("owner_" + target);
    assertThat(ask("owner_" + target, "verify")).contains("\"documents\":3,");
  }

  @Test
  void aSuccessorGetsTheTableOfAStoppedOwnerButNotThatOfAnArchive() throws Exception {
    Map<String, String> own = new HashMap<>(variables);
    own.put("HTTP_PORT", "0");
    try (Relay successors =
        new Relay(released.folder, "successors", own, "run", file("successors.yaml"))) {
      successors.run();
      for (String target : TARGETS) {
        successors.until("the takeover in " + target, true, () -> rows(target, "notes") == 2);
        await()
            .untilAsserted(() ->
                assertThat(successors.said())
                    .containsPattern("MR-TABLE-FOREIGN.*archive_" + target));
        assertThat(rows(target, "events")).as("with the kept row, in %s", target).isEqualTo(3);
      }
    }
  }

  @Test
  void anotherPrivateFieldTakesASnapshotOfItsCollectionAlone() throws Exception {
    awaitConsistent("private");

    assertThat(relay.said().lines().filter(line -> line.contains(snapshotLine("private"))))
        .anyMatch(line -> line.contains("users"))
        .noneMatch(line -> line.contains("stores"));
    assertThat(ask("private", "verify")).contains("\"documents\":4,");
  }

  @Test
  void aPipelineKeepsItsNameInASharedTopic() {
    assertResumedWithoutSnapshot("east");
    assertResumedWithoutSnapshot("west");
    List<String> writers = await().until(this::writersInKafka, it -> it.size() >= 6);

    assertThat(writers).hasSize(6).filteredOn(writers.getLast()::equals).hasSize(4);
    assertThat(ask("east", "verify")).contains("\"documents\":2,", "\"extra\":0,");
  }

  private List<String> writersInKafka() {
    return CommittedRecords.of(variables.get("KAFKA"), "orders").stream()
        .map(it -> new String(it.headers().lastHeader("writer").value(), UTF_8))
        .toList();
  }

  private long rows(String target, String table) throws Exception {
    MongoNamespace name = new MongoNamespace("shop", table);
    return switch (target) {
      case "postgres" -> PostgresImage.read(released.postgres(), "owned").size(name);
      case "sqlite" -> SqliteImage.read(sqliteFile("owned")).size(name);
      case "mongodb" -> collection("mirror", table).countDocuments();
      default -> {
        search.call("POST " + PREFIX + table + "/_refresh");
        yield search.call("GET " + PREFIX + table + "/_count").getInteger("count");
      }
    };
  }
}
