package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What commands do to a target whose settings keep rows without documents. */
@NeedsServers
@GuardsData
class KeptRowsCommandsTest extends CopyFixture {
  private static final String NO_DELETES = "insert update replace";
  private static final String ALL = "insert update replace delete create drop rename dropDatabase";

  private final int port = Ports.free();

  private Path configure(String operations, String sinkSetting) throws IOException {
    Path file = init();
    String settings =
        "      operations: [%s]\n    sink:\n      %s"
            .formatted(operations.replace(' ', ','), sinkSetting);
    return Files.writeString(
        file,
        Files.readString(file).replace("    sink:", settings)
            + "http: {port: %d, token: hunter2}\n".formatted(port));
  }

  private static RunningProgram start(Path file) {
    return RunningProgram.start(
        ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config());
  }

  private static void awaitCopied(RunningProgram running) {
    await().until(() -> running.supervisors().getFirst().copy().commit().consistent());
  }

  private static void runOnce(Path file) {
    try (RunningProgram running = start(file)) {
      awaitCopied(running);
    }
  }

  private static String output(int exitCode, Path file, String... command) {
    Ran ran = Ran.of(List.of(command), file.toString());
    assertThat(ran.code()).as(ran.toString()).isEqualTo(exitCode);
    return ran.out() + ran.err();
  }

  @ParameterizedTest
  @CsvSource({NO_DELETES + ", apply", NO_DELETES + " delete, apply", ALL + ", keep"})
  void copyRefusesAnArchive(String operations, String onDrop) throws Exception {
    runOnce(configure(operations, "on_drop: " + onDrop));
    change(source);

    assertThat(failed(1, "--overwrite")).contains("MR-COPY-OCCUPIED", "would DELETE rows");
    assertThat(sql("SELECT name FROM carts")).hasSize(2);
  }

  @Test
  void aCheckpointThatLacksTheSettingsIsProtectedAndNeedsNoSnapshot() throws Exception {
    Path file = configure(NO_DELETES, "");
    runOnce(file);
    assertThat(sql("SELECT checkpoint FROM millrace_state").getFirst()).contains("kept_by");
    sql("UPDATE millrace_state SET checkpoint = json_remove(checkpoint, '$.copy.kept_by')");
    List<String> versions = sql("SELECT version FROM orders");
    change(source);

    assertThat(failed(1)).contains("would DELETE rows");
    try (RunningProgram running = start(file)) {
      await().until(() -> sql("SELECT name FROM users").contains("Edsger"));
      awaitCopied(running);
    }
    assertThat(sql("SELECT version FROM orders")).isEqualTo(versions);
  }

  @Test
  void copyContinuesWithTheSettingThatKeepsTheRows() throws Exception {
    copied("--set", "on_drop=keep");
    change(source);
    copied("--set", "on_drop=keep");

    assertThat(sql("SELECT name FROM carts")).hasSize(2);
  }

  @Test
  void verifyRepairsAnArchiveAndLeavesItsKeptRows() throws Exception {
    Path file = configure(NO_DELETES + " drop", "");
    try (RunningProgram running = start(file)) {
      awaitCopied(running);
      change(source);
      await().until(() -> sql("SELECT name FROM users").contains("Edsger"));
      assertThat(output(0, file, "verify")).contains("without delete", "\"extra\":0");

      sql("DELETE FROM orders WHERE name = 'Ada'");
      assertThat(output(0, file, "verify", "--repair")).contains("\"repaired\":1");
    }
    assertThat(sql("SELECT name FROM users")).contains("Linus");
    assertThat(output(2, file, "cutover")).contains("keeps documents");
  }

