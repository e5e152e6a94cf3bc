package dev.millrace.cutover;

import static dev.millrace.cutover.Move.documents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.cli.Ran;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.BackgroundWriter;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A move of two databases to another replica set and back, with the roles of
 * docs/guides/cutover.md.
 */
@NeedsServers
@SystemTest
class RoundTripTest {
  private static final String PASSWORD = "mover-secret";
  private static final Map<String, String> VARIABLES =
      Map.of("OLD_PASSWORD", PASSWORD, "NEW_PASSWORD", PASSWORD);
  private static final String SOURCE_ROLES = "'readAnyDatabase', 'clusterMonitor'";

  @TempDir Path folder;

  @Test
  void movesThereAndBackUnderWritesWithAKillInEachCutover() {
    try (MongoServers old = MongoServers.builder().auth().start();
        MongoServers fresh = MongoServers.builder().auth().start();
        Move move = new Move(folder, old, fresh)) {
      move.defineEverything();
      move.inTarget("{insert: 'stray', documents: [{_id: 1}]}");
      admin(old, "{createUser: 'mover', pwd: '%s', roles: [%s]}".formatted(PASSWORD, SOURCE_ROLES));
      admin(
          fresh,
          "{createUser: 'mover', pwd: '%s', roles: [%s]}"
              .formatted(PASSWORD, targetRoles(move.target)));
      String there =
          move.write(
                  "there.yaml",
                  """
                  pipelines:
                    - name: shop
                      source: {uri: "%s", databases: all, collections: ["%s.*", "crm.*"]}
                      sink: {type: mongodb, uri: "%s", definitions: true, namespaces: {%2$s: %s}}
                  """
                      .formatted(
                          old.uri("mover", PASSWORD, ""),
                          move.source.getName(),
                          fresh.uri("mover", PASSWORD, ""),
                          move.target.getName()))
              .toString();

      String printed = moveUnderWrites(there, old, fresh, () -> {});
      assertThat(printed).doesNotContain(PASSWORD);
      move.assertBothAgree("stray");

      admin(fresh, "{grantRolesToUser: 'mover', roles: [%s]}".formatted(SOURCE_ROLES));
      admin(old, "{grantRolesToUser: 'mover', roles: [%s]}".formatted(targetRoles(move.source)));
      String back = move.write("back.yaml", printed).toString();
      moveUnderWrites(
          back,
          fresh,
          old,
          () -> {
            move.inTarget(
                "{dropIndexes: 'users', index: 'email'}",
                "{collMod: 'users', validator: {}}",
                "{insert: 'users', documents: [{_id: 3, email: 'a@x'}, {_id: 4, email: 4}]}",
                "{collMod: 'team', viewOn: 'users', pipeline: [{$match: {_id: 3}}]}",
                "{insert: 'log', documents: [{_id: 1, line: 5}]}",
                "{insert: 'weather', documents: [{_id: 2, at: {$date: '2026-01-02T00:00:00Z'}, city: 'Rome'}]}",
                "{aggregate: 'users', pipeline: [{$out: 'later'}], cursor: {}}");
            move.target
                .getCollection("legacy")
                .renameCollection(new MongoNamespace(move.target.getName(), "older"));
            await().until(() -> documents(move.source, "older").size() == 1);
          });
      move.assertBothAgree("stray");
    }
  }

  private static String targetRoles(MongoDatabase shop) {
    return Stream.of(shop.getName(), "crm")
        .map("{role: 'readWrite', db: '%1$s'}, {role: 'dbAdmin', db: '%1$s'}"::formatted)
        .collect(Collectors.joining(", ", "", ", {role: 'readWrite', db: 'millrace'}"));
  }

  /** Returns the way back. */
  private String moveUnderWrites(
      String file, MongoServers from, MongoServers to, Runnable release) {
    MongoDatabase crm = from.client().getDatabase("crm");
    crm.runCommand(
        BsonDocument.parse(
            "{createIndexes: 'people', indexes: [{name: 'n', key: {n: 1}, unique: true}]}"));
    BackgroundWriter writer = startWriting(crm);
    try (Relay relay = program("run", file).inThisJvm()) {
      try {
        relay.run();
        release.run();
        relay.awaitEvents(100);
      } finally {
        writer.stop();
      }
      relay.until(
          "consistent", true, () -> relay.pipeline(0).at("/copy/commit/consistent").asBoolean());
      succeeded(cutover(file, "--dry-run"));
      killAfterTheEnd(file, to);
    }
    Ran done = succeeded(cutover(file));
    assertThat(done.err()).contains("earlier cut-over").doesNotContain("not checked");
    MongoDatabase copy = to.client().getDatabase("crm");
    assertThat(documents(copy, "people")).isNotEmpty().isEqualTo(documents(crm, "people"));
    assertThat(Move.indexes(copy, "people").get("n")).containsKey("unique");
    return done.out();
  }

