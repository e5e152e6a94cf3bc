package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@GuardsData
class ForgottenSettingsTest extends CopyFixture {
  @Test
  void noCommandRunsWithoutTheSoftDeletesOfTheCopy() throws SQLException {
    copied("--set", "soft_deletes=true");
    change(source);

    for (String command :
        List.of(
            "copy",
            "run",
            "verify",
            "verify --repair",
            "snapshot",
            "deadletters replay --all",
            "tables upgrade")) {
      assertRefused(command, "sink.soft_deletes was true, and is false here");
    }
    assertThat(Ran.of(List.of("verify", "--repair"), init().toString()).err())
        .contains("sink.soft_deletes");

    assertThat(run("verify", "--repair", "--set", "soft_deletes=true").code()).isZero();
    assertThat(sql("SELECT id FROM users")).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "flatten=1",
        "snake_case=true",
        "on_drop=keep",
        "table=m_{collection}",
        "collections.us*={history: true}"
      })
  void namesTheSetting(String setting) {
    copied("--set", setting);

    assertRefused("verify --repair", "sink." + setting.split("=", 2)[0] + " was");
  }

  @Test
  void aNewPositionDoesNotHideThatAFieldBecamePrivate() throws Exception {
    copied();
    Path file = init();
    String masking =
        Files.readString(file)
            .replaceFirst(
                "(?m)^( +)source:.*$", "$1snapshot: only\n$0\n$1  private: {mask: [name]}");
    Files.writeString(file, masking + "\nhttp: {port: 0}\n");

    for (List<String> command : List.of(List.of("position", "set", "--now"), List.of("run"))) {
      Ran ran = Ran.of(command, file.toString());
      assertThat(ran.code()).as(ran.toString()).isZero();
    }

    assertThat(sql("SELECT name FROM users")).containsOnly("***");
  }

  @Test
  void onlyACopyThatNamesASettingChangesIt() {
    copied("--set", "collections.users={history: true}");

    assertRefused("copy --set collections.orders={}", "sink.collections.users");
    assertRefused("snapshot --set collections.users={}", "sink.collections.users");
    copied("--set", "collections.users={}");
    copied();
  }

  @Test
  void findsTheColumnSettingsThatAnOldCheckpointLacks() throws SQLException {
    String history = "collections.users={history: true}";
    copied("--set", "flatten=1", "--set", history);
    sql("UPDATE millrace_state SET checkpoint = json_remove(checkpoint, '$.settings')");

    assertRefused("copy", "sink.flatten was 1");
    assertRefused("snapshot --set flatten=1", "sink.collections.users");
    assertThat(run("verify", "--set", "flatten=1", "--set", history).code()).isZero();

    sql("DROP TABLE millrace_column_settings");
    assertRefused("snapshot", "did not record");
  }

  private void assertRefused(String command, String reason) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of(uri, target));
    Ran ran = Ran.with(Map.of("XDG_STATE_HOME", folder.toString()), words);
    assertThat(ran.err()).as(command).contains("MR-SETTINGS-DIFFER", reason);
    assertThat(ran.code()).as(command).isEqualTo(2);
  }
}
