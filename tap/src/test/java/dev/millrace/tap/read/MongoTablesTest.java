package dev.millrace.tap.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Namespace;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Subset;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Three members, so that writes are committed while the one that the tap reads from lags. */
@NeedsServers
@GuardsData
class MongoTablesTest {
  private static MongoServers servers;

  private final Namespace name = new Namespace(Lab.freshName("tables"), "orders");
  private final int member = (servers.awaitPrimary() + 1) % servers.size();
  private final MongoCollection<Document> orders =
      servers
          .client()
          .getDatabase(name.database())
          .getCollection(name.collection())
          .withWriteConcern(WriteConcern.MAJORITY);

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().nodes(3).start();
    servers.tagNodes();
    // Otherwise the other secondary may copy from the one that lags.
    servers.reconfigure(it -> it.getDocument("settings").put("chainingAllowed", BsonBoolean.FALSE));
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @AfterEach
  void recover() {
    servers.failPointOff("failCommand");
    servers.resumeReplication(member);
  }

  @Test
  void readsWaitForALaggingSecondary() {
    orders.withWriteConcern(WriteConcern.W3).insertOne(new Document("_id", 1));
    Secondaries tagged =
        new Secondaries(Secondaries.Reads.ALL, List.of(Map.of("node", Integer.toString(member))));
    try (MongoTables tables = new MongoTables(servers.uri(), tagged)) {
      servers.holdReplication(member);
      orders.insertOne(new Document("_id", 2));
      assertThat(whileItLags(() -> tables.greatestId(name))).contains(new BsonInt32(2));

      servers.holdReplication(member);
      orders.insertOne(new Document("_id", 3));
      try (Tables.Ordered read =
          whileItLags(() -> tables.inOrder(name, "_id", null, true, Subset.ALL))) {
        assertThat(read.read()).hasSize(3);
      }
    }
  }

  /**
   * An Atlas Free or Flex cluster refuses the option {@code authorizedDatabases} with this code.
   */
  @Test
  void listsTheDatabasesWithoutTheOptionThatAtlasRefuses() {
    orders.insertOne(new Document("_id", 1));
    servers.failPoint(
        "failCommand",
        BsonDocument.parse("{times: 1}"),
        BsonDocument.parse(
            "{errorCode: 8000, appName: 'millrace', failCommands: ['listDatabases']}"));
    try (MongoTables tables = new MongoTables(servers.uri(), Secondaries.NONE)) {
      assertThat(tables.databases(Optional.empty())).contains(name.database());
    }
  }

  /** The member catches up only when the read waits on it, or has ended without waiting. */
  private <T> T whileItLags(Supplier<T> read) {
    CompletableFuture<T> result =
        CompletableFuture.supplyAsync(read, work -> new Thread(work).start());
    BsonDocument running =
        BsonDocument.parse(
            "{currentOp: 1, 'command.find': {$exists: true}, 'command.$db': '%s'}"
                .formatted(name.database()));
    await()
        .until(() -> result.isDone() || !servers.run(member, running).getArray("inprog").isEmpty());
    servers.resumeReplication(member);
    return result.join();
  }
}
