package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoDatabase;
import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.table.Proof;
import dev.millrace.table.Proofs;
import dev.millrace.table.TableView;
import dev.millrace.targets.mongodb.comparison.HistoryMark;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Oplog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever happens to either side after a mark must come out as a changed id or as a doubt. */
@NeedsServers
@GuardsData
class MongoProofsTest {
  /** A collection and its copy, in two databases of one deployment. */
  private static final class Sides implements AutoCloseable {
    final MongoDatabase source;
    final MongoDatabase target;
    private String uri;
    private Map<Namespace, Proof.Mark> marks = Map.of();

    Sides(MongoDeployment servers) {
      source = servers.client().getDatabase(Lab.freshName("old"));
      target = servers.client().getDatabase(Lab.freshName("new"));
      uri = servers.uri();
      Stream.of(source, target)
          .forEach(it -> run(it, "{insert: 'items', documents: [{_id: 1}, {_id: 2}]}"));
    }

    MongoDatabase named(String side) {
      return side.equals("source") ? source : target;
    }

    /** Returns the changed ids and the doubts since the last call. */
    List<String> news() {
      List<String> news = new ArrayList<>();
      MongoTarget config =
          new MongoTarget(
              new Secret(uri),
              new Secret(uri),
              Map.of(source.getName(), target.getName()),
              "millrace",
              false);
      try (TableView view = config.parts().tables().orElseThrow().open("shop")) {
        Proofs proofs = view.proofs().orElseThrow();
        Map<Namespace, Proof.Mark> now =
            proofs.mark(
                Set.of(new Namespace(source.getName(), "items")), (name, why) -> news.add(why));
        proofs.changes(
            marks, now, (name, id) -> news.add(CanonicalKey.of(id)), (name, why) -> news.add(why));
        marks = now;
      }
      return news;
    }

    @Override
    public void close() {
      source.drop();
      target.drop();
    }
  }

  private static void run(MongoDatabase database, String command) {
    database.runCommand(BsonDocument.parse(command));
  }

  private static void rename(MongoDatabase database, String from, String to) {
    database.getCollection(from).renameCollection(new MongoNamespace(database.getName(), to));
  }

  @ParameterizedTest
  @ValueSource(strings = {"source", "target"})
  void reportsEachKindOfWrite(String side) {
    try (Sides sides = new Sides(Lab.mongo());
        ClientSession session = Lab.mongo().client().startSession()) {
      MongoDatabase database = sides.named(side);
      session.startTransaction();
      database.getCollection("items").insertOne(session, new Document("_id", "late"));
      assertThat(sides.news()).isEmpty();
      session.commitTransaction();
      run(
          database,
          "{update: 'items', updates: [{q: {_id: 1}, u: {$set: {a: 1}}}, {q: {_id: 2}, u: {b: 1}}]}");
      run(database, "{createIndexes: 'items', indexes: [{name: 'a', key: {a: 1}}]}");
      run(database, "{insert: 'other', documents: [{_id: 9}]}");
      BsonString notUtf8 = new BsonString(ExactBson.text(new byte[] {(byte) 0xff}));
      database.runCommand(
          ExactBson.encode(
              new BsonDocument("insert", new BsonString("items"))
                  .append("documents", new BsonArray(List.of(new BsonDocument("_id", notUtf8))))));
      run(database, "{delete: 'items', deletes: [{q: {_id: 1}, limit: 1}], writeConcern: {w: 1}}");
      assertThat(sides.news()).containsExactly("late", "1", "2", CanonicalKey.of(notUtf8), "1");
      assertThat(sides.news()).isEmpty();
    }
  }

  @Test
  void reportsWhatACapPushesOut() {
    try (Sides sides = new Sides(Lab.mongo())) {
      run(sides.source, "{drop: 'items'}");
      run(sides.source, "{create: 'items', capped: true, size: 4096, max: 1}");
      run(sides.source, "{insert: 'items', documents: [{_id: 1}]}");
      sides.news();
      run(sides.source, "{insert: 'items', documents: [{_id: 2}]}");
      assertThat(sides.news()).containsExactlyInAnyOrder("1", "2");
    }
  }

