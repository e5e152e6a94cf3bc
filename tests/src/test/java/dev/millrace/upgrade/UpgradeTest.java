package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.lab.MongoImage;
import dev.millrace.targets.kafka.CommittedRecords;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * This version opens whatever a released one stored, continues without a new snapshot, and ends
 * with what the source has. {@code OffsetsUpgradeTest} does the same for Kafka Connect.
 */
@NeedsServers
@GuardsData
class UpgradeTest {
  @Nested
  class From53cccbb extends UpgradeCases {
    From53cccbb() {
      super("53cccbb");
    }

    @Test
    void aMongoDbContinues() throws Exception {
      assertContinued("mongodb");
      assertComplete("mongodb", () -> MongoImage.read(released.mongo.client(), "mirror", "shop"));
    }
  }

  @Nested
  class FromB2a37788 extends UpgradeCases {
    FromB2a37788() {
      super("b2a37788");
    }

    @Override
    void changeWhileNoneRuns() {
      collection("wide", "c1").insertOne(new Document("_id", "new"));
      MongoCollection<Document> orders = collection("typed", "orders");
      orders.updateOne(
          Filters.eq("changed"),
          Document.parse("{$set: {total: 30, version: 'second', items: [{sku: 'c', amount: 3}]}}"));
      orders.deleteOne(Filters.eq("deleted"));
      orders.insertOne(
          Document.parse("{_id: 'new', custNo: 8, total: 'free', zip: '01067', note: 'gift'}"));
    }

    @Test
    void aMongoDbContinuesWithItsDeadLetters() throws Exception {
      assertContinued("mongodb");
      assertThat(ask("mongodb", "deadletters", "list"))
          .contains("shop.narrow", "MR-MONGODB-VALIDATOR", "2 dead letters");
      released
          .mongo
          .client()
          .getDatabase("mirror")
          .runCommand(Document.parse("{collMod: 'narrow', validator: {}}"));
      ask("mongodb", "deadletters", "replay", "--all");
      assertComplete("mongodb", () -> MongoImage.read(released.mongo.client(), "mirror", "shop"));
    }

    @Test
    void kafkaContinues() throws Exception {
      assertContinued("kafka");
      assertThat(ask("kafka", "deadletters", "list"))
          .contains("shop.narrow", "101", "MR-KAFKA-TOO-LARGE", "1 dead letter");
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers()))) {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "shop");
        AlterConfigOp noLimit =
            new AlterConfigOp(
                new ConfigEntry("max.message.bytes", ""), AlterConfigOp.OpType.DELETE);
        admin.incrementalAlterConfigs(Map.of(topic, List.of(noLimit))).all().get();
      }
      // The broker applies the setting a moment later.
      await()
          .untilAsserted(() -> {
            ask("kafka", "deadletters", "replay", "--all");
            assertThat(ask("kafka", "deadletters", "list")).contains("no dead letters");
          });
      assertComplete("kafka", () -> CommittedRecords.image(withOneRefresh()));
    }

    /** The replay and the automatic retry can both send the dead letter's document. */
    private List<ConsumerRecord<String, String>> withOneRefresh() {
      Set<String> refreshed = new HashSet<>();
      return CommittedRecords.of(brokers(), "shop").stream()
          .filter(
              it -> !String.valueOf(it.value()).contains("\"renewed\"") || refreshed.add(it.key()))
          .toList();
    }

    @Test
    void aPositionThatRefersToAnEarlierRecordOfTheStateTopicIsRead() throws Exception {
      assertThat(CommittedRecords.of(brokers(), "millrace.wide"))
          .filteredOn(it -> it.key().matches("state|position"))
          .extracting(it -> BsonDocument.parse(it.value()))
          .filteredOn(it -> it.getNumber("term").intValue() == 1)
          .last()
          .as("the last state of the released version")
          .matches(it -> it.containsKey("copyAt"));
      assertResumed("wide");
      await().until(() -> pipeline("wide").at("/copy/commit/consistent").asBoolean());
      // Each of the other 19 collections had one document, and one is new.
      int documents = (int) collection("wide", "c0").countDocuments() + 20;
      await()
          .untilAsserted(() ->
              assertThat(CommittedRecords.of(brokers(), "wide"))
                  .extracting(ConsumerRecord::key)
                  .hasSize(documents)
                  .doesNotHaveDuplicates()
                  .endsWith("wide.c1/new"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"typed_postgres", "typed_sqlite"})
    void columnsKeepTheirNamesAndTypes(String pipeline) throws Exception {
      assertResumed(pipeline);
      assertThat(pipeline(pipeline).path("events").asLong()).isEqualTo(3);
      assertThat(
              rows(
                  pipeline,
                  "SELECT id, customer, total, zip, address__city, version_, note FROM orders ORDER BY id"))
          .containsExactly(
              "changed 7 30 75001 Paris second null",
              "kept 7 10 75001 Paris first null",
              "new 8 null 01067 null null gift");
      assertThat(rows(pipeline, "SELECT id FROM orders WHERE _mismatches IS NOT NULL"))
          .containsExactly("new");
      assertThat(
              rows(
                  pipeline,
                  "SELECT DISTINCT paid, placed, token, signature, tags FROM orders WHERE id <> 'new'"))
          .as("both versions write each type in the same way")
          .singleElement()
          .asString()
          .doesNotContain("null");
    }

    @ParameterizedTest
    @ValueSource(strings = {"typed_postgres", "typed_sqlite"})
    void childTablesFollowTheirParents(String pipeline) throws SQLException {
      assertThat(
              rows(
                  pipeline,
                  "SELECT parent_id, position, sku, amount FROM orders__items ORDER BY 1, 2"))
          .containsExactly("changed 0 c 3", "kept 0 a 1", "kept 1 b 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"typed_postgres", "typed_sqlite"})
    void aHistoryKeepsItsPastAndContinues(String pipeline) throws SQLException {
      assertThat(rows(pipeline, "SELECT id, total FROM orders_history WHERE valid_to IS NOT NULL"))
          .containsExactlyInAnyOrder("changed 10", "changed 20", "deleted 10");
      assertThat(rows(pipeline, "SELECT id, total FROM orders_history WHERE valid_to IS NULL"))
          .containsExactlyInAnyOrder("changed 30", "kept 10", "new null");
    }

    private String brokers() {
      return variables.get("KAFKA");
    }

    /** Each row as its values with spaces between them. */
    private List<String> rows(String pipeline, String query) throws SQLException {
      String url = pipeline.equals("typed_sqlite") ? sqlite("typed.db") : released.postgres();
      List<String> rows = new ArrayList<>();
      try (Connection connection = DriverManager.getConnection(url)) {
        connection.setSchema("typed");
        try (Statement statement = connection.createStatement();
            ResultSet row = statement.executeQuery(query)) {
          while (row.next()) {
            StringJoiner values = new StringJoiner(" ");
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
              values.add(row.getString(i));
            }
            rows.add(values.toString());
          }
        }
      }
      return rows;
    }
  }
}
