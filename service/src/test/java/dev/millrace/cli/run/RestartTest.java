package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines of one process are stopped, started, added and removed while the others run on. */
@NeedsServers
@SystemTest
class RestartTest {

  private final String database = Lab.freshName("restart");
  private final int port = Ports.free();
  @TempDir Path folder;

  @BeforeEach
  void fill() {
    Lab.mongo().client().getDatabase(database).getCollection("orders").insertOne(order(1));
  }

  private static Document order(int id) {
    return new Document("_id", id);
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  /** Each pipeline writes to a file of its name, or to the one that is given. */
  private void configure(String... pipelines) throws IOException {
    StringBuilder text =
        new StringBuilder("http: {port: %d, token: t}%npipelines:%n".formatted(port));
    for (String pipeline : pipelines) {
      String[] parts = pipeline.split("=", 2);
      text.append(
          "  - {name: %s, source: {uri: \"%s\"}, sink: {type: sqlite, file: %s}}%n"
              .formatted(parts[0], Lab.mongo().uri(database), target(parts[parts.length - 1])));
    }
    Files.writeString(file(), text);
  }

  private Path target(String name) {
    return folder.resolve(name + ".db");
  }

  private RunningProgram start() {
    return RunningProgram.start(((ConfigResult.Valid) read()).config(), this::read);
  }

  private ConfigResult read() {
    return new ConfigReader(Map.of()).file(file());
  }

  private static Supervisor pipeline(RunningProgram running, String name) {
    return running.supervisors().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static void awaitState(
      RunningProgram running, String name, Class<? extends PipelineState> state) {
    await(name).until(() -> state.isInstance(pipeline(running, name).state()));
  }

  private void awaitRows(String name, int count) {
    await(name).ignoreExceptions().until(() -> sql(name, "SELECT count(*) FROM orders") == count);
  }

  private int sql(String name, String statement) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(
                "jdbc:sqlite:" + target(name) + "?busy_timeout=" + Patience.LIMIT.toMillis());
        Statement run = connection.createStatement()) {
      if (!run.execute(statement)) {
        return 0;
      }
      try (ResultSet row = run.getResultSet()) {
        return row.next() ? row.getInt(1) : 0;
      }
    }
  }

  private Ran execute(String... args) {
    return Ran.of(List.of(args), file().toString());
  }

  @Test
  void aStoppedPipelineStartsAgainAloneOnceItsCauseIsGone() throws Exception {
    configure("good", "bad");
    sql("bad", "CREATE TABLE orders (theirs TEXT)");
    try (RunningProgram running = start()) {
      awaitState(running, "good", PipelineState.Running.class);
      awaitState(running, "bad", PipelineState.Stopped.class);
      Supervisor good = pipeline(running, "good");

      Ran tooEarly = execute("restart", "bad");
      assertThat(tooEarly.code()).isEqualTo(ExitCode.FAILED);
      assertThat(tooEarly.err()).startsWith("MR-");
      assertThat(execute("position", "set", "--now", "-p", "good").err()).startsWith("MR-RUNNING");
      assertThat(execute("position", "set", "--now", "-p", "bad").code()).isZero();
      sql("bad", "DROP TABLE orders");
      assertThat(execute("restart", "bad").out()).isEqualTo("pipeline bad was restarted\n");

      awaitRows("bad", 1);
      assertThat(pipeline(running, "good")).isSameAs(good);
      assertThat(good.metrics().restarts()).isZero();
      assertThat(execute("restart", "good").code()).isZero();
      assertThat(good.state()).isInstanceOf(PipelineState.Ended.class);
      assertThat(pipeline(running, "good").metrics().restarts()).isEqualTo(1);
    }
  }

  @Test
  void restartReportsAFirstWriteThatFailsAfterASlowRead() throws Exception {
    configure("bad");
    sql("bad", "CREATE TABLE orders (theirs TEXT)");
    try (RunningProgram running = start()) {
      awaitState(running, "bad", PipelineState.Stopped.class);
      Lab.mongo()
          .failPoint(
              "failCommand",
              new BsonString("alwaysOn"),
              BsonDocument.parse(
                  "{failCommands: ['find'], blockConnection: true, blockTimeMS: 2500, namespace: '%s.orders'}"
                      .formatted(database)));
      try {
        Ran restarted = execute("restart", "bad");
        assertThat(restarted.code()).as(restarted.out()).isEqualTo(ExitCode.FAILED);
      } finally {
        Lab.mongo().failPointOff("failCommand");
      }
    }
  }

  @Test
  void reloadChangesAddsAndRemovesPipelinesWhileOthersRun() throws Exception {
    configure("kept", "moved", "removed");
    try (RunningProgram running = start()) {
      for (String name : List.of("kept", "moved", "removed")) {
        awaitRows(name, 1);
      }
      Supervisor kept = pipeline(running, "kept");
      configure("kept", "moved=elsewhere", "added=removed");

      assertThat(execute("reload").out())
          .isEqualTo(
              "applied the configuration: kept has no changes, moved uses the changed settings,"
                  + " added was added, removed was removed\n");

      Lab.mongo().client().getDatabase(database).getCollection("orders").insertOne(order(2));
      awaitRows("kept", 2);
      awaitRows("elsewhere", 2);
      awaitRows("removed", 2);
      assertThat(sql("moved", "SELECT count(*) FROM orders")).isEqualTo(1);
      assertThat(pipeline(running, "kept")).isSameAs(kept);
      assertThat(kept.metrics().restarts()).isZero();
      assertThat(page(running, "api/pipelines"))
          .contains("\"name\":\"added\"")
          .doesNotContain("\"name\":\"removed\"");
      assertThat(page(running, "metrics"))
          .contains("pipeline=\"added\"")
          .doesNotContain("pipeline=\"removed\"");
    }
  }

  private static String page(RunningProgram running, String path) throws IOException {
    try (var in = URI.create(running.url() + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
