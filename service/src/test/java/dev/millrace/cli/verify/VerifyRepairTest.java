package dev.millrace.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.Filters;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import dev.millrace.wiring.Wiring;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code verify --repair}, with and without a running instance. */
@GuardsData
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
  void repairRefusesAFailedPipelineBeforeItCompares() throws Exception {
    configure("{type: sqlite, file: %s}".formatted(folder.resolve("missing/rows.db")));
    try (RunningProgram running = start()) {
      running.supervisors().getFirst().end().join();
      assertThat(verify("--repair").err()).startsWith("MR-NOT-RUNNING: pipeline rows has failed");
    }
  }

  @Test
  void repairThroughARunningInstanceRequiresItsToken() throws Exception {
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
          .startsWith("MR-VERIFY-NOTHING: ");
      Files.writeString(file(), file);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"initial", "only"})
  void repairsWithoutAnInstanceAndDeliversPendingChanges(String snapshot) throws Exception {
    configure(Target.SQLITE);
    copyAndStop();
    Files.writeString(file(), Files.readString(file()) + "    snapshot: " + snapshot + "\n");
    execute(
        Target.SQLITE,
        "DELETE FROM orders WHERE id = '1'",
        "UPDATE orders SET text = 'wrong' WHERE id = '2'");
    source.getCollection("orders").deleteOne(Filters.eq(3));

    Outcome repaired = verify("--repair");

    assertThat(repaired.code()).as(repaired.err()).isZero();
    assertThat(repaired.err()).endsWith(": 2 rows were repaired, and nothing else differs.\n");
    Outcome after = verify();
    assertThat(after.code()).isZero();
    assertThat(after.err())
        .endsWith("Compared 2,999 documents in 1 collection: the target equals the source.\n");
    assertThat(after.json().getNumber("undelivered").intValue()).isZero();
  }

  /** The instance is on another machine, so that only its saved positions show that it runs. */
  @Test
  void repairDoesNotFenceAnInstanceThatItCannotReach() throws Exception {
    configure(Target.SQLITE);
    MillraceConfig config = ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file())).config();
    Owner elsewhere = new Owner("elsewhere", "127.0.0.1:" + Ports.free());
    try (Supervisor other =
        new Supervisor(
            new Wiring(config).plan(config.pipelines().getFirst()),
            new SoloLeadership(),
            elsewhere)) {
      other.start();
      await().until(() -> other.copy().commit().consistent());
      CompletableFuture<Outcome> repair = CompletableFuture.supplyAsync(() -> verify("--repair"));
      await()
          .until(() -> {
            source.getCollection("orders").insertOne(new Document());
            return repair.isDone();
          });

      assertThat(repair.get().code()).as(repair.get().err()).isEqualTo(ExitCode.RUNNING);
      assertThat(other.state()).isInstanceOf(PipelineState.Running.class);
    }
  }
}
