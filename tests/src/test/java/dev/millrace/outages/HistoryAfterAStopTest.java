package dev.millrace.outages;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.testing.GuardsData;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

@GuardsData
class HistoryAfterAStopTest extends RelayFixture {
  @Test
  void hasEachStateIfTheCollectionStoresPostImages() throws Exception {
    mongo()
        .client()
        .getDatabase(database)
        .runCommand(
            BsonDocument.parse(
                "{create: 'orders', changeStreamPreAndPostImages: {enabled: true}}"));
    String pipeline =
        "{name: a, source: {uri: '%s'}, sink: {type: sqlite, file: '%s', collections: {orders: {history: true}}}}"
            .formatted(mongo().uri(database), table());
    Relay relay = relay("history", pipeline);
    relay.run();
    collection("orders").insertOne(BsonDocument.parse("{status: 'new'}"));
    settle(relay);
    relay.terminate();
    for (String status : List.of("paid", "shipped", "returned")) {
      collection("orders").updateOne(Filters.empty(), Updates.set("status", status));
    }
    relay.run();
    settle(relay);

    try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + table());
        Statement statement = file.createStatement();
        ResultSet states =
            statement.executeQuery(
                "SELECT group_concat(DISTINCT status ORDER BY status) FROM orders_history")) {
      assertThat(states.getString(1)).isEqualTo("new,paid,returned,shipped");
    }
  }
}
