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
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a MongoDB target gets if neither {@code indexes} nor {@code definitions} is set. */
@NeedsServers
@SystemTest
class DefaultDefinitionsTest {
  private static final String USERS =
      "{insert: 'users', documents: [{_id: 1, email: 'a@x', team: 1}]}";
  private static final String TEAM =
      "{create: 'team', viewOn: 'users', pipeline: [{$match: {team: 1}}]}";

  @TempDir Path folder;
  private Move move;
  private String sourceUri;
  private String targetUri;

  @BeforeEach
  void begin() {
    move = new Move(folder, Lab.mongo(), Lab.mongo());
    sourceUri = Lab.mongo().uri(move.source.getName());
    targetUri = Lab.mongo().uri(move.target.getName());
  }

  @AfterEach
  void end() {
    move.close();
  }

  private Ran succeeded(Move of, String command, String... options) {
    List<String> line =
        new ArrayList<>(List.of(command, sourceUri, targetUri, "--set", "database=" + of.own));
    line.addAll(List.of(options));
    Ran ran = Ran.with(Map.of("XDG_STATE_HOME", folder.toString()), line);
    assertThat(ran.code()).as(ran.toString()).isZero();
    return ran;
  }

  private Ran copy(String... options) {
    return succeeded(move, "copy", options);
  }

  private static String index(String collection, String field) {
    return "{createIndexes: '%s', indexes: [{name: '%s', key: {%s: 1}}]}"
        .formatted(collection, field, field);
  }

  /** Runs a pipeline of this name until the target is consistent. */
  private Relay run(String name, String inSource) {
    Relay relay = start(name, inSource, "");
    relay.until(
        "consistent", true, () -> relay.pipeline(0).at("/copy/commit/consistent").asBoolean());
    return relay;
  }

  private Relay start(String name, String inSource, String inPipeline) {
    move.write(
        "move.yaml",
        """
        pipelines:
          - name: %s
            source: {%s uri: "%s"}
            sink: {type: mongodb, uri: "%s", database: %s, namespaces: {%s: %s}}
            %s
        """
            .formatted(
                name,
                inSource,
                sourceUri,
                Lab.mongo().uri(),
                move.own,
                move.source.getName(),
                move.target.getName(),
                inPipeline));
    return move.run();
  }

  @Test
  void aCopyHasAllButWhatItsSummaryLeavesToTheCutover() {
    move.defineEverything();

    assertThat(copy().out())
        .containsPattern("team +created as a view")
        .contains(
            "  legacy: validator\n",
            "  log: `unique` of index line, cap\n",
            "  users: `unique` of index email, `unique` of index nick, TTL of index seen, validator\n",
            "  visits: clustered index, TTL\n",
            "  weather: the whole time series\n",
            "millrace cutover",
            "The target is up to date")
        .doesNotContain("Skipped");
    assertThat(options(move.target))
        .containsOnlyKeys("users", "legacy", "empty", "visits", "log", "team");
    assertThat(move.target.getCollection("users").countDocuments(new Document("email", "A@X")))
        .isOne();
    assertThat(indexes(move.target, "users")).containsKeys("email", "words", "place", "any");

    succeeded(move, "cutover", "--quiet-for", "100ms");
    move.assertBothAgree();
  }

  @Test
  void aLaterCopyEndsOnlyWithTheChangedDefinitions() {
    move.inSource(USERS, index("users", "email"), TEAM);
    copy();
    move.inTarget(
        index("users", "mine"),
        "{collMod: 'users', changeStreamPreAndPostImages: {enabled: true}}");
    move.inSource(
        "{dropIndexes: 'users', index: 'email'}",
        index("users", "team"),
        index("top", "rank"),
        "{aggregate: 'users', pipeline: [{$out: 'top'}], cursor: {}}",
        "{drop: 'team'}",
        "{insert: 'team', documents: [{_id: 'lead'}]}");

    assertThat(copy().out()).contains("The target is up to date").doesNotContain("cut-over");

    assertThat(indexes(move.target, "users")).containsOnlyKeys("team", "mine");
    assertThat(indexes(move.target, "top")).containsOnlyKeys("rank");
    assertThat(options(move.target).get("users")).containsKey("changeStreamPreAndPostImages");
    assertThat(documents(move.target, "team")).isEqualTo(documents(move.source, "team"));
  }

