package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Landmark;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.Replica.Mode;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Oplog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint's landmark shows a restore, and nothing else. */
@GuardsData
@NeedsServers
class RestoredSourceTest {
  private static final String RESTORED = "MR-SOURCE-RESTORED";
  private static final String RESUMES = "resumes";
  private static final BsonDocument READER =
      doc("{createUser: 'reader', pwd: 'p', roles: [{role: 'read', db: 'shop'}]}");

  @TempDir Path folder;

  private static Source open(String uri, Optional<Checkpoint> stored) {
    return new MongoSourceOpener(Replica.options(uri, "shop", Mode.LOOKUP))
        .open(stored, new StartFrom.Now(), CopyState.Edits.NONE);
  }

  /** The checkpoint of a first start, whose position is a high-water token. */
  private static Checkpoint start(String uri) {
    try (Source it = open(uri, Optional.empty())) {
      return Checkpoint.initial(it.opened(), Term.NONE, it.deployment(), it.scope())
          .reaching(it.parts().restoreCheck().orElseThrow().landmark(ClusterTime.NONE));
    }
  }

  /** Repeats the start while the restarted servers are not ready. */
  private static String resume(String uri, Checkpoint stored) {
    return await()
        .until(
            () -> {
              try (Source it = open(uri, Optional.of(stored))) {
                return it.opened().equals(stored.position()) ? RESUMES : "moved";
              } catch (MillraceException e) {
                return e.failure().code();
              }
            },
            List.of(RESUMES, RESTORED)::contains);
  }

  /** Returns the time of the last of this many events. */
  private static long insert(MongoDatabase database, int count) {
    database
        .getCollection("a")
        .insertMany(IntStream.range(0, count).mapToObj(it -> new Document()).toList());
    BsonDocument insert = doc("{insert: 'a', documents: [{}], writeConcern: {w: 'majority'}}");
    return database.runCommand(insert, BsonDocument.class).getTimestamp("operationTime").getValue();
  }

  @Test
  void noticesADiskThatWasSetBackAndANewReplicaSetOfTheSameName() throws IOException {
    Checkpoint ofReader;
    try (MongoServers servers = MongoServers.builder().auth().start()) {
      servers.runOnPrimary(READER);
      String reader = servers.uri("reader", "p", "shop");
      assertThat(start(reader).landmark()).isEqualTo(Landmark.NOT_FOUND);
      MongoDatabase shop = servers.client().getDatabase("shop");
      insert(shop, 1);
      Checkpoint beforeBackup = start(reader);
      servers.backUp(0, folder.resolve("backup"));
      assertThat(resume(reader, beforeBackup)).isEqualTo(RESUMES);

      shop.drop();
      long undone = insert(shop, 3_000);
      insert(servers.client().getDatabase("other"), 300);
      ofReader = start(reader);
      Checkpoint ofRoot = start(servers.uri());
      assertThat(ofReader.landmark()).isEqualTo(new Landmark(undone, "shop"));
      assertThat(ofRoot.landmark()).extracting(Landmark::database).isEqualTo(Landmark.OPLOG);
      assertThat(resume(reader, ofReader)).isEqualTo(RESUMES);
      assertThat(resume(servers.uri(), ofRoot)).isEqualTo(RESUMES);

      servers.restore(0, folder.resolve("backup"));
      assertThat(resume(reader, ofReader)).isEqualTo(RESTORED);
      insert(shop, 1);
      assertThat(resume(reader, ofReader)).isEqualTo(RESTORED);
      assertThat(resume(servers.uri(), ofRoot)).isEqualTo(RESTORED);
      assertThat(resume(reader, beforeBackup)).isEqualTo(RESUMES);
    }
    try (MongoServers fresh = MongoServers.builder().auth().start()) {
      fresh.runOnPrimary(READER);
      insert(fresh.client().getDatabase("shop"), 1);
      assertThat(resume(fresh.uri("reader", "p", "shop"), ofReader)).isEqualTo(RESTORED);
    }
  }

