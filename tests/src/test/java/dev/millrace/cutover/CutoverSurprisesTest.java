package dev.millrace.cutover;

import static dev.millrace.cutover.Move.documents;
import static dev.millrace.cutover.Move.indexes;
import static dev.millrace.cutover.Move.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What must not come to light only during the stop, or after it. */
@NeedsServers
@SystemTest
class CutoverSurprisesTest {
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

  private Relay replicate(String inSource, String inSink) {
    move.configure(inSource, inSink);
    return consistent(move.run());
  }

  private static Relay consistent(Relay relay) {
    relay.until(
        "consistent", true, () -> relay.pipeline(0).at("/copy/commit/consistent").asBoolean());
    return relay;
  }

  private static Ran ended(int code, Ran ran, String... texts) {
    assertThat(ran.code()).as(ran.err()).isEqualTo(code);
    assertThat(ran.err()).contains(texts);
    return ran;
  }

  @Test
  void theDryRunFindsWhatTheTargetRefusesAndChangesNoCollection() {
    move.inSource(
        "{create: 'strict', validator: {n: 1}}",
        "{createIndexes: 'users', indexes: [{name: 'theirs', key: {n: 1}}]}",
        "{create: 'log', capped: true, size: 4096}",
        "{insert: 'log', documents: [{_id: 1}, {_id: 2}, {_id: 3}]}",
        "{collMod: 'log', cappedMax: 2}",
        "{create: 'logins', timeseries: {timeField: 'at'}}",
        "{insert: 'logins', documents: [{at: {$date: '2026-01-01T00:00:00Z'}}]}");
    move.inTarget("{createIndexes: 'users', indexes: [{name: 'mine', key: {n: 1}}]}");
    Relay relay = replicate("projection: {at: 0},", "");
    Map<String, BsonDocument> before = options(move.target);
    move.failPoint("alwaysOn", "failCommands: ['collMod'], errorCode: 13,");
    String[] problems = {
      "MR-CUTOVER-INCOMPLETE",
      "strict: the target refused to turn on the validator",
      "users: the target refused to create index theirs",
      "log cannot keep all its documents",
      "logins: the target refused to copy the measurements"
    };

    ended(1, move.cutover("--dry-run"), problems);
    assertThat(options(move.target)).isEqualTo(before);
    assertThat(indexes(move.target, "users")).containsOnlyKeys("mine");
    ended(1, move.cutover(), problems);
    assertThat(move.state()).doesNotContainKey("cutover");

    relay.stop();
    move.inSource("{create: 'later', viewOn: 'users', pipeline: []}");
    ended(1, move.cutover("--dry-run"), "Start the pipeline");
  }

  @Test
  void movesEachKindOfIndexOfATimeSeries() {
    move.inSource(
        "{create: 'readings', timeseries: {timeField: 'at', metaField: 'sensor'}}",
        """
        {createIndexes: 'readings', indexes: [
          {name: 'hot', key: {degrees: -1}, partialFilterExpression: {degrees: {$gt: 30}}},
          {name: 'kind', key: {'sensor.kind': 1}, hidden: true, collation: {locale: 'fr'}},
          {name: 'place', key: {place: '2dsphere'}},
          {name: 'test', key: {at: 1}, expireAfterSeconds: 1500000000, partialFilterExpression: {'sensor.kind': 'test'}}]}
        """,
        "{insert: 'readings', documents: [{_id: 1, at: {$date: '2026-01-01T00:00:00Z'}, sensor: {kind: 'test'}}]}",
        "{create: 'french', timeseries: {timeField: 'at', metaField: 'sensor'}, collation: {locale: 'fr'}}",
        "{createIndexes: 'french', indexes: [{name: 'a', key: {at: 1}, partialFilterExpression: {sensor: 'a'}}, {name: 'b', key: {sensor: 1}, collation: {locale: 'simple'}}]}");
    replicate("", "definitions: true,");
    ended(0, move.cutover(), "is complete");
    move.assertBothAgree();

    move.inSource("{insert: 'readings', documents: [{at: {$date: '2026-01-02T00:00:00Z'}}]}");
    ended(1, move.cutover(), "MR-CUTOVER-LATE-WRITES", "readings");
  }