  @Test
  void noDefinitionCarriesAHiddenValue() {
    move.inSource(
        "{create: 'users', validator: {email: {$ne: 'SECRET'}}}",
        "{insert: 'users', documents: [{_id: 1, email: 'a@x', bio: 'words', language: 'en'}]}",
        """
        {createIndexes: 'users', indexes: [
          {name: 'plain', key: {team: 1}},
          {name: 'words', key: {bio: 'text'}},
          {name: 'private', key: {a: 1}, partialFilterExpression: {email: 'SECRET'}},
          {name: 'projected', key: {b: 1}, partialFilterExpression: {$or: [{pin: 'SECRET'}, {b: 1}]}}]}
        """,
        TEAM,
        "{create: 'direct', viewOn: 'users', pipeline: [{$match: {email: 'SECRET'}}]}",
        "{create: 'projected', viewOn: 'users', pipeline: [{$match: {pin: 'SECRET'}}]}",
        "{create: 'renaming', viewOn: 'users', pipeline: [{$project: {to: '$email'}}]}",
        "{create: 'outer', viewOn: 'renaming', pipeline: [{$match: {to: 'SECRET'}}]}",
        "{create: 'script', viewOn: 'users', pipeline: [{$match: {$expr: {$function: {lang: 'js', args: ['$team'], body: 'function(t) { return t.email == `SECRET` }'}}}}]}",
        "{create: 'excluded'}",
        "{create: 'of_excluded', viewOn: 'excluded', pipeline: [{$match: {key: 'SECRET'}}]}");

    Relay relay =
        run(
            "shop",
            "exclude: [excluded], projection: {pin: 0}, private: {mask: [email, language]},");

    for (String view :
        List.of("direct", "projected", "renaming", "outer", "script", "of_excluded")) {
      relay.awaitSaid("leaves out view %s.%s:".formatted(move.source.getName(), view));
    }
    await().until(() -> options(move.target).containsKey("team"));
    assertThat(options(move.target)).containsOnlyKeys("users", "team");
    assertThat(indexes(move.target, "users")).containsOnlyKeys("plain");
    assertThat(documents(move.target, "users")).hasSize(1);
    assertThat(options(move.target) + relay.said()).doesNotContain("SECRET");
  }

  @Test
  void aRenameLetsNoDefinitionCarryAHiddenValue() {
    move.inSource(
        USERS,
        index("users", "team"),
        "{createIndexes: 'users', indexes: [{name: 'private', key: {a: 1}, partialFilterExpression: {email: 'SECRET'}}]}");
    Relay relay = run("shop", "private: {collections: {users: {mask: [email]}}},");
    String database = move.source.getName();

    move.source.getCollection("users").renameCollection(new MongoNamespace(database, "former"));

    await()
        .until(() ->
            relay.said().contains("index private of collection %s.former".formatted(database))
                || indexes(move.target, "former").containsKey("private"));
    assertThat(indexes(move.target, "former")).doesNotContainKey("private");
  }

  @Test
  void aViewArrivesBeforeACollectionThatItReadsExists() {
    move.inSource(
        USERS,
        "{create: 'joined', viewOn: 'users', pipeline: [{$lookup: {from: 'refunds', localField: '_id', foreignField: 'by', as: 'refunds'}}]}");

    assertThat(copy().toString()).doesNotContain("MR-MONGODB-DEFINITION");

    assertThat(documents(move.target, "joined")).isEqualTo(documents(move.source, "joined"));
  }

  @Test
  void runAndCheckReportOnlyWhatTheTargetLacks() {
    move.inSource("{create: 'users', collation: {locale: 'en', strength: 2}}", USERS, TEAM);
    Relay first = run("shop", "");
    await().until(() -> options(move.target).containsKey("team"));
    first.stop();
    // Until these events arrive, the name means different collections in source and target.
    move.inSource(
        "{drop: 'users'}",
        USERS,
        "{create: 'later', viewOn: 'users', pipeline: []}",
        "{create: 'weather', timeseries: {timeField: 'at'}}");

    Relay second = run("shop", "");
    await().until(() -> options(move.target).containsKey("later"));
    second.awaitSaid("%s.weather".formatted(move.source.getName()));
    second.stop();

    assertThat(first.said() + second.said())
        .doesNotContain("MR-MONGODB-DEFINITION")
        .doesNotContainPattern("MR-SOURCE-NO-STREAM.*\\.(team|later)");
    assertThat(Ran.of(List.of("check", move.file())).toString())
        .contains(".weather")
        .doesNotContain("leaves out the view", "copies only documents");
  }

  @Test
  void aViewAmongTheNamedCollectionsIsNotCalledLeftOut() {
    move.inSource(USERS, TEAM);

    Relay relay = run("shop", "collections: [users, team],");

    await().until(() -> options(move.target).containsKey("team"));
    assertThat(relay.said()).doesNotContain("MR-SOURCE-NO-STREAM");
  }

  @Test
  void aPipelineWithoutSnapshotsReportsTheViewThatItDoesNotCopy() {
    Relay relay = start("shop", "", "snapshot: never");
    relay.awaitSaid("running term");

    move.inSource(USERS, TEAM);

    await().until(() -> documents(move.target, "users").size() == 1);
    relay.awaitSaid("does not replicate %s.team".formatted(move.source.getName()));
  }

  @Test
  void checkNamesWhatAPipelineWithOnlyDocumentsLacks() {
    move.inSource(USERS, TEAM);
    copy("--pipeline", "shop", "--set", "definitions=false");
    Relay relay = run("shop", "");

    relay.awaitSaid("leaves out the view");
    relay.stop();

    assertThat(Ran.of(List.of("check", move.file())).out()).contains("copies only documents");
  }

