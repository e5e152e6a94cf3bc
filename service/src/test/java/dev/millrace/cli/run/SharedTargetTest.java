package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.PipelineState;
import dev.millrace.lab.Lab;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two pipelines each replicate one collection of the same database into the same SQL target. */
@NeedsServers
@GuardsData
class SharedTargetTest {
  @TempDir Path folder;

  private final MongoClient client = MongoClients.create(Lab.mongo().uri());
  private final MongoDatabase database = client.getDatabase(Lab.freshName("shared"));

  @AfterEach
  void dropSource() {
    database.drop();
    client.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"initial", "never"})
  void aLateDropOfTheDatabaseKeepsTheOtherPipelinesTable(String snapshot) throws Exception {
    replicate("orders", 1, snapshot);
    database.drop();
    replicate("users", 2, snapshot);

    replicate("orders", 3, snapshot);

    assertThat(ids("orders")).containsExactly("3");
    assertThat(ids("users")).containsExactly("2");
  }

  @Test
  void startsWithoutSnapshotsIfTheOtherPipelinesTableIsMissing() throws Exception {
    replicate("orders", 1, "never");
    replicate("users", 2, "never");
    try (Connection target = connect()) {
      Queries.execute(target, "DROP TABLE users");
    }

    replicate("orders", 3, "never");

    assertThat(ids("orders")).containsExactly("1", "3");
  }

  /** Runs the collection's pipeline until it has delivered a new document. */
  private void replicate(String collection, int id, String snapshot) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            """
            http: {port: 0}
            pipelines:
              - name: %1$s
                source: {uri: "%2$s", database: %3$s, collections: [%1$s]}
                sink: {type: sqlite, file: "%4$s"}
                snapshot: %5$s
            """
                .formatted(
                    collection,
                    Lab.mongo().uri(),
                    database.getName(),
                    folder.resolve("shop.db"),
                    snapshot));
    ConfigResult read = new ConfigReader(Map.of()).file(file);
    try (RunningProgram running = RunningProgram.start(((ConfigResult.Valid) read).config())) {
      PipelineState state =
          await()
              .atMost(Patience.LIMIT)
              .until(
                  running.supervisors().getFirst()::state,
                  it -> it instanceof PipelineState.Running || it instanceof PipelineState.Stopped);
      assertThat(state).isInstanceOf(PipelineState.Running.class);
      database.getCollection(collection).insertOne(new Document("_id", id));
      await()
          .atMost(Patience.LIMIT)
          .ignoreExceptionsInstanceOf(SQLException.class)
          .until(() -> ids(collection).contains(String.valueOf(id)));
    }
  }

  private List<String> ids(String table) throws SQLException {
    try (Connection target = connect()) {
      return Queries.texts(target, "SELECT id FROM %s ORDER BY id".formatted(table));
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("shop.db"));
  }
}