  @Test
  void resumesAfterAnElection() {
    try (MongoServers servers = MongoServers.builder().nodes(2).start()) {
      long event = insert(servers.client().getDatabase("shop"), 1);
      Checkpoint stored = start(servers.uri());
      servers.elect(1 - servers.awaitPrimary());
      assertThat(resume(servers.uri(), stored)).isEqualTo(RESUMES);
      assertThat(resume(servers.uri(), only(stored, new Landmark(event, "shop"))))
          .isEqualTo(RESUMES);
    }
  }

  @Test
  void resumesIfTheOplogHasLostOnlyTheLandmark() {
    try (MongoServers servers =
        MongoServers.builder().oplogMegabytes(1).arguments("--syncdelay", "1").start()) {
      long event = insert(servers.client().getDatabase("shop"), 1);
      MongoDatabase other = servers.client().getDatabase("other");
      await()
          .ignoreExceptionsMatching(Oplog::hasRolledDuringRead)
          .until(() -> {
            other.getCollection("a").insertOne(new Document("bytes", new byte[900_000]));
            BsonDocument oldest =
                servers
                    .client()
                    .getDatabase("local")
                    .getCollection("oplog.rs", BsonDocument.class)
                    .find()
                    .first();
            return oldest != null && oldest.getTimestamp("ts").getValue() > event;
          });
      Checkpoint stored = start(servers.uri());
      for (String database : List.of("shop", Landmark.OPLOG)) {
        assertThat(resume(servers.uri(), only(stored, new Landmark(event, database))))
            .isEqualTo(RESUMES);
      }
    }
  }

  @Test
  void noticesAShardThatWasSetBack() throws IOException {
    try (ShardedCluster cluster = ShardedCluster.builder().shards(2).start()) {
      cluster.createDatabase("shop");
      MongoDatabase shop = cluster.client().getDatabase("shop");
      insert(shop, 1);
      cluster.shard(0).backUp(0, folder.resolve("backup"));
      long undone = insert(shop, 300);
      Checkpoint stored = start(cluster.uri());
      assertThat(stored.landmark()).isEqualTo(new Landmark(undone, "shop"));
      assertThat(resume(cluster.uri(), stored)).isEqualTo(RESUMES);
      cluster.addShard();
      assertThat(resume(cluster.uri(), stored)).isEqualTo(RESUMES);
      cluster.shard(0).restore(0, folder.resolve("backup"));
      assertThat(resume(cluster.uri(), stored)).isEqualTo(RESTORED);
    }
  }

  private static Checkpoint only(Checkpoint stored, Landmark landmark) {
    return Checkpoint.initial(stored.position(), Term.NONE, stored.deployment(), stored.scope())
        .reaching(landmark);
  }

  @Test
  void searchesForTheLandmarkWithoutScanningOlderEntries() {
    try (MongoServers servers = MongoServers.builder().auth().start()) {
      servers.runOnPrimary(READER);
      MongoDatabase other = servers.client().getDatabase("other");
      insert(other, 3_000);
      // Inserts can share an entry of the oplog, and updates do not.
      other.getCollection("a").updateMany(doc("{}"), doc("{$set: {n: 1}}"));
      long older = insert(other, 1);
      MongoDatabase shop = servers.client().getDatabase("shop");
      // The search then begins in the second before that of the last write.
      await().until(() -> ClusterTime.seconds(insert(shop, 1)) > ClusterTime.seconds(older) + 1);
      long before = scannedDocuments(shop);

      start(servers.uri("reader", "p", "shop"));

      assertThat(scannedDocuments(shop) - before).isBetween(1L, 2_999L);
    }
  }

  private static long scannedDocuments(MongoDatabase database) {
    return database
        .runCommand(doc("{serverStatus: 1}"))
        .getEmbedded(List.of("metrics", "queryExecutor", "scannedObjects"), Long.class);
  }
}
