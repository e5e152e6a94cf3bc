package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandsTest {
  @ParameterizedTest
  @ValueSource(strings = {"run", "cdc-relay"})
  void aProductionCommandLoadsNoDemoOrTestCode(String command) throws Exception {
    assertThat(labClassesLoadedBy(command)).isEmpty();
  }

  @Test
  void theDemoLoadsItsOwnCode() throws Exception {
    assertThat(labClassesLoadedBy("demo")).isNotEmpty();
  }

  private static List<String> labClassesLoadedBy(String command) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-verbose:class",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                command,
                "--help")
            .redirectErrorStream(true)
            .start();
    List<String> loaded =
        process
            .inputReader()
            .lines()
            .filter(line ->
                line.matches(".* dev\\.millrace\\.(cli\\.)?(lab|demo|workload|conformance)\\..*"))
            .toList();
    assertThat(process.waitFor()).isZero();
    return loaded;
  }
}
