package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

@NeedsServers
@GuardsData
class ChangedSettingsTest extends CopyFixture {
  @Test
  void warnsUntilASnapshotHasAppliedTheChange() throws Exception {
    copied();
    assertThat(check("json=canonical")).contains("`sink.json` has changed", database + ".users");

    assertThat(run("copy", "--set", "json=canonical").err())
        .contains("MR-SETTING-CHANGED", "--overwrite");
    assertThat(check("json=canonical")).contains("`sink.json` has changed");

    copied("--set", "json=canonical", "--overwrite");
    assertThat(sql("SELECT document FROM users"))
        .hasSize(2)
        .allMatch(it -> it.contains("$numberInt"));
    assertThat(check("json=canonical")).doesNotContain("MR-SETTING");
  }

  @Test
  void softDeletedRowsStayUntilTheUserAsks() throws SQLException {
    copied("--set", "soft_deletes=true");
    change(source);
    copied("--set", "soft_deletes=true");

    assertThat(run("copy", "--set", "soft_deletes=false").err()).contains("MR-SETTING-CHANGED");
    assertThat(sql("SELECT id FROM users")).hasSize(3);

    copied("--overwrite");
    assertThat(sql("SELECT id FROM users")).hasSize(2);
  }

  @Test
  void warnsOfAnExistingStream() throws IOException {
    target = Lab.nats().url();
    copied();

    assertThat(check("replicas=3")).contains("`sink.replicas` has no effect");
    assertThat(run("copy", "--set", "json=plain").err()).contains("MR-SETTING-CHANGED");
  }

  private String check(String setting) throws IOException {
    Path file = folder.resolve(Lab.freshName("millrace") + ".yaml");
    assertThat(run("init", "-f", file.toString(), "--set", setting).code()).isZero();
    Files.writeString(file, Files.readString(file) + "\nhttp: {port: 0}\n");
    Ran ran = Ran.of(List.of("check"), file.toString());
    assertThat(ran.code()).as(ran.toString()).isZero();
    return ran.out();
  }
}
