package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.lab.SearchApi;
import dev.millrace.lab.SearchServer;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Path;
import java.sql.SQLException;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * As {@link UpgradeTest}, for what 1.0.0 added: {@code document: rest}, freshness, views that group
 * or limit, and native search indexes.
 */
@NeedsServers
@GuardsData
class UpgradeFrom88459b29Test extends UpgradeFixture {
  static final List<String> TARGETS = List.of("postgres", "sqlite");

  private static final String PREFIX = "88459b29_";

  private final Map<String, String> releasedFreshness = new HashMap<>();
  private SearchApi search;

  @BeforeAll
  void upgrade(@TempDir Path folder) throws Exception {
    CompletableFuture<SearchServer> server =
        CompletableFuture.supplyAsync(() -> Lab.search(SearchServer.Product.OPENSEARCH));
    restore("88459b29", folder);
    search = server.get().api();
    variables.put("SEARCH", server.get().url());
    variables.put("SCAN_RATE", "10000");
    RestoredIndexes.load(released.file("search.jsonl"), search);
    assertFixtureHasTheFormats();
    for (String target : TARGETS) {
      releasedFreshness.put(
          target,
          query(target, "shared", "SELECT max(complete_up_to) FROM millrace_freshness").getFirst());
    }

    collection("shop", "orders").deleteOne(Filters.eq(5));
    collection("repeated", "items").deleteOne(Filters.eq(0));
    collection("catalog", "stores").deleteMany(Filters.in("_id", "8", "9"));
    collection("catalog", "stores").insertOne(Document.parse("{_id: 8, name: 'added'}"));
    start();
    collection("shop", "orders").updateOne(Filters.eq(1), Updates.set("total", 100));
    collection("catalog", "stores").updateOne(Filters.eq("7"), Updates.set("name", "changed"));
    relay.awaitDelivered(now());
  }

  private void assertFixtureHasTheFormats() throws SQLException {
    for (String target : TARGETS) {
      assertThat(query(target, "rest", "SELECT format FROM millrace_state")).containsExactly("4");
      assertThat(query(target, "repeated", "SELECT format FROM millrace_state"))
          .containsExactly("5");
    }
    assertThat(get("stores/_mapping").findPath("_meta").at("/millrace/format").asInt())
        .isEqualTo(2);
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
  void columnsAndTheirRestGiveTheWholeDocuments(String target) throws Exception {
    assertResumedWithoutSnapshot("rest_" + target);
    assertHas(image(target, "rest"), database("shop"), "orders", "customers");
    assertThat(query(target, "rest", "SELECT document FROM orders"))
        .noneMatch(rest -> rest.contains("total"))
        .anyMatch(rest -> rest.contains("unknown"));
    assertThat(ask("rest_" + target, "verify")).contains("\"documents\":12,");
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void aKilledSnapshotKeepsTheRowsThatItFoundUnchanged(String target) throws Exception {
    String pipeline = "repeated_" + target;
    assertResumed(pipeline);
    awaitConsistent(pipeline);
    assertThat(relay.said()).contains(snapshotLine(pipeline) + "repeated.items resumes");
    assertHas(image(target, "repeated"), database("repeated"), "items");
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void twoPipelinesKeepTheirTablesInOneTarget(String target) {
    assertResumedWithoutSnapshot("shared_" + target);
    assertResumed("views_" + target);
    await()
        .untilAsserted(() ->
            assertHas(
                image(target, "shared"),
                database("shop"),
                "orders",
                "customers",
                "revenue",
                "largest"));
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void theFreshnessOfEachTableAdvances(String target) {
    String advanced =
        "SELECT collection_name FROM millrace_freshness WHERE complete_up_to > '%s'"
            .formatted(releasedFreshness.get(target));
    await()
        .untilAsserted(() ->
            assertThat(query(target, "shared", advanced))
                .containsExactlyInAnyOrder("orders", "customers", "revenue", "largest"));
  }

  /** Numbers have become the more frequent ids, but the text must keep the plain form. */
  @Test
  void aNativeIndexKeepsItsIdsAndItsPosition() {
    assertResumedWithoutSnapshot("search");
    search.call("POST " + PREFIX + "stores/_refresh");
    assertThat(get("stores/_search").at("/hits/hits").values())
        .extracting(hit -> hit.path("_id").asString() + " " + hit.at("/_source/name").asString())
        .containsExactlyInAnyOrder("7 changed", "\"7\" old", "\"8\" added");
    assertThat(ask("search", "verify")).contains("\"documents\":3,");
  }

  private JsonNode get(String path) {
    return JsonMapper.shared().readTree(search.send("GET " + PREFIX + path, new byte[0]));
  }
}