  @Test
  void refusesAnOpenTransactionInThePipelineAndReportsALateWrite() {
    move.inSource("{insert: 'users', documents: [{_id: 1}]}", "{create: 'other'}");
    replicate("collections: [users],", "");
    Ran done;
    try (ClientSession session = Lab.mongo().client().startSession()) {
      session.startTransaction();
      move.source.getCollection("users").insertOne(session, new Document("_id", 2));
      ended(1, move.cutover(), "MR-CUTOVER-WRITES", "may still commit", "killSessions");
      session.commitTransaction();

      session.startTransaction();
      move.source.getCollection("other").insertOne(session, new Document("_id", 2));
      done = ended(0, move.cutover(), "is complete");
    }
    assertThat(documents(move.target, "users")).hasSize(2);

    move.inSource("{insert: 'users', documents: [{_id: 3}]}");
    ended(1, move.cutover(), "MR-CUTOVER-LATE-WRITES", "users was changed");
    assertThat(ended(0, move.cutover("--ignore-late-writes"), "is complete").out())
        .isEqualTo(done.out());
  }

  @Test
  void theWayBackHoldsBackOnlyWhatHasMovedAndCanRepair() throws IOException {
    move.inSource(
        "{create: 'users', validator: {n: {$gt: 0}}}",
        "{createIndexes: 'users', indexes: [{name: 'n', key: {n: 1}, unique: true}, {name: 'at', key: {at: 1}, expireAfterSeconds: 60}]}",
        "{insert: 'users', documents: [{_id: 1, n: 1}, {_id: 2, n: 2, mine: 2}]}",
        "{create: 'visits', clusteredIndex: {key: {_id: 1}, unique: true}, expireAfterSeconds: 60}",
        "{insert: 'visits', documents: [{_id: 1}, {_id: 2}]}",
        "{insert: 'draft', documents: [{_id: 1}]}",
        "{insert: 'obsolete', documents: [{_id: 1}]}");
    Relay there = replicate("", "definitions: true,");
    String file =
        Files.writeString(
                folder.resolve("back.yaml"),
                ended(0, move.cutover(), "is complete").out()
                    + "http: {port: %d, token: abc}\n".formatted(Ports.free()))
            .toString();
    there.stop();
    move.inTarget("{collMod: 'visits', expireAfterSeconds: 600}", "{drop: 'obsolete'}");
    move.target
        .getCollection("draft")
        .renameCollection(new MongoNamespace(move.target.getName(), "menu"));
    // The deletes stand for expiries before the way back starts. A collection that is left empty
    // gets a snapshot, so one document stays.
    move.inSource(
        "{delete: 'visits', deletes: [{q: {_id: 1}, limit: 0}]}",
        "{delete: 'users', deletes: [{q: {_id: 1}, limit: 0}]}",
        "{createIndexes: 'users', indexes: [{name: 'mine', key: {mine: 1}, unique: true}]}");

    Relay back = move.program("run", file).inThisJvm();
    back.run();
    consistent(back);
    await()
        .untilAsserted(
            () -> assertThat(options(move.source)).containsOnlyKeys("menu", "users", "visits"));
    assertThat(documents(move.source, "visits")).as("its TTL has changed").hasSize(2);
    assertThat(documents(move.source, "users")).as("it gets no snapshot").hasSize(1);
    assertThat(options(move.source).get("visits")).doesNotContainKey("expireAfterSeconds");
    assertThat(options(move.source).get("users"))
        .containsEntry("validationLevel", new BsonString("off"));
    Map<String, BsonDocument> indexes = indexes(move.source, "users");
    assertThat(indexes.get("n")).doesNotContainKey("unique");
    assertThat(indexes.get("mine")).containsKey("unique");
    assertThat(indexes.get("at").getNumber("expireAfterSeconds").intValue())
        .isEqualTo(Integer.MAX_VALUE);

    Ran repair = Ran.of(List.of("verify", "--repair", file));
    assertThat(documents(move.source, "users")).as(repair.err()).hasSize(2);
    ended(0, move.cutover(), "after the rollback started");
  }

  @Test
  void theWayBackWritesToAFormerCopy() throws IOException {
    MongoDatabase first = Lab.standalone().client().getDatabase(move.source.getName());
    first.getCollection("users").insertOne(new Document("_id", 1));
    ended(
        0,
        Ran.of(
            List.of(
                "copy",
                Lab.standalone().uri(first.getName()),
                Lab.mongo().uri(first.getName()),
                "--set=database=" + move.own)),
        "");
    first.drop();
    Relay there = replicate("", "definitions: true,");
    Path file = move.write("back.yaml", ended(0, move.cutover(), "is complete").out());
    there.stop();

    move.program("run", file.toString()).inThisJvm().run();
    move.inTarget("{insert: 'users', documents: [{_id: 2}]}");

    await().until(() -> documents(move.source, "users").size() == 2);
  }
}
