package dev.millrace.cutover;

import static dev.millrace.cutover.Move.documents;
import static dev.millrace.cutover.Move.indexes;
import static dev.millrace.cutover.Move.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import dev.millrace.cli.Ran;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.testing.BackgroundWriter;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Definitions and {@code millrace cutover}, between two databases of one replica set. */
@NeedsServers
@GuardsData
class CutoverTest {
  private static final String ALL = "definitions: true,";

  @TempDir Path folder;
  private Move move;

  @BeforeEach
  void begin() {
    move = new Move(folder, Lab.mongo(), Lab.mongo());
  }

  @AfterEach
  void end() {
    move.failPoint("off", "");
    move.close();
  }

  private void awaitDocuments(String collection) {
    await()
        .untilAsserted(() ->
            assertThat(documents(move.target, collection))
                .isEqualTo(documents(move.source, collection)));
  }

  private void awaitIndexes(String collection, String... names) {
    await()
        .untilAsserted(() -> assertThat(indexes(move.target, collection)).containsOnlyKeys(names));
  }

  /** A collection has its documents before the pipeline stores that its snapshot is complete. */
  private void awaitSnapshots() {
    await()
        .until(() -> {
          BsonDocument state = move.state();
          if (!state.containsKey("checkpoint")) {
            return false;
          }
          CopyState copy = Checkpoint.of(state.getDocument("checkpoint")).copy();
          return copy.listed() && !copy.isAnyPending();
        });
  }

  private static Ran succeeded(Ran ran) {
    assertThat(ran.code()).as(ran.err()).isZero();
    return ran;
  }

