package dev.millrace.cutover;

import static dev.millrace.cutover.Move.documents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.cli.Ran;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.testing.BackgroundWriter;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Moves that need servers of their own, above all a sharded cluster with MongoDB 8.0. */
@NeedsServers
@EnabledIfSystemProperty(named = "full", matches = "true")
@SystemTest
class MoveToShardsTest {
  private static ShardedCluster shards;

  @TempDir Path folder;

  @BeforeAll
  static void start() {
    shards = ShardedCluster.builder().binary(Binaries.system().mongod("8.0")).start();
  }

  @AfterAll
  static void stop() {
    shards.close();
  }

  @Test
  void movesFromA60ReplicaSetUnderWritesWithAKillDuringTheCutover() throws Exception {
    try (MongoServers old =
            MongoServers.builder().binary(Binaries.system().mongod("6.0")).auth().start();
        Move move = new Move(folder, old, shards)) {
      move.defineEverything();
      move.inSource(
          "{createIndexes: 'orders', indexes: [{name: 'region_1', key: {region: 1}}, {name: 'number', key: {region: 1, number: 1}, unique: true}]}");
      shards.createDatabase(move.target.getName());
      shards.shardCollection(
          new MongoNamespace(move.target.getName(), "orders"), "region", List.of("m"));
      move.configure("", "definitions: true,");

      AtomicInteger written = new AtomicInteger();
      BackgroundWriter writer = startWriting(move.source.getCollection("orders"), written);
      Relay relay = move.program("run", move.file());
      try {
        relay.run();
        relay.awaitEvents(300);
        move.inSource(
            "{createIndexes: 'orders', indexes: [{name: 'later', key: {later: 1}, expireAfterSeconds: 60}]}",
            "{dropIndexes: 'users', index: 'spread'}",
            "{aggregate: 'users', pipeline: [{$set: {team: 1}}, {$out: 'users'}], cursor: {}}");
        assertThat(move.cutover().err()).contains("MR-CUTOVER-WRITES");
        relay.awaitEvents(relay.events() + 100);
        relay.kill();
        int atKill = written.get();
        await().until(() -> written.get() > atKill + 50);
      } finally {
        writer.stop();
      }

      // The capped collection needs a rename, so the command stops there with half of its work
      // done. Turning the fail point off waits for the whole block. If the kill comes too late, the
      // error has ended the command at the same step.
      move.failPoint(
          "alwaysOn",
          "failCommands: ['renameCollection'], blockConnection: true, blockTimeMS: 15000, errorCode: 8,");
      Relay killed = move.program("cutover", move.file(), "--quiet-for", "1s");
      killed.start();
      killed.until(
          "at the rename", false, () -> killed.said().contains("log: copy it within the target"));
      await()
          .until(() ->
              Move.options(move.target).keySet().stream()
                  .anyMatch(name -> name.startsWith("tmp.millrace.")));
      killed.kill();
      move.failPoint("off", "");

      Ran done = move.cutover();
      assertThat(done.code()).as(done.err()).isZero();
      assertThat(done.err()).contains("earlier cut-over", "admin.root");
      move.assertBothAgree();

      assertThat(done.out() + done.err())
          .contains("${OLD_PASSWORD}")
          .doesNotContain(MongoServers.ROOT_PASSWORD);
      move.inTarget("{insert: 'orders', documents: [{_id: 'back', region: 'x', number: -1}]}");
      move.program("run", move.write("back.yaml", done.out()).toString()).inThisJvm().run();
      await()
          .untilAsserted(() ->
              assertThat(documents(move.source, "orders"))
                  .isEqualTo(documents(move.target, "orders")));
    }
  }

  /** Inserts, deletes, and changes shard keys so that documents move between the shards. */
  private static BackgroundWriter startWriting(
      MongoCollection<Document> orders, AtomicInteger written) {
    Random random = new Random(1);
    return BackgroundWriter.start(round -> {
      int id = random.nextInt(200);
      if (random.nextInt(10) == 0) {
        orders.deleteOne(Filters.eq("_id", id));
      } else {
        Document order =
            new Document("region", random.nextBoolean() ? "east" : "west")
                .append("number", written.get());
        orders.replaceOne(Filters.eq("_id", id), order, new ReplaceOptions().upsert(true));
      }
      written.incrementAndGet();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    });
  }

