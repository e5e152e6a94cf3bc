package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Oplog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** What only looks like the end of the source's data deletes no rows. */
@NeedsServers
@GuardsData
class LostSourceTest extends CopyFixture {
  private static final String NAMES = "SELECT name FROM users ORDER BY id";

  /** Starts an empty replica set with the usual name, and a user who may read only the database. */
  private MongoServers newReplicaSet() {
    MongoServers servers = MongoServers.builder().auth().start();
    servers.runOnPrimary(
        BsonDocument.parse(
            "{createUser: 'reader', pwd: 'word', roles: [{role: 'read', db: '%s'}]}"
                .formatted(database)));
    uri = servers.uri("reader", "word", database);
    return servers;
  }

  @Test
  void aReplicaSetThatComesBackEmptyNeedsOverwrite() throws SQLException {
    String streamed = target;
    String streamedRows = jdbc;
    String scanned = folder.resolve("scanned.db").toString();
    try (MongoServers first = newReplicaSet()) {
      MongoDatabase shop = first.client().getDatabase(database);
      fill(shop);
      copied();
      target = scanned;
      copied("--scan");
      // As mongorestore --drop does, this leaves no collection with its UUID.
      shop.drop();
      fill(shop);
      copied("--scan");
      target = streamed;
      copied();
    }
    try (MongoServers second = newReplicaSet()) {
      second
          .client()
          .getDatabase(database)
          .getCollection("users")
          .createIndex(new Document("n", 1));

      assertKeepsRowsUntilOverwritten(streamed, streamedRows);
      assertKeepsRowsUntilOverwritten(scanned, "jdbc:sqlite:" + scanned, "--scan");
    }
  }

  @Test
  void aRestoredBackupNeedsOverwriteEvenAfterItsEvidenceHasExpired() throws Exception {
    try (MongoServers servers = Oplog.small()) {
      uri = servers.uri(database);
      MongoDatabase shop = servers.client().getDatabase(database);
      fill(shop);
      servers.backUp(0, folder.resolve("backup"));
      shop.getCollection("users").insertOne(document(3, "Grace"));
      copied();
      servers.restore(0, folder.resolve("backup"));
      shop.getCollection("orders").insertOne(document(3, "Edsger"));

      assertThat(failed(1)).contains("MR-SOURCE-RESTORED", "back up", "--overwrite");
      Path file = init();
      assertThat(Ran.of(List.of("verify"), file.toString()).toString()).contains("users", "3");
      Oplog.rollPast(
          servers,
          servers.runOnPrimary(new Document("hello", 1)).getTimestamp("operationTime").getValue());
      assertThat(failed(1)).contains("MR-SOURCE-RESTORED");
      assertThat(Ran.of(List.of("check"), file.toString()).out())
          .contains("MR-SOURCE-RESTORED", "not ready");
      assertThat(sql(NAMES)).containsExactly("Ada", "Linus", "Grace");

      Files.writeString(file, Files.readString(file) + "http: {port: 0}\n");
      MillraceConfig config = ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config();
      PipelineConfig overwriting = config.pipelines().getFirst().overwriting(Set.of());
      try (RunningProgram run = RunningProgram.start(config.with(List.of(overwriting)))) {
        await()
            .until(() ->
                run.supervisors().getFirst().copy().commit().consistent()
                    && sql(NAMES).size() == 2);
      }
      copied();
      assertThat(sql(NAMES)).containsExactly("Ada", "Linus");
      assertThat(sql("SELECT checkpoint FROM millrace_state").getFirst())
          .doesNotContain("restored");
    }
  }

  @Test
  void aCopyThatHasLostItsPositionContinuesOnlyInTablesOfTheSameCollections() throws SQLException {
    copied();
    sql("DELETE FROM millrace_state");
    copied();

    sql("DELETE FROM millrace_state");
    source.getCollection("users").drop();
    source.getCollection("users").insertOne(document(3, "Grace"));

    assertThat(failed(1)).contains(CopyCodes.OCCUPIED, "table users").doesNotContain("orders");
  }

  private void assertKeepsRowsUntilOverwritten(String address, String url, String... options)
      throws SQLException {
    target = address;
    jdbc = url;
    assertThat(failed(1, options)).contains("MR-POSITION-FOREIGN", "--overwrite");
    assertThat(sql(NAMES)).containsExactly("Ada", "Linus");

    copied(Stream.concat(Stream.of(options), Stream.of("--overwrite")).toArray(String[]::new));

    assertThat(sql(NAMES)).isEmpty();
  }

  @Test
  void runOverwritesOnlyOnePipeline() throws IOException {
    String pipeline = "{name: %s, source: {uri: '" + uri + "'}, sink: {type: sqlite, file: '%s'}}";
    Path file =
        Files.writeString(
            folder.resolve("two.yaml"),
            "pipelines: [%s, %s]"
                .formatted(pipeline.formatted("a", target), pipeline.formatted("b", target + "2")));

    Ran refused = Ran.of(List.of("run", "--overwrite"), file.toString());

    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains("--overwrite", "--pipeline");
  }

  @Test
  void overwriteKeepsTheTableOfAViewThatAnotherPipelineFollows() throws SQLException {
    source.createView("names", "users", List.of(new Document("$set", new Document("seen", true))));
    copied("--views", "names");

    copied("--overwrite");

    assertThat(sql("SELECT name FROM names ORDER BY id")).containsExactly("Ada", "Linus");
  }

  @Test
  void aCopyWithoutViewsKeepsTheTableOfAView() throws SQLException {
    source.createView("names", "users", List.of(new Document("$set", new Document("seen", true))));
    copied("--views", "names", "--pipeline", "both");

    assertThat(copied("--pipeline", "both")).doesNotContain("dropped");

    assertThat(sql("SELECT name FROM names ORDER BY id")).containsExactly("Ada", "Linus");
  }
}
