package dev.millrace.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class MongoServersTest {
  @BeforeAll
  static void needsServers() {
    assumeFalse(Lab.serversSkipped(), "servers=skip");
  }

  @Test
  void oneNodeKeepsItsDataWhenKilledAndRestarted() {
    Path log;
    try (MongoServers servers = MongoServers.replicaSet()) {
      log = servers.logFile(0);
      MongoCollection<Document> collection =
          servers.client().getDatabase("test").getCollection("kept");
      collection.insertOne(new Document("_id", 1));
      long before = servers.pid(0);
      servers.kill(0);
      assertThat(servers.isAlive(0)).isFalse();
      assertThat(servers.primaryIndex()).isEqualTo(-1);
      servers.restart(0);
      assertThat(servers.awaitPrimary()).isEqualTo(0);
      assertThat(servers.pid(0)).isNotEqualTo(before);
      assertThat(collection.countDocuments()).isEqualTo(1);
      servers.pause(0);
      assertThat(servers.primaryIndex()).isEqualTo(-1);
      servers.resume(0);
      servers.awaitHealthy();
    }
    assertThat(Files.exists(log)).isFalse();
  }

  @Test
  void threeNodesElectAnotherPrimaryWhenTheirsIsKilled() {
    try (MongoServers servers = MongoServers.builder().nodes(3).quickElections().start()) {
      MongoCollection<Document> collection =
          servers.client().getDatabase("test").getCollection("kept");
      collection.insertOne(new Document("_id", 1));
      int first = servers.primaryIndex();
      servers.kill(first);
      int second = servers.awaitPrimary();
      assertThat(second).isNotEqualTo(first);
      collection.insertOne(new Document("_id", 2));
      servers.restart(first);
      servers.awaitHealthy();
      assertThat(collection.countDocuments()).isEqualTo(2);
    }
  }

  @Test
  void failPointsHitTheNamedCommandAndEnd() {
    MongoServers servers = Lab.mongo();
    servers.failPoint(
        "failCommand",
        new BsonDocument("times", new BsonInt32(1)),
        BsonDocument.parse("{failCommands: ['count'], errorCode: 8000}"));
    MongoCollection<Document> collection =
        servers.client().getDatabase(Lab.freshName("fail")).getCollection("c");
    assertThatThrownBy(collection::estimatedDocumentCount)
        .isInstanceOfSatisfying(MongoException.class, e -> assertThat(e.getCode()).isEqualTo(8000));
    servers.failPointOff("failCommand");
    assertThat(collection.estimatedDocumentCount()).isZero();
  }

  @Test
  void authenticationDemandsAUserAndRootMayDoEverything() {
    try (MongoServers servers = MongoServers.builder().auth().start()) {
      servers.client().getDatabase("test").getCollection("c").insertOne(new Document());
      servers.runOnPrimary(
          BsonDocument.parse(
              "{createUser: 'reader', pwd: 'pw', roles: [{role: 'read', db: 'other'}]}"));
      try (MongoClient reader = MongoClients.create(servers.uri("reader", "pw", "test"))) {
        assertThatThrownBy(() -> reader.getDatabase("test").getCollection("c").find().first())
            .isInstanceOfSatisfying(
                MongoException.class, e -> assertThat(e.getCode()).isEqualTo(13));
      }
    }
  }

  /** The fail point keeps the server in the moment between its election and its first snapshot. */
  @Test
  void aRestartedNodeIsNotPrimaryUntilItAcceptsTheClientsOfItsLastStart(@TempDir Path folder)
      throws IOException {
    Path settings = Files.writeString(folder.resolve("mongod.yaml"), "setParameter: {}");
    try (MongoServers servers =
        MongoServers.builder().auth().arguments("--config", settings.toString()).start()) {
      MongoCollection<Document> collection =
          servers.client().getDatabase("test").getCollection("c");
      collection.insertOne(new Document());
      Files.writeString(
          settings, "setParameter: {failpoint.disableSnapshotting: '{mode: \"alwaysOn\"}'}");
      servers.kill(0);
      servers.restart(0);
      try (MongoClient newClient = MongoClients.create(servers.uri())) {
        MongoDatabase admin = newClient.getDatabase("admin");
        // The driver waits for the election.
        admin.runCommand(new Document("ping", 1));
        assertThatThrownBy(() -> collection.insertOne(new Document()))
            .isInstanceOfSatisfying(
                MongoException.class, e -> assertThat(e.getCode()).isEqualTo(211));
        assertThat(servers.primaryIndex()).isEqualTo(-1);
        admin.runCommand(
            Document.parse("{configureFailPoint: 'disableSnapshotting', mode: 'off'}"));
        admin.runCommand(Document.parse("{appendOplogNote: 1, data: {}}"));
      }
      servers.awaitPrimary();
      collection.insertOne(new Document());
      assertThat(collection.countDocuments()).isEqualTo(2);
    }
  }

  @Test
  void startsStandaloneAndUninitiatedServers() {
    try (MongoServers standalone =
            MongoServers.builder().kind(MongoServers.Kind.STANDALONE).start();
        MongoServers uninitiated =
            MongoServers.builder().kind(MongoServers.Kind.UNINITIATED).start()) {
      BsonDocument hello = BsonDocument.parse("{hello: 1}");
      assertThat(standalone.run(0, hello)).doesNotContainKey("setName");
      assertThat(uninitiated.run(0, hello)).containsKey("isreplicaset");
      assertThat(standalone.client().getDatabase("a").getCollection("b").countDocuments()).isZero();
      assertThat(uninitiated.uri("a")).contains("replicaSet=lab");
    }
  }

  @Test
  void reportsWhyAServerRejectsItsArguments() {
    assertThatThrownBy(() -> MongoServers.builder().arguments("--nonsense").start())
        .isInstanceOfSatisfying(
            ServerUnavailable.class,
            e -> assertThat(e.code()).isEqualTo(ServerUnavailable.NOT_STARTED))
        .hasMessageContaining("nonsense");
  }
}