  @Test
  void noticesApplyOps() {
    try (Sides sides = new Sides(Lab.mongo())) {
      sides.news();
      Lab.mongo()
          .runOnPrimary(
              BsonDocument.parse(
                  "{applyOps: [{op: 'd', ns: '%s.items', o: {_id: 2}}]}"
                      .formatted(sides.source.getName())));
      assertThat(sides.news()).containsAnyOf("2", "the source was written to with `applyOps`");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"source", "target"})
  void doubtsACollectionThatWasReplacedOrHadAnotherName(String side) {
    try (Sides sides = new Sides(Lab.mongo())) {
      MongoDatabase database = sides.named(side);
      String replaced = HistoryMark.replaced("the " + side);
      sides.news();
      rename(database, "items", "aside");
      run(database, "{insert: 'aside', documents: [{_id: 3}]}");
      rename(database, "aside", "items");
      assertThat(sides.news()).containsExactly(replaced);
      for (String command :
          List.of(
              "{aggregate: 'items', pipeline: [{$limit: 1}, {$out: 'items'}], cursor: {}}",
              "{convertToCapped: 'items', size: 4096}",
              "{drop: 'items'}",
              "{dropDatabase: 1}",
              "{create: 'items'}")) {
        run(database, command);
        assertThat(sides.news()).as(command).containsExactly(replaced);
      }
      assertThat(sides.news()).isEmpty();
    }
  }

  @Test
  void reportsExpiryAndDoubtsAfterALostOplogARestartOrWithoutThePrivilege() {
    try (MongoServers servers =
            MongoServers.builder()
                .auth()
                .oplogMegabytes(1)
                .parameter("ttlMonitorSleepSecs", "1")
                .start();
        Sides sides = new Sides(servers)) {
      run(
          sides.target,
          "{insert: 'items', documents: [{_id: 3, at: {$date: '2001-01-01T00:00:00Z'}}]}");
      sides.news();
      run(
          sides.target,
          "{createIndexes: 'items', indexes: [{name: 'at', key: {at: 1}, expireAfterSeconds: 1}]}");
      await().until(() -> sides.target.getCollection("items").countDocuments() == 2);
      assertThat(sides.news()).containsExactly("3");

      BsonTimestamp marked =
          servers.runOnPrimary(new Document("hello", 1)).getTimestamp("operationTime");
      await()
          .ignoreExceptionsMatching(Oplog::hasRolledDuringRead)
          .until(() -> {
            sides
                .source
                .getCollection("other")
                .insertOne(new Document("text", "x".repeat(500_000)));
            servers.runOnPrimary(new Document("fsync", 1));
            return servers
                    .client()
                    .getDatabase("local")
                    .getCollection("oplog.rs", BsonDocument.class)
                    .find()
                    .first()
                    .getTimestamp("ts")
                    .compareTo(marked)
                > 0;
          });
      assertThat(sides.news()).singleElement().asString().contains("oplog of the source");

      servers.kill(0);
      servers.restart(0);
      servers.awaitPrimary();
      assertThat(sides.news()).singleElement().asString().contains("restarted or restored");

      servers.runOnPrimary(
          BsonDocument.parse(
              "{createRole: 'finder', roles: [], privileges: [{resource: {db: '', collection: ''}, actions: ['find', 'listCollections']}]}"));
      servers.runOnPrimary(
          BsonDocument.parse("{createUser: 'finder', pwd: 'secret', roles: ['finder']}"));
      sides.uri = servers.uri("finder", "secret", "admin");
      assertThat(sides.news()).singleElement().asString().contains("grant the role `read`");
    }
  }

  @Test
  void trustsANewPrimaryOnlyIfItHasRunSinceTheMarkInTheSameConfiguration() {
    HistoryMark earlier = mark("items", "1", "a", "b");
    assertThat(mark("items", "1", "b", "c").gapSince(earlier, "it")).isEmpty();
    assertThat(mark("items", "1", "c", "b").gapSince(earlier, "it")).isPresent();
    assertThat(mark("items", "2", "b", "a").gapSince(earlier, "it")).isPresent();
    assertThat(mark("other", "1", "a", "b").gapSince(earlier, "it")).isPresent();
  }

  private static HistoryMark mark(String name, String layout, String primary, String secondary) {
    return new HistoryMark(
        new Namespace("shop", name),
        "uuid",
        1,
        new HistoryMark.Servers(layout, List.of(primary), List.of(primary, secondary)));
  }
}