  /** Passes unique values from one document to another. */
  private static BackgroundWriter startWriting(MongoDatabase crm) {
    MongoCollection<Document> people = crm.getCollection("people");
    Random random = new Random(1);
    return BackgroundWriter.start(round -> {
      Document value = new Document("n", random.nextInt(20));
      people.deleteOne(value);
      people.replaceOne(
          Filters.eq("_id", random.nextInt(20)), value, new ReplaceOptions().upsert(true));
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    });
  }

  /** The capped collection needs a rename. If the kill is late, the error ends the same step. */
  private void killAfterTheEnd(String file, MongoServers target) {
    target.failPoint(
        "failCommand",
        new BsonString("alwaysOn"),
        BsonDocument.parse(
            "{failCommands: ['renameCollection'], blockConnection: true, blockTimeMS: 3000, errorCode: 8}"));
    try (Relay killed = program("cutover", file, "--quiet-for", "100ms")) {
      killed.start();
      killed.awaitSaid("log: copy it within the target");
      killed.kill();
    }
    target.failPointOff("failCommand");
  }

  @Test
  void blocksWritesOnlyIfThePipelineEndsAndNamesMissingRoles() {
    try (MongoServers old = MongoServers.builder().auth().start();
        Move move = new Move(folder, old, Lab.mongo());
        MongoClient application = MongoClients.create(old.uri("mover", PASSWORD, ""))) {
      String shop = move.source.getName();
      admin(
          old,
          "{createUser: 'mover', pwd: '%s', roles: [{role: 'readWrite', db: '%s'}, {role: 'readWrite', db: '%s'}]}"
              .formatted(PASSWORD, shop, move.own));
      move.inSource("{createIndexes: 'users', indexes: [{name: 'n', key: {n: 1}, unique: true}]}");
      MongoCollection<Document> users = application.getDatabase(shop).getCollection("users");
      users.insertOne(new Document("n", 1));
      move.connectWith(old.uri("mover", PASSWORD, shop), Lab.mongo().uri());
      move.configure("", "definitions: true,");
      Relay there = move.run();
      there.until(
          "consistent", true, () -> there.pipeline(0).at("/copy/commit/consistent").asBoolean());
      assertThat(move.cutover("--dry-run", "--block-writes").err())
          .contains("MR-USAGE", "setUserWriteBlockMode");
      admin(
          old,
          "{createRole: 'block', roles: [], privileges: [{resource: {cluster: true}, actions: ['setUserWriteBlockMode']}]}");
      admin(old, "{grantRolesToUser: 'mover', roles: ['block']}");

      move.inTarget("{insert: 'users', documents: [{_id: 'stray', n: 2}]}");
      assertThat(move.cutover("--block-writes").err())
          .contains("MR-CUTOVER-INCOMPLETE", "accepts writes again");
      users.insertOne(new Document("_id", "stray").append("n", 2));
      Ran done = succeeded(move.cutover("--block-writes"));
      assertThat(done.err())
          .contains("still blocks writes", "global: false", "not checked: open transactions");
      there.stop();
      assertThatThrownBy(() -> users.insertOne(new Document("n", 3)))
          .hasMessageContaining("blocked");

      try (Relay back =
          program("run", move.write("back.yaml", done.out()).toString()).inThisJvm()) {
        back.start();
        back.until("naming the block", true, () -> back.detail().contains("global: false"));
        admin(old, "{setUserWriteBlockMode: 1, global: false}");
        assertThat(back.awaitStopped()).contains("MR-MONGODB-WAY-BACK", "`dbAdmin`");
      }
      assertThat(Move.indexes(move.source, "users").get("n")).containsKey("unique");
    }
  }

  private Relay program(String command, String... arguments) {
    return new Relay(folder, Lab.freshName(command), VARIABLES, command, arguments);
  }

  private static Ran cutover(String file, String... options) {
    return Ran.with(
        VARIABLES,
        Stream.concat(Stream.of("cutover", file, "--quiet-for", "100ms"), Stream.of(options))
            .toList());
  }

  private static Ran succeeded(Ran ran) {
    assertThat(ran.code()).as(ran.err()).isZero();
    return ran;
  }

  private static void admin(MongoServers servers, String command) {
    servers.client().getDatabase("admin").runCommand(BsonDocument.parse(command));
  }
}
