package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.SchemaTypes;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Which member returns the documents if the URI has {@code readPreference=secondary}. */
@NeedsServers
@SystemTest
class UriPreferenceTest extends CopyFixture {
  private static final int DOCUMENTS = 3_000;
  private static final String SECONDARY = "&readPreference=secondary";
  private static final String WARNING = "MR-SOURCE-READ-PREFERENCE";

  private static MongoServers servers;

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().nodes(2).start();
    servers.tagNodes();
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  @Test
  void copyVerifyAndTheTapReadFromTheSecondary() throws IOException {
    useReplicaSet(1 - servers.awaitPrimary());
    Path file = init();

    assertThat(onSecondary(servers, () -> run("copy")).err()).doesNotContain("readPreference");
    onSecondary(servers, () -> Ran.of(List.of("verify"), file.toString()));
    onSecondary(servers, tap());
    assertThat(Ran.of(List.of("check"), file.toString()).toString())
        .contains("read from a secondary with the tags node:")
        .doesNotContain(WARNING);
  }

  @Test
  void withoutAMatchingSecondaryThePrimaryIsRead() throws IOException {
    useReplicaSet(servers.awaitPrimary());

    assertThat(onPrimary(servers, () -> run("copy")).err())
        .containsOnlyOnce(WARNING)
        .contains("no secondary with the tags node:");
    onPrimary(servers, tap());
  }

  @Test
  void aSampleDoesNotComeFromASecondaryThatIsBehind() {
    int secondary = 1 - servers.awaitPrimary();
    useReplicaSet(secondary);
    Namespace late = new Namespace(database, "late");
    MongoSourceOptions options =
        new MongoSourceOptions(
                uri,
                new Scope(database, List.of(), Set.of()),
                Subset.ALL,
                EnumSet.allOf(Operation.class),
                FullDocument.LOOKUP,
                PreImage.OFF,
                0)
            .with(new Secondaries(Secondaries.Reads.SNAPSHOTS, List.of(), true));
    servers.holdReplication(secondary);
    try (SchemaTypes types = new SchemaTypes(options)) {
      servers
          .client()
          .getDatabase(database)
          .getCollection("late")
          .withWriteConcern(WriteConcern.W1)
          .insertOne(new Document("zip", "A1"));

      assertThat(types.sample(late)).hasSize(1);
    } finally {
      servers.resumeReplication(secondary);
    }
  }

  @Test
  void scansAndViewsReadFromThePrimary() {
    useReplicaSet(1 - servers.awaitPrimary());
    servers.client().getDatabase(database).createView("all_events", "events", List.of());

    assertThat(onPrimary(servers, () -> run("copy", "--scan")).err()).contains(WARNING);
    target = folder.resolve("views.db").toString();
    assertThat(onPrimary(servers, () -> run("copy", "--views", "all_events")).err())
        .contains(WARNING);
  }

  @Test
  void aStandaloneIsStillScanned() {
    fill(Lab.standalone().client().getDatabase(database));
    uri = Lab.standalone().uri(database);
    uri += uri.contains("?") ? SECONDARY : "?readPreference=secondary";

    Ran ran = run("copy");

    assertThat(ran.code()).as(ran.toString()).isZero();
    assertThat(ran.err()).containsOnlyOnce(WARNING);
    Lab.standalone().client().getDatabase(database).drop();
  }

  @Test
  void onShardsOnlyTheTapKeepsThePrimary() throws IOException {
    try (ShardedCluster cluster = ShardedCluster.builder().shards(1).members(2).start()) {
      cluster.createDatabase(database);
      insertEvents(cluster.client());
      uri = cluster.uri(database);
      uri += uri.contains("?") ? SECONDARY : "?readPreference=secondary";

      onSecondary(cluster.shard(0), () -> run("copy"));
      onPrimary(cluster.shard(0), tap());

      uri += "&readPreferenceTags=no:member";
      target = folder.resolve("other.db").toString();
      assertThat(onPrimary(cluster.shard(0), () -> run("copy")).err()).contains(WARNING);
    }
  }

  private void useReplicaSet(int taggedNode) {
    insertEvents(servers.client());
    uri = servers.uri(database) + SECONDARY + "&readPreferenceTags=node:" + taggedNode;
  }

  private void insertEvents(MongoClient client) {
    client
        .getDatabase(database)
        .getCollection("events")
        .withWriteConcern(WriteConcern.W2)
        .insertMany(IntStream.range(0, DOCUMENTS).mapToObj(i -> new Document("_id", i)).toList());
  }

  private Supplier<Ran> tap() throws IOException {
    Path config =
        Files.writeString(
            folder.resolve("config.json"), new Document("connection_string", uri).toJson());
    Path catalog =
        Files.writeString(
            folder.resolve("catalog.json"),
            """
            {"streams": [{"tap_stream_id": "%1$s-events", "stream": "events", "table_name": "events",
              "schema": {"type": "object"}, "metadata": [{"breadcrumb": [], "metadata":
                {"database-name": "%1$s", "selected": true, "replication-method": "FULL_TABLE"}}]}]}
            """
                .formatted(database));
    return () ->
        Ran.with(
            Map.of(),
            List.of("tap", "--config", config.toString(), "--catalog", catalog.toString()));
  }

  private Ran onSecondary(MongoServers set, Supplier<Ran> command) {
    return readingFrom(set, 1 - set.awaitPrimary(), command);
  }

  private Ran onPrimary(MongoServers set, Supplier<Ran> command) {
    return readingFrom(set, set.awaitPrimary(), command);
  }

  /** Runs the command, and requires that it reads all documents on this member. */
  private Ran readingFrom(MongoServers set, int node, Supplier<Ran> command) {
    long before = returnedBy(set, node);
    long ofOtherBefore = returnedBy(set, 1 - node);
    Ran ran = command.get();
    assertThat(ran.code()).as(ran.err()).isZero();
    assertThat(returnedBy(set, node) - before).as(ran.err()).isGreaterThanOrEqualTo(DOCUMENTS);
    assertThat(returnedBy(set, 1 - node) - ofOtherBefore).as(ran.err()).isLessThan(DOCUMENTS / 10);
    return ran;
  }

  /** Counts with the profiler, because the server's own counters include its replication. */
  private long returnedBy(MongoServers set, int node) {
    try (MongoClient client = MongoClients.create(set.directUri(node))) {
      MongoDatabase own = client.getDatabase(database);
      own.runCommand(new Document("profile", 2));
      return own
          .getCollection("system.profile", BsonDocument.class)
          .find(BsonDocument.parse("{appName: 'millrace', nreturned: {$gt: 0}}"))
          .into(new ArrayList<>())
          .stream()
          .mapToLong(it -> it.getNumber("nreturned").longValue())
          .sum();
    }
  }
}