  @Test
  void theDeadLetterOfADeletedDocumentOutlastsAReplayAndDiscardWarns() throws Exception {
    Path file = configure(NO_DELETES, "");
    try (RunningProgram running = start(file)) {
      awaitCopied(running);
      sql("CREATE UNIQUE INDEX one_name ON users (name)");
      source.getCollection("users").insertOne(document(3, "Ada"));
      source.getCollection("users").deleteOne(document(3, "Ada"));
      await().until(() -> output(0, file, "deadletters", "list").contains(".users"));
      await().until(() -> output(0, file, "status").contains("has rejected 1 document:"));

      assertThat(output(1, file, "deadletters", "replay", "--all")).contains("no longer exists");
    }
    assertThat(output(0, file, "deadletters", "discard", "--all", "--yes"))
        .contains("last copy", "1 discarded");
  }

  @Test
  void discardKeepsADeadLetterThatArrivesDuringItsQuestion() throws Exception {
    Path file = configure(NO_DELETES, "");
    try (RunningProgram running = start(file)) {
      awaitCopied(running);
      sql("CREATE UNIQUE INDEX one_name ON users (name)");
      insertRejected(3);

      Ran ran = confirmedAfter(() -> insertRejected(4), file, "deadletters", "discard", "--all");

      assertThat(ran.out()).as(ran.toString()).contains("1 discarded");
      assertThat(sql("SELECT id FROM millrace_dead_letters")).containsExactly("4");
    }
  }

  private void insertRejected(int id) {
    source.getCollection("users").insertOne(document(id, "Ada"));
    await()
        .ignoreExceptions()
        .until(() -> sql("SELECT id FROM millrace_dead_letters").contains(Integer.toString(id)));
  }

  private static Ran confirmedAfter(Executable meanwhile, Path file, String... command) {
    return Ran.confirmedAfter(
        meanwhile, Stream.concat(Stream.of(command), Stream.of("-f", file.toString())).toList());
  }

  @Test
  void upgradeRefusesIfThePipelineHasRunDuringItsQuestion() throws Exception {
    Path former = configure(NO_DELETES, "");
    runOnce(former);
    Path file = configure(NO_DELETES, "collections: {users: {types: {name: number}}}");

    Ran ran = confirmedAfter(() -> runOnce(former), file, "tables", "upgrade");

    assertThat(ran.code()).as(ran.toString()).isEqualTo(ExitCode.RUNNING);
    assertThat(sql("SELECT name FROM users")).containsExactlyInAnyOrder("Ada", "Linus");
    assertThat(confirmedAfter(() -> {}, file, "tables", "upgrade").out()).contains("Complete");
  }

  @Test
  void upgradeRefusesIfItsTablesHaveChangedDuringItsQuestion() throws Exception {
    runOnce(configure(NO_DELETES, ""));
    Path file =
        configure(
            NO_DELETES,
            "collections: {users: {types: {name: number}}, carts: {types: {name: number}}}");

    Ran ran = confirmedAfter(() -> sql("DROP TABLE carts"), file, "tables", "upgrade");

    assertThat(ran.err()).contains("have changed since they were listed");
    assertThat(sql("SELECT name FROM users")).containsExactlyInAnyOrder("Ada", "Linus");
  }

  @Test
  void upgradeNamesAStartThatInterruptsIt() throws Exception {
    runOnce(configure(NO_DELETES, ""));
    Path file = configure(NO_DELETES, "collections: {users: {types: {name: json}}}");
    // Like a start, the trigger takes a term as soon as the command has one.
    sql(
        "CREATE TRIGGER start AFTER UPDATE OF owner_instance ON millrace_state BEGIN UPDATE millrace_state SET term = term + 1; END");

    assertThat(output(ExitCode.RUNNING, file, "tables", "upgrade", "--overwrite"))
        .contains("this command is incomplete", "`millrace stop")
        .doesNotContain("MR-FENCED");
  }

  @Test
  void upgradeSkipsACollectionThatWasExcludedSinceTheLastStart() throws Exception {
    runOnce(configure(ALL, ""));
    Path file = configure(ALL, "collections: {users: {types: {name: json}}}");
    Files.writeString(
        file, Files.readString(file).replace("    sink:", "      exclude: [users]\n    sink:"));

    assertThat(output(0, file, "tables", "upgrade"))
        .contains("Table users keeps its types", "Nothing has changed");
  }

