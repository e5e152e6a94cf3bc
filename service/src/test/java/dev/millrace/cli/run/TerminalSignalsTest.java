package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.common.Confirmation;
import dev.millrace.cli.common.SignalHook;
import dev.millrace.progress.CollectionProgress;
import dev.millrace.progress.ProgressDisplay;
import dev.millrace.progress.ProgressLines;
import dev.millrace.progress.Terminal;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that has used a real terminal still cleans up after a signal. */
@SystemTest
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows it with these options of script")
class TerminalSignalsTest {
  private static final String CLEANED_UP = "cleaned up";

  @TempDir Path folder;

  /** Shows a bar or a question, and then sends itself the signal of its second argument. */
  public static final class Interrupted {
    private Interrupted() {}

    public static void main(String[] args) throws IOException {
      new SignalHook(() -> System.out.println(CLEANED_UP)).install();
      if (args[0].equals("bar")) {
        Terminal.install();
        ProgressDisplay.barsOr(new ProgressLines(System.err::println))
            .show(List.of(new CollectionProgress("p", "shop.orders".repeat(20), 1, 2, 1, 0, 1)), 0);
      } else {
        // A user's options can select this console.
        System.setProperty("jdk.console", "jdk.internal.le");
        Confirmation.TERMINAL.isRefused();
      }
      new ProcessBuilder("sh", "-c", "kill -s $0 $PPID", args[1]).start();
      new CompletableFuture<Void>().join();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"INT", "TERM", "HUP"})
  void aBarFillsTheLineAndLeavesTheSignalToTheCommand(String signal) throws IOException {
    assertThat(inTerminal("bar " + signal).lines())
        .contains(CLEANED_UP)
        .anyMatch(line -> line.startsWith("p shop.orders") && line.length() == 119);
  }

  @Test
  void aQuestionLeavesCtrlCToTheCommand() throws IOException {
    assertThat(inTerminal("question INT")).contains("Type yes", CLEANED_UP);
  }

  private String inTerminal(String arguments) throws IOException {
    try (Installation installed = new Installation(folder, Interrupted.class);
        PseudoTerminal terminal = new PseudoTerminal(installed, 120, arguments.split(" "))) {
      terminal.type("no\n");
      terminal.awaitExit();
      return terminal.text();
    }
  }
}
