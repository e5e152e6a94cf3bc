package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** What the primary's profiler records while Millrace runs, checks and verifies. */
@NeedsServers
@SystemTest
class SparedPrimaryTest {
  private static final int DOCUMENTS = 1_500;

  /**
   * Reads that examined or returned a document. mongos also uses getMore for a collection's size.
   */
  private static final String READS =
      """
      {appName: 'millrace', $or: [
        {docsExamined: {$gt: 0}}, {keysExamined: {$gt: 0}},
        {op: 'getmore', 'originatingCommand.pipeline.$collStats': {$exists: false}},
        {'command.pipeline.$sample': {$exists: true}}, {op: 'query', nreturned: {$gt: 0}}]}
      """;

  private final String database = Lab.freshName("spared");
  private final int port = Ports.free();
  @TempDir Path folder;

  @Test
  void thePrimaryOfAReplicaSetReadsNoDocument() throws IOException {
    try (MongoServers servers = MongoServers.builder().nodes(2).start()) {
      readsNoDocument(servers, List.of(servers));
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "full", matches = "true")
  void thePrimariesOfShardsReadNoDocument() throws IOException {
    try (ShardedCluster cluster = ShardedCluster.builder().members(2).start()) {
      cluster.createDatabase(database);
      cluster.shardCollection(
          new MongoNamespace(database, "orders"), "_id", List.of(DOCUMENTS / 2));
      readsNoDocument(cluster, List.of(cluster.shard(0), cluster.shard(1)));
    }
  }

  private void readsNoDocument(MongoDeployment mongo, List<MongoServers> sets) throws IOException {
    MongoDatabase source = fill(mongo);
    for (MongoServers set : sets) {
      IntStream.range(0, set.size()).forEach(node -> profile(set, node));
    }
    configure(mongo, "secondary_reads: all, private: {mask: [email]}");

    run("check");
    try (RunningProgram running = start()) {
      Supervisor pipeline = running.supervisors().getFirst();
      await().until(() -> pipeline.copy().commit().consistent());
      long before = pipeline.metrics().events();
      source.getCollection("orders").updateMany(Filters.mod("_id", 100, 0), Updates.set("n", -1));
      await().until(() -> pipeline.metrics().events() >= before + DOCUMENTS / 100);
      assertThat(run("verify").out()).contains(Integer.toString(DOCUMENTS));
      for (MongoServers set : sets) {
        int primary = set.awaitPrimary();
        await().until(() -> hasChangeStream(set, 1 - primary));
        assertThat(hasChangeStream(set, primary)).isFalse();
      }
    }

    for (MongoServers set : sets) {
      int primary = set.awaitPrimary();
      assertThat(reads(set, primary)).isEmpty();
      assertThat(reads(set, 1 - primary))
          .anyMatch(
              read -> read.getNumber("docsExamined", new BsonInt32(0)).intValue() >= DOCUMENTS / 4);
    }
  }

  @Test
  void reloadChangesTheLimitOfARunningSnapshot() throws IOException {
    MongoDatabase source = fill(Lab.mongo());
    configure(Lab.mongo(), "scan_limit: {documents_per_second: 1}");
    try (RunningProgram running = start()) {
      Supervisor pipeline = running.supervisors().getFirst();
      await().until(() -> copied(pipeline) > 0);
      assertThat(copied(pipeline)).isLessThan(DOCUMENTS);

      configure(Lab.mongo(), "scan_limit: {bytes_per_second: 1GiB}");
      assertThat(run("reload").out()).contains("uses the changed scan_limit");

      await().until(() -> pipeline.copy().commit().consistent());
      assertThat(running.supervisors()).containsExactly(pipeline);
      assertThat(copied(pipeline)).isEqualTo(DOCUMENTS);
      run("verify");
    } finally {
      source.drop();
    }
  }

  private static long copied(Supervisor pipeline) {
    return pipeline.copy().collections().stream().mapToLong(CopyView.Collection::copied).sum();
  }

  private MongoDatabase fill(MongoDeployment mongo) {
    MongoDatabase source = mongo.client().getDatabase(database);
    source
        .getCollection("orders")
        .insertMany(
            IntStream.range(0, DOCUMENTS)
                .mapToObj(i -> new Document("_id", i).append("n", i).append("email", "a@b"))
                .toList());
    return source;
  }

  private void profile(MongoServers set, int node) {
    try (MongoClient client = MongoClients.create(set.directUri(node))) {
      client.getDatabase(database).runCommand(new Document("profile", 2));
    }
  }

  private List<BsonDocument> reads(MongoServers set, int node) {
    try (MongoClient client = MongoClients.create(set.directUri(node))) {
      return client
          .getDatabase(database)
          .getCollection("system.profile", BsonDocument.class)
          .find(BsonDocument.parse(READS))
          .into(new ArrayList<>());
    }
  }

  /** The database's profiler does not record these. */
  private static boolean hasChangeStream(MongoServers set, int node) {
    try (MongoClient client = MongoClients.create(set.directUri(node))) {
      return client
              .getDatabase("admin")
              .aggregate(
                  List.of(
                      BsonDocument.parse("{$currentOp: {allUsers: true, idleCursors: true}}"),
                      BsonDocument.parse(
                          "{$match: {'cursor.tailable': true, ns: {$ne: 'local.oplog.rs'}}}")))
              .first()
          != null;
    }
  }

  private void configure(MongoDeployment mongo, String source) throws IOException {
    Files.writeString(
        file(),
        """
        http: {port: %d, token: hunter2}
        pipelines:
          - name: rows
            source: {uri: "%s", %s}
            sink: {type: sqlite, file: %s}
        """
            .formatted(port, mongo.uri(database), source, folder.resolve("rows.db")));
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  private ConfigResult read() {
    return new ConfigReader(Map.of()).file(file());
  }

  private RunningProgram start() {
    return RunningProgram.start(((ConfigResult.Valid) read()).config(), this::read);
  }

  private Ran run(String command) {
    Ran ran = Ran.of(List.of(command), file().toString());
    assertThat(ran.code()).as(ran.toString()).isZero();
    return ran;
  }
}