  /** The field goes to {@code amount_}, which {@code --join} drops. */
  private void writeBesideAnUnusedColumn(Path file) throws SQLException {
    runOnce(file);
    sql("ALTER TABLE users ADD COLUMN amount NUMERIC DEFAULT 0");
    source.getCollection("users").updateMany(Filters.empty(), Updates.set("amount", 5));
    try (RunningProgram _ = start(file)) {
      await()
          .ignoreExceptions()
          .until(() -> sql("SELECT amount_ FROM users").equals(List.of("5", "5")));
    }
  }

  @Test
  void upgradeWarnsThatKeptRowsCanLoseValues() throws Exception {
    writeBesideAnUnusedColumn(configure(NO_DELETES, ""));
    String[] join = {"tables", "upgrade", "--join", "users.amount", "--dry-run"};

    assertThat(output(0, configure(NO_DELETES, ""), join)).contains("can LOSE");
    assertThat(output(0, configure(ALL, ""), join)).contains("amount_").doesNotContain("can LOSE");
  }

  @Test
  void upgradeWithoutATerminalClearsValuesOfKeptRowsOnlyWithOverwrite() throws Exception {
    Path file = configure(NO_DELETES, "");
    writeBesideAnUnusedColumn(file);

    assertThat(output(2, file, "tables", "upgrade", "--join", "users.amount"))
        .contains("can LOSE", "--overwrite");
    assertThat(sql("SELECT amount_ FROM users")).containsExactly("5", "5");
    assertThat(output(0, file, "tables", "upgrade", "--join", "users.amount", "--overwrite"))
        .contains("Complete");
  }

  @Test
  void upgradeConvertsTheValuesOfKeptRowsWithoutAQuestion() throws Exception {
    Path former = configure(NO_DELETES, "");
    runOnce(former);
    source.getCollection("users").deleteOne(Filters.eq(2));
    Path file = configure(NO_DELETES, "collections: {users: {types: {name: json}}}");

    assertThat(output(0, file, "tables", "upgrade")).contains("Complete").doesNotContain("LOSE");

    assertThat(sql("SELECT name FROM users")).containsExactlyInAnyOrder("\"Ada\"", "\"Linus\"");
  }

  @Test
  void snapshotDeletesKeptRowsOnlyWithOverwrite() throws Exception {
    copied("--set", "on_drop=keep");
    source.getCollection("users").drop();
    source.getCollection("users").insertOne(document(3, "Grace"));

    assertThat(run("snapshot", "--set", "on_drop=keep").code()).isZero();
    assertThat(sql("SELECT name FROM users")).containsExactlyInAnyOrder("Ada", "Linus", "Grace");
    assertThat(run("snapshot", "--set", "on_drop=keep", "--overwrite").code()).isZero();
    assertThat(sql("SELECT name FROM users")).containsExactly("Grace");
  }

  @Test
  void checkDoesNotAnnounceTheDeletionOfRowsThatStay() throws Exception {
    sql("CREATE TABLE users (id TEXT PRIMARY KEY, document TEXT)");
    sql("INSERT INTO users VALUES ('9', '{}')");

    assertThat(output(1, configure(ALL, ""), "check")).contains("To DELETE it");
    Path archive = configure(NO_DELETES, "");
    assertThat(output(1, archive, "check")).contains("OVERWRITE the rows").doesNotContain("DELETE");
    MillraceConfig config =
        ((ConfigResult.Valid) new ConfigReader(Map.of()).file(archive)).config();
    try (RunningProgram running =
        RunningProgram.start(
            config.with(List.of(config.pipelines().getFirst().overwriting(Set.of()))))) {
      awaitCopied(running);
    }
    assertThat(sql("SELECT id FROM users")).containsExactlyInAnyOrder("1", "2", "9");
  }
}