  @Test
  void aViewGivesWayToThePipelineThatCopiesItsRows() {
    move.inSource(USERS, index("users", "team"), TEAM);
    copy();

    copy("--views", "team");
    copy();

    assertThat(options(move.target).get("team")).doesNotContainKey("viewOn");
    assertThat(documents(move.target, "team")).isEqualTo(documents(move.source, "team"));
    assertThat(indexes(move.target, "team")).isEmpty();
  }

  @Test
  void aSuccessorTakesOverTheIndexesAndViews() {
    move.inSource(USERS, index("users", "email"), TEAM);
    copy();
    move.inSource(
        "{dropIndexes: 'users', index: 'email'}",
        index("users", "team"),
        "{collMod: 'team', viewOn: 'users', pipeline: [{$match: {team: 2}}]}");

    Relay relay = run("successor", "");

    await().untilAsserted(move::assertBothAgree);
    assertThat(relay.said()).doesNotContain("MR-MONGODB-DEFINITION");
  }

  @Test
  void aPipelineWithOnlyDocumentsPassesThatToItsSuccessorButNotToANeighbour() {
    move.inSource(USERS, index("users", "email"), index("orders", "at"));
    copy("--collections", "users", "--set", "indexes=false");
    // The state of a release that stored no choice.
    assertThat(move.state()).doesNotContainKey("definitions");
    copy("--collections", "users");
    copy("--collections", "orders", "--pipeline", "neighbour");
    run("successor", "collections: [users],").stop();
    move.inSource("{drop: 'users'}", USERS, index("users", "email"));

    copy("--collections", "users", "--pipeline", "successor");

    assertThat(indexes(move.target, "users")).isEmpty();
    assertThat(indexes(move.target, "orders")).containsOnlyKeys("at");

    copy("--collections", "users", "--pipeline", "successor", "--set", "definitions=true");
    assertThat(indexes(move.target, "users")).containsOnlyKeys("email");
  }

  @Test
  void aCollectionThatWasReplacedWithAnotherCollationLosesNoDocument() {
    move.inSource(
        "{create: 'words', collation: {locale: 'en', strength: 2}}",
        "{insert: 'words', documents: [{_id: 'a'}]}");
    copy("--scan");
    move.inSource("{drop: 'words'}", "{insert: 'words', documents: [{_id: 'a'}, {_id: 'A'}]}");

    copy("--scan");

    move.assertBothAgree();
  }

  @Test
  void documentsArriveWithTheLeastRights() {
    try (MongoServers servers = MongoServers.builder().auth().start();
        Move guarded = new Move(folder, servers, servers)) {
      String from = guarded.source.getName();
      String to = guarded.target.getName();
      guarded.inSource(
          "{create: 'users', collation: {locale: 'en', strength: 2}}",
          USERS,
          index("users", "email"),
          TEAM,
          "{createRole: 'finding', roles: [], privileges: [{resource: {db: '%s', collection: 'users'}, actions: ['find']}]}"
              .formatted(from),
          "{createUser: 'finder', pwd: 'one', roles: ['finding']}",
          "{createUser: 'reader', pwd: 'one', roles: ['read']}");
      guarded.inTarget(
          "{createUser: 'writer', pwd: 'two', roles: ['readWrite', {role: 'readWrite', db: '%s'}]}"
              .formatted(guarded.own));
      String hosts = "127.0.0.1:" + servers.port(0);
      targetUri = "mongodb://writer:two@%s/%s".formatted(hosts, to);

      sourceUri = "mongodb://finder:one@%s/%s".formatted(hosts, from);
      assertThat(succeeded(guarded, "copy", "--scan", "--collections", "users").out())
          .contains("The target lacks some indexes, options or views");
      assertThat(documents(guarded.target, "users")).hasSize(1);

      guarded.target.drop();
      servers.client().getDatabase(guarded.own).drop();
      sourceUri = "mongodb://reader:one@%s/%s".formatted(hosts, from);
      assertThat(succeeded(guarded, "copy").out()).contains("The target is up to date");
      guarded.assertBothAgree();
    }
  }

  @Test
  void aTargetThatRefusesDefinitionsGetsTheDocuments() {
    move.inSource(
        "{create: 'users', collation: {locale: 'en', strength: 2}, storageEngine: {wiredTiger: {configString: 'block_compressor=zlib'}}}",
        USERS,
        index("users", "email"));
    move.configure("", "");
    move.failPoint("alwaysOn", "failCommands: ['listIndexes'], errorCode: 13,");
    try {
      Relay relay = move.run();
      relay.awaitSaid("may lack indexes, options or views");
      await().until(() -> documents(move.target, "users").size() == 1);
    } finally {
      move.failPoint("off", "");
    }
    await().untilAsserted(move::assertBothAgree);
  }
}
