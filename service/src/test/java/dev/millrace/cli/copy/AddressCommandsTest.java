package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The other commands, with the addresses of a copy in place of a file. */
@NeedsServers
@SystemTest
class AddressCommandsTest extends CopyFixture {

  private Ran typed(String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(uri, target));
    return Ran.with(Map.of("XDG_STATE_HOME", folder.toString()), words);
  }

  private String succeeded(String line) {
    Ran ran = typed(line);
    assertThat(ran.code()).as("%s: %s", line, ran).isZero();
    return ran.out();
  }

  /** Runs the file of {@code init} on a free port, as {@code copy --follow} does. */
  private RunningProgram following() throws IOException {
    Path file = init();
    Files.writeString(file, Files.readString(file) + "http: {port: 0}\n");
    RunningProgram running =
        RunningProgram.start(((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config());
    await().until(() -> running.supervisors().getFirst().copy().commit().consistent());
    return running;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsInspectAndRepairACopyThatHasEnded(boolean postgres) throws SQLException {
    if (postgres) {
      usePostgres();
    }
    assertThat(typed("status").code()).isEqualTo(ExitCode.FAILED);
    assertThat(succeeded("check")).contains("ready to run");
    copied();

    assertThat(succeeded("status"))
        .containsPattern("orders +done +2 +\\d+ (s|min)")
        .contains("`millrace copy ");
    assertThat(succeeded("position show")).contains("not running");
    assertThat(succeeded("deadletters list")).contains("no dead letters");
    sql("DELETE FROM orders WHERE name = 'Ada'");
    assertThat(typed("verify").code()).isEqualTo(ExitCode.FAILED);
    assertThat(succeeded("verify --repair")).contains("\"repaired\":1");
    sql("UPDATE users SET name = 'wrong'");
    assertThat(succeeded("snapshot users")).contains("complete");
    assertThat(succeeded("deadletters replay --all")).contains("no dead letters");
    succeeded("collections remove carts");
    succeeded("collections add carts");
    succeeded("restart");
    succeeded("reload");
    assertThat(typed("pause").err()).startsWith("MR-NO-INSTANCE");
    succeeded("resume");
    assertVerified();
    assertThat(copied()).contains("0 documents and 0 changes");
  }

  @Test
  void commandsInspectAndRepairAScannedCopy() throws SQLException {
    copied("--scan");
    sql("DELETE FROM orders WHERE name = 'Ada'");
    sql("UPDATE users SET name = 'wrong' WHERE name = 'Ada'");

    assertThat(succeeded("status --scan")).contains("It scans the source", " --scan`");
    assertThat(succeeded("verify --repair --scan")).contains("\"missing\":1", "\"repaired\":2");
    assertThat(succeeded("snapshot users --scan")).contains("complete");
    succeeded("verify --scan");
  }

  @Test
  void thePrintedCommandsRetypeAColumn() throws SQLException {
    source.getCollection("zips").insertOne(new Document("zip", 8001));
    copied("--exclude", "carts");
    // Without the index, the column would follow by itself.
    sql("CREATE INDEX by_zip ON zips (zip)");
    source.getCollection("zips").updateMany(new Document(), Updates.set("zip", "CH-8001"));

    String printed = copied("--exclude", "carts");
    for (int step = 0; step < 2; step++) {
      String command = printed.replaceFirst("(?s).*`millrace ([^`]+)`.*", "$1").replace("'", "");
      Ran ran = Ran.of(List.of(command.split(" ")));
      assertThat(ran.code()).as("%s: %s", command, ran).isZero();
      printed = ran.out();
    }

    assertThat(sql("SELECT zip FROM zips")).containsExactly("CH-8001");
    assertThat(sql("SELECT name FROM sqlite_master")).doesNotContain("carts");
  }

  @Test
  void commandsFindARunningCopyAndNeverFenceIt() throws Exception {
    source.getCollection("carts").insertOne(new Document("id", 1));
    try (RunningProgram running = following()) {
      Supervisor pipeline = running.supervisors().getFirst();
      PipelineState before = pipeline.state();

      assertThat(succeeded("status"))
          .containsPattern(database + " +running")
          .contains("field id is in column id_ of table carts");
      assertThat(succeeded("verify --repair")).contains("\"repaired\":0");
      assertThat(succeeded("snapshot users")).contains("requested a new snapshot");
      succeeded("pause");
      succeeded("resume");
      for (String line : List.of("run", "position set --now", "position skip")) {
        assertThat(typed(line).code()).as(line).isEqualTo(ExitCode.RUNNING);
      }
      assertThat(pipeline.state()).isEqualTo(before);
    }
  }

  @Test
  void addressesDoNotStandInForAFileWithPrivateFields() throws Exception {
    Path file = init();
    Files.writeString(
        file,
        Files.readString(file).replace("source:\n", "source:\n      private: {exclude: [name]}\n")
            + "    snapshot: only\nhttp: {port: 0}\n");
    try (RunningProgram running =
        RunningProgram.start(
            ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config())) {
      assertThat(running.await()).isTrue();
    }

    for (String line :
        List.of(
            "run",
            "snapshot",
            "restart",
            "verify --repair",
            "position set --now",
            "tables upgrade")) {
      assertThat(typed(line).code()).as(line).isNotZero();
    }
    assertThat(sql("SELECT name FROM pragma_table_info('users')"))
        .contains("id")
        .doesNotContain("name");
  }

  @Test
  void aCommandDoesNotRunACopyWithOtherCollections() throws SQLException {
    copied("--collections", "users");

    assertThat(typed("snapshot").err()).contains("same options");
    assertThat(sql("SELECT name FROM sqlite_master")).doesNotContain("orders");
  }

  @Test
  void mongoUriAloneIsAPipelineOnlyIfOneHasRun() {
    Map<String, String> exported =
        Map.of(
            "MONGO_URI",
            uri,
            "HTTP_PORT",
            String.valueOf(Ports.free()),
            "NATS_SERVER_URL",
            "nats://127.0.0.1:" + Ports.free());
    for (String line : List.of("status", "verify", "snapshot", "tables upgrade", "position show")) {
      Ran ran = Ran.with(exported, List.of(line.split(" ")));
      assertThat(ran.err()).contains("millrace " + line + " \"$MONGO_URI\" shop.db");
      assertThat(ran.out() + ran.err()).doesNotContainPattern("\\bcs\\b|NATS");
    }

    assertThat(Ran.with(exported, List.of("position", "set", "--now")).code()).isZero();
    assertThat(Ran.with(exported, List.of("status")).out()).containsPattern("cs +not running");
  }

  @Test
  void commandsNoticeAnotherServerWithTheSameDatabase() throws Exception {
    copied();
    String own = uri;
    try (MongoServers other = MongoServers.builder().start()) {
      fill(other.client().getDatabase(database));
      change(other.client().getDatabase(database));
      uri = other.uri(database);
      assertRefused("MR-POSITION-FOREIGN", "status", "status --json", "verify");

      uri = own;
      RunningProgram running = following();
      try (running) {
        uri = other.uri(database);
        assertRefused("MR-POSITION-FOREIGN", "status", "snapshot", "pause", "restart");
      }
    }
  }

  @Test
  void statusNoticesAnotherDatabaseWithTheSamePipelineName() {
    copied();
    uri = Lab.mongo().uri(database + "_other");

    assertRefused("another database", "status --pipeline " + database);
  }

  @Test
  void verifyFailsIfThereIsNoCollectionToCompare() throws Exception {
    source.drop();
    following().close();

    assertRefused("MR-VERIFY-NOTHING", "verify");
  }

  private void assertRefused(String reason, String... lines) {
    for (String line : lines) {
      Ran ran = typed(line);
      assertThat(ran.code()).as("%s: %s", line, ran).isNotZero();
      assertThat(ran.err()).as(line).contains(reason);
    }
  }
}
