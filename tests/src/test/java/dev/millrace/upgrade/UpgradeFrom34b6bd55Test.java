package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Comparison;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.Record;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** As {@link UpgradeTest}, for Iceberg's tables and state, the audit's progress and cut-overs. */
@NeedsServers
@GuardsData
class UpgradeFrom34b6bd55Test extends UpgradeFixture {
  /** The rows of the table {@code orders} before the upgrade, by pipeline and id. */
  private final Map<String, Map<String, Record>> ordersBefore = new HashMap<>();

  private List<Record> pendingState;

  @BeforeAll
  void upgrade(@TempDir Path folder) throws Exception {
    restore("34b6bd55", folder);
    variables.put("AUDIT_RATE", "10000");
    for (String pipeline : List.of("lake", "pending")) {
      ordersBefore.put(pipeline, orders(pipeline));
    }
    pendingState = rows("pending", "millrace_state_pending");
    MongoCollection<Document> orders = collection("shop", "orders");
    orders.updateOne(Filters.eq("changed"), Updates.set("total", 30));
    orders.deleteOne(Filters.eq("deleted"));
    // Its data file has a deleted row already.
    collection("shop", "new_name").deleteOne(Filters.eq(1));
    start();
    orders.insertOne(new Document("_id", "new").append("note", "gift"));
    relay.awaitDelivered(now());
  }

  @ParameterizedTest
  @ValueSource(strings = {"lake", "pending"})
  void icebergContinuesWithoutASnapshot(String pipeline) throws Exception {
    assertResumed(pipeline);
    assertThat(pipeline(pipeline).path("events").asLong()).isEqualTo(4);
    assertThat(orders(pipeline).get("kept").getField("version"))
        .isEqualTo(ordersBefore.get(pipeline).get("kept").getField("version"));
    try (IcebergImage lake = released.lake(pipeline)) {
      Comparison found = Comparison.compare(released.mongo.client(), "shop", lake.read());
      assertThat(found.equal() && found.exactlyOnceInOrder()).as("%s", found).isTrue();
      assertThat(found.documents()).isGreaterThan(100);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lake", "pending"})
  void icebergColumnsKeepTheirTypesAndValues(String pipeline) throws IOException {
    Record before = ordersBefore.get(pipeline).get("changed");
    Map<String, Record> orders = orders(pipeline);
    Record after = orders.get("changed");
    assertThat(after.struct().fields()).containsAll(before.struct().fields());
    for (String column :
        List.of("paid", "placed", "token", "signature", "tags", "address", "version_")) {
      assertThat(after.getField(column)).as(column).isNotNull().isEqualTo(before.getField(column));
    }
    assertThat(after.getField("total")).isEqualTo(30L);
    assertThat(orders.get("new").getField("note")).isEqualTo("gift");
  }

  @Test
  void anInterruptedIcebergCommitIsCompletedAndSoftDeletesStay() throws IOException {
    assertThat(pendingState).singleElement().asString().containsPattern("\"pending\": ?\\{");
    assertThat(ordersBefore.get("pending")).doesNotContainKey("in the commit");
    Map<String, Record> orders = orders("pending");
    assertThat(orders).containsKey("in the commit");
    assertThat(orders.keySet())
        .filteredOn(id -> orders.get(id).getField("deleted_at") != null)
        .containsExactlyInAnyOrder("deleted early", "deleted in the commit", "deleted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"audit_iceberg", "audit_postgres", "audit_sqlite", "audit_mongodb"})
  void anAuditKeepsItsResultsAndContinuesItsPass(String pipeline) throws Exception {
    assertResumed(pipeline);
    String path = "api/pipelines/%s/audit?search=".formatted(pipeline);
    relay.until(
        "checked",
        true,
        () -> relay.get(path + "large").at("/collections/0").hasNonNull("checked"));
    assertThat(relay.get(path + "large").at("/collections/0/verdict").asString())
        .isEqualTo("equal");
    JsonNode before = new JsonMapper().readTree(released.file("audits.json")).path(pipeline);
    JsonNode after = relay.get(path + "small");
    for (String part :
        List.of("/collections/0/verdict", "/collections/0/checked", "/differences")) {
      assertThat(after.at(part)).as(part).isEqualTo(before.requiredAt(part));
    }
    assertThat(after.path("documents").asLong()).as("the rest of 1,000").isBetween(1L, 999L);
    assertThat(pipeline(pipeline).path("events").asLong()).isZero();
  }

  @Test
  void anIndexThatThePipelineCreatedIsStillItsOwn() {
    assertResumed("moving");
    assertThat(indexes("moving_copy")).contains("n_1");
    collection("moving", "users").dropIndex("n_1");
    relay.until("without the index", true, () -> !indexes("moving_copy").contains("n_1"));
  }

  @Test
  void aCutoverContinuesAfterTheEndOfItsPipeline() {
    assertCannotStart("ended");
    assertThat(millrace("cutover", file("ended.yaml"))).contains("ended-back");
    MongoCollection<Document> users = collection("ended_copy", "users");
    assertThat(users.countDocuments()).isEqualTo(5);
    assertThatThrownBy(() -> users.insertOne(new Document("n", 1)))
        .hasMessageContaining("duplicate key");
    assertThatThrownBy(() -> users.insertOne(new Document("n", -1)))
        .hasMessageContaining("failed validation");
  }

  @Test
  void aCompleteCutoverStaysCompleteAndHasItsWayBack() throws IOException {
    assertCannotStart("moved");
    assertThat(millrace("cutover", file("moved.yaml")))
        .isEqualTo(Files.readString(released.file("way-back.yaml")));
  }

  private void assertCannotStart(String pipeline) {
    try (Relay again = relayFor(pipeline + ".yaml")) {
      again.start();
      assertThat(again.awaitStopped()).contains("MR-MONGODB-CUT-OVER");
    }
  }

  private List<String> indexes(String database) {
    return collection(database, "users")
        .listIndexes()
        .map(it -> it.getString("name"))
        .into(new ArrayList<>());
  }

  private List<Record> rows(String pipeline, String table) throws IOException {
    List<Record> rows = new ArrayList<>();
    try (IcebergImage lake = released.lake(pipeline)) {
      IcebergImage.forEachRow(
          lake.catalog().loadTable(TableIdentifier.of(pipeline, table)), rows::add);
    }
    return rows;
  }

  private Map<String, Record> orders(String pipeline) throws IOException {
    return rows(pipeline, "orders").stream()
        .collect(Collectors.toMap(it -> it.getField("id").toString(), it -> it));
  }
}
