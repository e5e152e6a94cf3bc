package dev.millrace.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What {@code verify --repair} requires of the running instance. */
class VerifyRepairTest extends VerifyFixture {
  @Test
  void repairsWithoutAConfiguredToken() throws Exception {
    configure(Target.SQLITE);
    Files.writeString(file(), Files.readString(file()).replace(", token: hunter2", ""));
    try (RunningProgram running = start()) {
      awaitCopied(running);
      execute(Target.SQLITE, "DELETE FROM orders WHERE id IN ('1', '2')");
      assertThat(verify("--repair").code()).isZero();
      assertThat(verify().code()).isZero();
    }
  }

  @Test
  void repairRefusesAStoppedPipelineBeforeItCompares() throws Exception {
    configure("{type: sqlite, file: %s}".formatted(folder.resolve("missing/rows.db")));
    try (RunningProgram running = start()) {
      running.supervisors().getFirst().end().join();
      assertThat(verify("--repair").err()).startsWith("MR-NOT-RUNNING: pipeline rows is stopped");
    }
  }

  @Test
  void repairRequiresARunningInstanceAndItsToken() throws Exception {
    configure(Target.SQLITE);
    try (RunningProgram running = start()) {
      awaitCopied(running);
      execute(Target.SQLITE, "DELETE FROM orders WHERE id IN ('1', '2')");
      String file = Files.readString(file());
      Files.writeString(file(), file.replace("hunter2", "hunter3"));
      Outcome refused = verify("--repair");
      assertThat(refused.err()).contains("MR-HTTP-TOKEN: ").doesNotContain("hunter");
      assertThat(refused.json()).as("the result of a comparison").doesNotContainKey("missing");
      assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
      Files.writeString(file(), file.replace("name: rows", "name: other"));
      assertThat(Ran.of(List.of("verify", "--repair"), file().toString()).err())
          .startsWith("MR-PIPELINE: ");
      Files.writeString(file(), file);
    }
    assertThat(verify("--repair").err())
        .startsWith("MR-NO-INSTANCE: no running instance answers at ");
  }
}
