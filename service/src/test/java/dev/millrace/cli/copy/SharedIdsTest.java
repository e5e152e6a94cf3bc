package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** The target has one row for each {@code _id}, so it lacks documents if two shards share one. */
@NeedsServers
@GuardsData
class SharedIdsTest extends CopyFixture {
  @Test
  void copyFailsUntilASnapshotFindsNoSharedId() throws Exception {
    try (ShardedCluster cluster = ShardedCluster.builder().start()) {
      cluster.createDatabase(database);
      cluster.shardCollection(new MongoNamespace(database, "users"), "name", List.of("M"));
      uri = cluster.uri(database);
      MongoDatabase sharded = cluster.client().getDatabase(database);
      sharded.getCollection("users").insertMany(List.of(document(1, "Ada"), document(1, "Tim")));

      assertThat(failed(1)).contains("users: MR-SOURCE-SAME-ID");
      assertThat(run("snapshot").code()).isEqualTo(1);
      sharded.getCollection("users").renameCollection(new MongoNamespace(database, "people"));
      assertThat(failed(1)).contains("people: MR-SOURCE-SAME-ID");

      MongoCollection<Document> people = sharded.getCollection("people");
      people.deleteOne(document(1, "Tim"));
      people.insertOne(document(2, "Tim"));
      assertThat(failed(1)).contains("people: MR-SOURCE-SAME-ID");
      assertThat(run("snapshot", database + ".people").code()).isZero();
      assertThat(copied()).contains("up to date");
      assertThat(sql("SELECT name FROM people")).containsExactlyInAnyOrder("Ada", "Tim");
    }
  }
}