  private static void assertRefused(Ran ran, String... texts) {
    assertThat(ran.err()).contains(texts).doesNotContain("is complete");
    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.out()).isEmpty();
  }

  @Test
  void movesEverythingEndsThePipelineAndPrintsAWayBackThatWorks() {
    move.defineEverything();
    move.configure("", ALL);
    Relay relay = move.run();
    awaitDocuments("team");
    awaitSnapshots();
    await()
        .until(() -> options(move.target).keySet().containsAll(List.of("empty", "log", "visits")));
    assertThat(options(move.target).toString() + indexes(move.target, "users").values())
        .contains("hidden", "strength")
        .doesNotContain(
            "validator", "capped", "expireAfterSeconds", "\"sparse\": true, \"unique\"");
    assertThat(indexes(move.target, "users").get("email")).doesNotContainKey("unique");

    assertThat(succeeded(move.cutover("--dry-run")).err())
        .contains("make index email unique", "turn on the validator", "weather: copy it");
    assertThat(options(move.target)).doesNotContainKey("weather");

    Ran done = succeeded(move.cutover());
    assertThat(done.err())
        .contains("not moved: users", "not moved: roles", "not moved: search indexes");
    move.assertBothAgree();
    assertThat(move.target.getCollection("log").find().map(it -> it.get("_id")))
        .containsExactly(3, 7, 5);
    assertThat(relay.awaitStopped()).contains("MR-MONGODB-CUT-OVER");
    relay.stop();
    relay.start();
    assertThat(relay.awaitStopped()).contains("MR-MONGODB-CUT-OVER");
    relay.stop();

    move.inTarget(
        "{insert: 'users', documents: [{_id: 3, email: 'c@x', team: 1}]}",
        "{delete: 'users', deletes: [{q: {_id: 1}, limit: 1}]}",
        "{insert: 'log', documents: [{_id: 1, line: 5}]}",
        "{insert: 'later', documents: [{_id: 1}]}");
    assertThat(succeeded(move.cutover()).out()).isEqualTo(done.out());
    String back = move.write("back.yaml", done.out()).toString();
    move.program("run", back).inThisJvm().run();
    await().until(() -> documents(move.source, "later").size() == 1);
    awaitDocuments("log");
    assertThat(documents(move.source, "users"))
        .isEqualTo(documents(move.target, "users"))
        .hasSize(2);
    assertThat(documents(move.source, "log")).isEqualTo(documents(move.target, "log")).hasSize(3);

    succeeded(Ran.of(List.of("cutover", back, "--quiet-for", "100ms")));
    move.assertBothAgree();
  }

  @Test
  void followsLaterDefinitionsAndDropsOnlyItsOwn() {
    move.inSource(
        "{createIndexes: 'shops', indexes: [{name: 'place', key: {place: '2dsphere'}}, {name: 'a', key: {a: 1}}, {name: 'b', key: {b: 1}}]}",
        "{insert: 'shops', documents: [{_id: 1}]}",
        "{create: 'open', viewOn: 'shops', pipeline: []}",
        "{create: 'report', viewOn: 'shops', pipeline: []}");
    move.configure("", ALL + "on_misfit: stop,");
    Relay relay = move.run();
    awaitDocuments("open");
    awaitDocuments("report");
    awaitSnapshots();
    // A running pipeline could create the index again between these commands.
    relay.stop();
    move.inTarget(
        "{createIndexes: 'shops', indexes: [{name: 'mine', key: {mine: 1}}]}",
        "{dropIndexes: 'shops', index: 'b'}",
        "{createIndexes: 'shops', indexes: [{name: 'b', key: {b: -1}}]}");
    relay.run();
    move.inSource(
        "{dropIndexes: 'shops', index: ['place', 'b']}",
        "{insert: 'shops', documents: [{_id: 2, place: 'unknown'}]}");
    awaitDocuments("shops");

    relay.stop();
    move.inSource(
        "{create: 'draft', collation: {locale: 'fr'}}",
        "{insert: 'draft', documents: [{_id: 1}]}",
        "{createIndexes: 'draft', indexes: [{name: 'c', key: {c: 1}}]}",
        "{collMod: 'shops', index: {name: 'a', hidden: true}}",
        "{createIndexes: 'shops', indexes: [{name: 'late', key: {late: 1}, unique: true, sparse: true}]}",
        "{collMod: 'open', viewOn: 'shops', pipeline: [{$match: {_id: 2}}]}",
        "{drop: 'report'}",
        "{insert: 'report', documents: [{_id: 'a collection'}]}");
    move.source
        .getCollection("draft")
        .renameCollection(new MongoNamespace(move.source.getName(), "menu"));
    relay.run();
    awaitIndexes("menu", "c");
    awaitIndexes("shops", "a", "b", "late", "mine");
    awaitDocuments("open");
    awaitDocuments("report");
    assertThat(options(move.target).get("menu")).isEqualTo(options(move.source).get("menu"));
    assertThat(indexes(move.target, "shops").get("a")).containsKey("hidden");
  }

  @Test
  void theSettingIndexesSurvivesARefillAndCopiesNoLaterIndex() {
    for (String name : List.of("orders", "report")) {
      move.inSource(
          "{createIndexes: '%s', indexes: [{name: 'day', key: {day: 1}}, {name: 'old', key: {old: 1}}]}"
              .formatted(name),
          "{insert: '%s', documents: [{_id: 1, day: 1}]}".formatted(name));
    }
    move.configure("", "indexes: true,");
    Relay relay = move.run();
    awaitSnapshots();
    relay.stop();
    move.inSource(
        "{aggregate: 'report', pipeline: [{$set: {day: 2}}, {$out: 'report'}], cursor: {}}",
        "{createIndexes: 'orders', indexes: [{name: 'later', key: {later: 1}}]}",
        "{dropIndexes: 'orders', index: 'old'}");
    relay.run();
    awaitDocuments("report");
    awaitIndexes("report", "day", "old");
    awaitIndexes("orders", "day");
  }

  @Test
  void runsThePipelineItselfAndContinuesAfterAFailureBehindItsEnd() {
    move.defineEverything();
    move.configure("", "");
    Relay relay = move.run();
    awaitDocuments("legacy");
    relay.stop();
    move.inSource("{insert: 'users', documents: [{_id: 3, email: 'c@x'}]}");

    move.failPoint("alwaysOn", "failCommands: ['renameCollection'], errorCode: 8,");
    assertRefused(move.cutover(), "this command runs it", "MR-CUTOVER-UNFINISHED");
    move.failPoint("off", "");
    move.inSource("{insert: 'users', documents: [{_id: 4, email: 'late@x'}]}");
    assertRefused(move.cutover(), "MR-CUTOVER-LATE-WRITES", "users");
    relay.start();
    assertThat(relay.awaitStopped()).contains("MR-MONGODB-CUT-OVER");

    move.inSource("{delete: 'users', deletes: [{q: {_id: 4}, limit: 1}]}");
    succeeded(move.cutover("--ignore-late-writes"));
    move.assertBothAgree();
  }

  @Test
  void refusesWithWritesDifferencesDeadLettersOrASuspensionAndLeavesThePipelineRunning()
      throws InterruptedException {
    move.inSource("{insert: 'users', documents: [{_id: 1}]}");
    move.inTarget(
        "{create: 'strict', validator: {valid: true}}",
        "{create: 'taken', viewOn: 'users', pipeline: []}");
    move.configure("", ALL);
    Relay relay = move.run();
    awaitDocuments("users");

    BackgroundWriter writer =
        BackgroundWriter.start(round ->
            move.inSource(
                "{update: 'users', updates: [{q: {_id: 1}, u: {$inc: {n: 1}}}], writeConcern: {w: 'majority'}}"));
    try {
      // The next write ends this wait, however long the writer stalls.
      Ran refused = Ran.of(List.of("cutover", move.file(), "--quiet-for", "2m"));
      assertRefused(refused, "MR-CUTOVER-WRITES", "users");
    } finally {
      writer.stop();
    }

    move.inTarget("{insert: 'users', documents: [{_id: 'stray'}]}");
    assertRefused(move.cutover(), "MR-CUTOVER-INCOMPLETE", "stray");

    move.inSource(
        "{insert: 'strict', documents: [{_id: 1}]}", "{insert: 'taken', documents: [{_id: 1}]}");
    relay.awaitSaid("MR-MONGODB-SUSPENDED");
    relay.awaitSaid("dead letters");
    assertRefused(
        move.cutover("--wait", "1ms"),
        "MR-CUTOVER-INCOMPLETE",
        "has dead letters (1)",
        "taken is suspended");
    move.inSource("{insert: 'users', documents: [{_id: 'stray'}, {_id: 2}]}");
    await().until(() -> documents(move.target, "users").size() == 3);
  }

  @Test
  void waitsForARenameThatFollowsTheLastStoredPosition() {
    move.inSource("{insert: 'draft', documents: [{_id: 1}]}");
    move.configure("", ALL);
    move.run();
    awaitSnapshots();
    move.failPoint("alwaysOn", "failCommands: ['renameCollection'], closeConnection: true,");
    move.source
        .getCollection("draft")
        .renameCollection(new MongoNamespace(move.source.getName(), "menu"));
    await().until(() -> move.state().getArray("endings").toString().contains("rename"));

    assertRefused(
        move.cutover("--wait", "1ms"),
        "MR-CUTOVER-BEHIND",
        "still dropping, renaming or deleting old documents of "
            + move.target.getName()
            + ".draft");
  }

  @Test
  void refusesAPipelineThatKeepsTheDocumentsOfDroppedCollections() {
    move.configure("operations: [insert, update, replace, delete],", ALL);
    Ran ran = move.cutover();
    assertThat(ran.err()).contains("`source.operations`");
    assertThat(ran.code()).isEqualTo(2);
  }

  @Test
  void namesWhatAFilterAndAProjectionLeaveBehind() {
    move.inSource("{insert: 'users', documents: [{_id: 1, note: 'a'}, {_id: 2}]}");
    move.configure("filter: {$expr: {$eq: [$_id, 1]}}, projection: {note: 0},", ALL);
    move.run();
    awaitSnapshots();

    assertThat(succeeded(move.cutover()).err())
        .contains(
            "not moved: documents that do not match `source.filter`",
            "not moved: fields that `source.projection` leaves out");
    assertThat(documents(move.target, "users")).containsExactly(BsonDocument.parse("{_id: 1}"));
  }

  @Test
  void namesACollectionThatIsHeldBackInsteadOfWaitingForIt() {
    move.inSource("{insert: 'users', documents: [{_id: 1, email: 'secret@x'}]}");
    move.configure("private: {mask: [Email]},", ALL);
    move.run().awaitSaid("MR-PRIVATE-HELD");

    Ran ran = move.cutover();

    assertThat(ran.err()).contains("MR-CUTOVER-INCOMPLETE", "write email instead of Email");
    assertThat(ran.code()).isNotZero();
    assertThat(documents(move.target, "users")).isEmpty();
  }

  @Test
  void keepsPrivateValuesOutOfDefinitionsAndTimeSeries() {
    move.inSource(
        "{create: 'users', validator: {email: {$ne: 'secret@x'}}}",
        "{insert: 'users', documents: [{_id: 1, email: 'a@x', pin: 1, home: [1, 2]}, {_id: 2, email: 'b@x', pin: 2}]}",
        """
        {createIndexes: 'users', indexes: [
          {name: 'email', key: {email: 1}, unique: true},
          {name: 'pin', key: {pin: 1}, unique: true},
          {name: 'home', key: {home: '2dsphere'}},
          {name: 'boss', key: {n: 1}, partialFilterExpression: {email: 'secret@x'}}]}
        """,
        "{create: 'boss', viewOn: 'users', pipeline: [{$match: {$expr: {$eq: ['$email', 'secret@x']}}}]}",
        "{create: 'logins', timeseries: {timeField: 'at'}}",
        "{insert: 'logins', documents: [{_id: 1, at: {$date: '2026-01-01T00:00:00Z'}, email: 'secret@x'}]}");
    move.configure(
        "private: {hash_key: 0123456789abcdef0123456789abcdef, collections: {'*': {hash: [email, home], mask: [pin]}}},",
        ALL);
    Relay relay = move.run();
    await().until(() -> documents(move.target, "users").size() == 2);

    Ran done = succeeded(move.cutover());
    assertThat(done.err())
        .contains(
            "the validator of",
            "`unique` in index pin",
            "index home",
            "index boss",
            "view ",
            "not moved: the original values of private fields",
            "no rollback");
    assertThat(done.out()).isEmpty();
    Map<String, BsonDocument> indexes = indexes(move.target, "users");
    assertThat(indexes).containsOnlyKeys("email", "pin");
    assertThat(indexes.get("email")).containsKey("unique");
    assertThat(documents(move.target, "logins")).hasSize(1);
    assertThat(done.err() + relay.said() + options(move.target) + documents(move.target, "logins"))
        .doesNotContain("secret@x");
  }

  @Test
  void takesAnExpiryForNoWriteButAnotherDeleteForOne() {
    // The capped collection needs a rename, which lets the cut-over fail behind the pipeline's end.
    move.inSource(
        "{insert: 'sessions', documents: [{_id: 'old', at: {$date: '2001-01-01T00:00:00Z'}}, {_id: 'new', at: {$date: '2101-01-01T00:00:00Z'}}]}",
        "{create: 'log', capped: true, size: 4096}");
    Lab.mongo().runOnPrimary(BsonDocument.parse("{setParameter: 1, ttlMonitorEnabled: false}"));
    try {
      move.inSource(
          "{createIndexes: 'sessions', indexes: [{name: 'at', key: {at: 1}, expireAfterSeconds: 60}]}");
      move.configure("", ALL);
      move.run();
      awaitDocuments("sessions");
      move.failPoint("alwaysOn", "failCommands: ['renameCollection'], errorCode: 8,");
      assertRefused(move.cutover(), "MR-CUTOVER-UNFINISHED");
      move.inSource("{delete: 'sessions', deletes: [{q: {_id: 'old'}, limit: 1}]}");
      succeeded(move.cutover("--dry-run"));
      move.inSource("{delete: 'sessions', deletes: [{q: {_id: 'new'}, limit: 1}]}");
      assertRefused(move.cutover(), "MR-CUTOVER-LATE-WRITES");
    } finally {
      Lab.mongo().runOnPrimary(BsonDocument.parse("{setParameter: 1, ttlMonitorEnabled: true}"));
    }
  }
}
