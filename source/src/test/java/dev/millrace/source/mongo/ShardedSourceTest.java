package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Scanning;
import dev.millrace.source.Source;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.Replica.Mode;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** On a sharded cluster, nothing is removed that the source still has. */
@NeedsServers
@GuardsData
class ShardedSourceTest {
  private static ShardedCluster cluster;

  private final String name = Lab.freshName("shop");
  private final MongoDatabase database = cluster.client().getDatabase(name);
  private final MongoCollection<BsonDocument> users =
      database.getCollection("users", BsonDocument.class);

  @BeforeAll
  static void start() {
    cluster = ShardedCluster.builder().routers(2).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Berlin and Bonn are on one shard, Paris is on the other. */
  @BeforeEach
  void shardUsers() {
    cluster.createDatabase(name);
    cluster.shardCollection(users.getNamespace(), "city", List.of("M"));
  }

  private Replica replica(Mode mode) {
    return new Replica(cluster.uri(), database, mode);
  }

  private static BsonDocument user(int id, String city) {
    return doc("{_id: %d, city: '%s'}".formatted(id, city));
  }

  @ParameterizedTest
  @EnumSource
  void deletesNoDocumentWhoseShardKeyChanges(Mode mode) {
    try (Replica replica = replica(mode);
        ClientSession session = cluster.client().startSession()) {
      users.insertMany(IntStream.range(0, 10).mapToObj(id -> user(id, "Berlin")).toList());
      users.insertOne(doc("{_id: 10}"));
      users.updateOne(user(0, "Berlin"), Updates.set("city", "Bonn"));
      users.updateOne(doc("{_id: 10, city: null}"), Updates.set("city", "Paris"));
      for (int id = 1; id < 10; id++) {
        BsonDocument moved = user(id, "Berlin");
        session.withTransaction(() -> {
          // With an earlier write on the old shard, the insert usually comes before the delete.
          users.updateOne(session, user(0, "Bonn"), Updates.inc("moves", 1));
          return users.updateOne(session, moved, Updates.set("city", "Paris"));
        });
      }
      assertThat(replica.catchUp()).noneMatch(Change.Delete.class::isInstance);
      replica.assertEqualToSource("users", 11);
    }
  }

  @Test
  void keepsTheDeleteOfTheOldKeyForRecordsThatHaveTheShardKey() {
    users.insertOne(user(1, "Berlin"));
    MongoSourceOptions options =
        new MongoSourceOptions(
            cluster.uri(),
            new Scope(name, List.of(), Set.of()),
            Subset.ALL,
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0,
            PrivateFields.NONE,
            new EventRules(doc("{}"), doc("{}"), true, true));
    try (Replica replica = new Replica(options, database)) {
      users.updateOne(user(1, "Berlin"), Updates.set("city", "Paris"));
      assertThat(replica.catchUp()).map(Reading::brief).contains("delete users 1");
    }
  }

  @Test
  void usesThePostImagesThatAShardedCollectionGetsLater() {
    MongoSourceOptions options =
        new MongoSourceOptions(
            cluster.uri(),
            new Scope(name, List.of(), Set.of()),
            Subset.ALL,
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0,
            PrivateFields.NONE,
            EventRules.NONE.preferringImages(true));
    try (Replica replica = new Replica(options, database)) {
      users.insertOne(user(1, "Paris"));
      replica.catchUp();
      database.runCommand(doc("{collMod: 'users', changeStreamPreAndPostImages: {enabled: true}}"));
      users.updateOne(user(1, "Paris"), Updates.set("visits", 1));
      users.deleteOne(doc("{_id: 1}"));
      assertThat(replica.catchUp())
          .map(Reading::brief)
          .containsSubsequence("update users 1", "delete users 1");
    }
  }

  /** A small batch size stops the query midway, as a slow shard does. */
  @Test
  void mongosSurvivesIfAClusteredCollectionIsReplacedDuringALookup() {
    MongoCollection<BsonDocument> events = database.getCollection("events", BsonDocument.class);
    database.runCommand(doc("{create: 'events', clusteredIndex: {key: {_id: 1}, unique: true}}"));
    cluster.shardCollection(events.getNamespace(), "city", List.of("M"));
    List<BsonDocument> documents =
        IntStream.range(0, 20).mapToObj(id -> user(id, id < 10 ? "Bonn" : "Paris")).toList();
    events.insertMany(documents);
    Namespace namespace = new Namespace(name, "events");
    BsonDocument query =
        new IdQuery(
                namespace,
                documents.stream().map(it -> it.get("_id")).toList(),
                doc("{}"),
                doc("{}"))
            .command(IdQuery.shouldReadOneByOne(cluster.client(), namespace));
    query.getDocument("cursor", query).put("batchSize", new BsonInt32(1));

    try (MongoClient router = MongoClients.create("mongodb://127.0.0.1:" + cluster.routerPort(0));
        ClientSession session = router.startSession()) {
      MongoDatabase through = router.getDatabase(name);
      BsonValue cursor =
          through.runCommand(session, query, BsonDocument.class).getDocument("cursor").get("id");
      events.drop();
      events.insertMany(documents);
      BsonDocument more =
          new BsonDocument("getMore", cursor).append("collection", new BsonString("events"));

      assertThat(catchThrowable(() -> through.runCommand(session, more)))
          .matches(it -> it == null || it instanceof MongoCommandException, "a reply of mongos");
      assertThat(through.getCollection("events").countDocuments()).isEqualTo(20);
    }
  }

  @Test
  void keepsTheOtherDocumentWithTheSameId() {
    try (Replica replica = replica(Mode.LOOKUP)) {
      users.insertMany(
          List.of(user(1, "Paris"), user(1, "Berlin"), user(2, "Paris"), doc("{_id: 2}")));
      users.deleteOne(user(1, "Berlin"));
      users.deleteOne(doc("{_id: 2, city: null}"));
      cluster.moveChunk(users.getNamespace(), new Document("city", "Berlin"), 1);
      replica.catchUp();
      replica.assertEqualToSource("users", 2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"users", "unsharded"})
  void deliversTheDeleteOfADocumentThatIsInsertedAgain(String collection) {
    MongoCollection<BsonDocument> it = database.getCollection(collection, BsonDocument.class);
    try (Replica replica = replica(Mode.LOOKUP)) {
      it.insertOne(user(1, "Berlin"));
      it.deleteOne(user(1, "Berlin"));
      it.insertOne(user(1, "Berlin"));
      assertThat(replica.catchUp())
          .extracting(change -> change.event().operation())
          .endsWith(Operation.INSERT, Operation.DELETE, Operation.INSERT);
    }
  }

  @Test
  void findsLargeAndMovedDocumentsOfSeveralCollectionsThatAreLookedUpTogether() {
    MongoCollection<BsonDocument> orders = database.getCollection("orders", BsonDocument.class);
    try (Replica replica = replica(Mode.LOOKUP)) {
      users.insertMany(
          List.of(
              user(1, "Berlin"),
              user(2, "Paris").append("data", new BsonBinary(new byte[7_000_000]))));
      orders.insertMany(List.of(user(1, "Berlin"), user(2, "Berlin")));
      orders.updateMany(doc("{}"), Updates.set("n", 1));
      users.updateOne(user(2, "Paris"), Updates.set("n", 1));
      users.updateOne(user(1, "Berlin"), Updates.set("city", "Rome"));
      orders.renameCollection(new MongoNamespace(name, "old_orders"));
      assertThat(replica.catchUp()).noneMatch(Change.Delete.class::isInstance);
      replica.assertEqualToSource("users", 2);
      replica.assertEqualToSource("old_orders", 2);
    }
  }

  @Test
  void aSnapshotHasOneRowOfEachIdAndEnds() {
    users.insertMany(
        List.of(user(1, "Berlin"), user(1, "Paris"), user(2, "Berlin"), user(2, "Paris")));
    try (CopySource source =
        new MongoSourceOpener(Replica.options(cluster.uri(), name, Mode.LOOKUP))
            .copying(CopyState.Edits.NONE)) {
      Copying copying = Copying.of(source, new Namespace(name, "users"));
      long now = source.now();
      assertThat(Copying.keys(copying.rows(Copying.ALL, now, 10))).containsExactly("1", "2");
      assertThat(
              Copying.keys(copying.rows(new CopySource.Span(new BsonInt32(1), null, null), now, 1)))
          .containsExactly("2");
      assertThat(
              copying.rows(new CopySource.Span(new BsonInt32(2), null, null), now, 10).complete())
          .isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NEVER", "ALWAYS"})
  void findsASharedIdAtTheEndOfAChunk(Scanning.When scans) {
    users.insertMany(List.of(user(1, "Berlin"), user(1, "Paris"), user(2, "Berlin")));
    try (CopySource source =
        new ScanningOpener(
                Replica.options(cluster.uri(), name, Mode.LOOKUP),
                new Scanning(scans, Duration.ofHours(1)),
                Optional.empty())
            .copying(CopyState.Edits.NONE)) {
      Copying copying = Copying.of(source, new Namespace(name, "users"));
      long now = source.now();
      CopySource.Outcome.Rows first = copying.rows(Copying.ALL, now, 1);
      CopySource.Outcome.Rows second =
          copying.rows(new CopySource.Span(first.last(), null, null), now, 1);

      assertThat(List.of(first, second))
          .flatMap(CopySource.Outcome.Rows::sharedIds)
          .containsExactly(new BsonInt32(1));
    }
  }

  @Test
  void findsUpdatedDocumentsAfterARenameAndAMoveToAnotherShard() {
    MongoCollection<BsonDocument> orders = database.getCollection("orders", BsonDocument.class);
    try (Replica replica = replica(Mode.LOOKUP)) {
      for (MongoCollection<BsonDocument> each : List.of(users, orders)) {
        each.insertOne(user(1, "Berlin"));
        each.updateOne(user(1, "Berlin"), Updates.set("n", 1));
        each.renameCollection(
            new MongoNamespace(name, "old_" + each.getNamespace().getCollectionName()));
      }
      orders.insertOne(user(1, "Rome"));
      cluster.run(
          doc(
              "{reshardCollection: '%s.old_users', key: {_id: 1}, numInitialChunks: 1}"
                  .formatted(name)));
      movePrimary();
      replica.catchUp();
      replica.assertEqualToSource("old_users", 1);
      replica.assertEqualToSource("old_orders", 1);
      replica.assertEqualToSource("orders", 1);
    }
  }

  @Test
  void findsUpdatedDocumentsOfACollectionThatIsMovedAndThenRenamed() {
    MongoCollection<BsonDocument> orders = database.getCollection("orders", BsonDocument.class);
    try (Replica replica = replica(Mode.LOOKUP)) {
      orders.insertOne(doc("{_id: 1}"));
      orders.updateOne(doc("{_id: 1}"), Updates.set("n", 1));
      movePrimary();
      orders.renameCollection(new MongoNamespace(name, "old_orders"));
      replica.catchUp();
      replica.assertEqualToSource("old_orders", 1);
    }
  }

  private void movePrimary() {
    cluster.run(new Document("movePrimary", name).append("to", ShardedCluster.shardName(1)));
  }

  /** Before 8.0, MongoDB reports a drop for the move too. */
  @Test
  void tellsARealDropFromMovePrimaryAlsoAfterARestartInItsMidst() {
    MongoCollection<BsonDocument> orders = database.getCollection("orders", BsonDocument.class);
    try (Replica replica = replica(Mode.LOOKUP)) {
      orders.insertOne(doc("{_id: 1}"));
      replica.catchUp();
      movePrimary();
      List<Change.Streamed> moved = replica.catchUp();
      replica.assertEqualToSource("orders", 1);

      if (!moved.isEmpty()) {
        replica.resumeAfter(moved.getFirst().event().position());
      }
      replica.catchUp();
      replica.assertEqualToSource("orders", 1);

      orders.drop();
      orders.insertOne(doc("{_id: 2}"));
      replica.catchUp();
      replica.assertEqualToSource("orders", 1);
    }
  }

  @Test
  void readsThroughALoadBalancerInFrontOfSeveralRouters() {
    try (TcpProxy service =
            TcpProxy.balancing("127.0.0.1", List.of(cluster.routerPort(0), cluster.routerPort(1)));
        Replica replica =
            new Replica(
                "mongodb://" + service.address() + "/?maxIdleTimeMS=1", database, Mode.LOOKUP)) {
      // With that idle time, a pool would take a new connection, and so another mongos, for each
      // command.
      for (int id = 0; id < 3; id++) {
        users.insertOne(user(id, "Paris"));
        users.updateMany(doc("{}"), Updates.inc("n", 1));
        replica.catchUp();
      }
      replica.assertEqualToSource("users", 3);
    }
  }

  @Test
  void reportsAShardThatHangs() {
    try (Replica replica = replica(Mode.LOOKUP)) {
      cluster.shard(1).pause(0);
      try {
        assertThat(failureOf(replica.source()).code()).isEqualTo("MR-SOURCE-SHARD-SILENT");
      } finally {
        cluster.shard(1).resume(0);
      }
      replica.resumeAfter(replica.source().opened());
      users.insertOne(user(1, "Paris"));
      replica.catchUp();
      replica.assertEqualToSource("users", 1);
    }
  }

  private static Failure failureOf(Source source) {
    try {
      for (BooleanSupplier patient = Patience.begin(); patient.getAsBoolean(); ) {
        source.poll(100);
      }
    } catch (MillraceException e) {
      return e.failure();
    }
    throw new AssertionError("the stream does not fail");
  }

  @Test
  void refusesThePositionOfAnotherClusterAndExplainsChangesOfItsShards() {
    try (ShardedCluster other = ShardedCluster.builder().shards(1).auth().start();
        Replica ours = replica(Mode.LOOKUP)) {
      MongoSourceOptions options = Replica.options(other.uri(), name, Mode.LOOKUP);
      Preflight check = new Preflight(options, Optional.empty());
      assertThat(
              check
                  .position(Reading.checkpoint(ours.source(), ours.source().opened()), false)
                  .code())
          .isEqualTo("MR-POSITION-FOREIGN");

      other.createDatabase(name);
      assertThat(check.run()).anyMatch(it -> it.message().contains("periodicNoopIntervalSecs"));
      for (String role : List.of("read", "clusterMonitor")) {
        other.run(
            doc(
                "{createUser: '%s', pwd: 'p', roles: ['%1$s', {role: 'read', db: '%s'}]}"
                    .formatted(role, name)));
        List<Finding> findings =
            new Preflight(
                    Replica.options(other.uri(role, "p", name), name, Mode.LOOKUP),
                    Optional.empty())
                .run();
        assertThat(findings)
            .noneMatch(it -> it.level() == Finding.Level.FAULT)
            .filteredOn(it -> it.code().equals("MR-SOURCE-CLUSTER-UNKNOWN"))
            .hasSize(role.equals("read") ? 1 : 0);
      }
      try (Replica replica =
          new Replica(other.uri(), other.client().getDatabase(name), Mode.LOOKUP)) {
        Position start = replica.source().opened();
        replica.resumeAfter(start);
        Document remove = new Document("removeShard", ShardedCluster.shardName(other.addShard()));
        assertThat(replica.catchUp()).isEmpty();

        Awaitility.await()
            .until(() -> other.run(remove).getString("state").getValue().equals("completed"));
        Awaitility.await()
            .untilAsserted(() ->
                assertThat(
                        check
                            .position(Reading.checkpoint(replica.source(), start), false)
                            .message())
                    .contains("a shard was removed"));
      }
      try (Replica later =
          new Replica(other.uri(), other.client().getDatabase(name), Mode.LOOKUP)) {
        other.addShard();
        later.resumeAfter(later.source().opened());
        assertThat(later.catchUp()).isEmpty();
      }
    }
  }
}