  @Test
  void needsOnlyTheRolesThatTheManualNames() {
    try (MongoServers servers = MongoServers.builder().auth().start();
        Move move = new Move(folder, servers, servers)) {
      String from = move.source.getName();
      String to = move.target.getName();
      move.defineEverything();
      move.inSource("{createUser: 'reader', pwd: 'one', roles: ['read']}");
      move.inTarget(
          "{createUser: 'writer', pwd: 'two', roles: ['readWrite', {role: 'readWrite', db: '%s'}]}"
              .formatted(move.own));
      String hosts = "127.0.0.1:" + servers.port(0);
      move.connectWith(
          "mongodb://reader:one@%s/%s".formatted(hosts, from),
          "mongodb://writer:two@%s/%s".formatted(hosts, to));
      move.configure("", "definitions: true,");
      move.run();

      assertThat(move.cutover().err()).contains("MR-CUTOVER-INCOMPLETE", "`dbAdmin`");
      move.inTarget("{grantRolesToUser: 'writer', roles: ['dbAdmin']}");
      Ran done = move.cutover();
      assertThat(done.code()).as(done.err()).isZero();
      assertThat(done.err()).contains("users: Millrace may not list those of");
      move.assertBothAgree();
    }
  }

  @Test
  void followsShardKeys() {
    try (Move move = new Move(folder, shards, shards)) {
      String from = move.source.getName();
      move.inSource(
          "{createIndexes: 'orders', indexes: [{name: 'number', key: {region: 1, number: 1}, unique: true}]}",
          "{insert: 'orders', documents: [{_id: 1, region: 'east', number: 1}]}",
          "{createIndexes: 'users', indexes: [{name: 'spread', key: {name: 'hashed'}}]}",
          "{insert: 'users', documents: [{_id: 1, name: 'Ada'}]}",
          "{createIndexes: 'items', indexes: [{name: 'a_1', key: {a: 1}}, {name: 'b_1', key: {b: 1}}]}",
          "{insert: 'items', documents: [{_id: 1, a: 1, b: 1}]}",
          "{create: 'weather', timeseries: {timeField: 'at', metaField: 'city'}}",
          "{insert: 'weather', documents: [{_id: 1, at: {$date: '2026-01-01T00:00:00Z'}, city: 'Oslo'}]}");
      shard("shardCollection", from + ".orders", "{region: 1}");
      shard("shardCollection", from + ".weather", "{city: 1, at: 1}");
      shard("shardCollection", from + ".items", "{a: 1}");
      // As if the source had been resharded.
      shard("shardCollection", move.target.getName() + ".items", "{b: 1}");
      move.configure("", "definitions: true,");
      move.run();
      await()
          .until(() ->
              documents(move.target, "users").size() == 1
                  && documents(move.target, "orders").size() == 1);
      shard("shardCollection", from + ".users", "{name: 'hashed'}");
      shard("refineCollectionShardKey", from + ".orders", "{region: 1, number: 1}");
      await().untilAsserted(() -> assertSameKeys(move, "users", "orders"));

      Ran done = move.cutover();
      assertThat(done.code()).as(done.err()).isZero();
      assertSameKeys(move, "users", "orders", "items", "system.buckets.weather");
      move.assertBothAgree();
    }
  }

  private static void shard(String command, String collection, String key) {
    shards.run(BsonDocument.parse("{%s: '%s', key: %s}".formatted(command, collection, key)));
  }

  private static void assertSameKeys(Move move, String... collections) {
    for (String name : collections) {
      assertThat(key(move.target, name)).as(name).isNotNull().isEqualTo(key(move.source, name));
    }
  }

  private static Object key(MongoDatabase database, String collection) {
    return shards
        .client()
        .getDatabase("config")
        .getCollection("collections")
        .find(Filters.eq("_id", database.getName() + "." + collection))
        .map(it -> it.get("key"))
        .first();
  }
}
