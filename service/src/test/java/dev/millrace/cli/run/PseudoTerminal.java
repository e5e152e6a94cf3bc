package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.internal.advice.Shell;
import dev.millrace.lab.QuickJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A command that the launcher runs in a terminal, which Linux's {@code script} provides. */
final class PseudoTerminal implements AutoCloseable {
  private static final Pattern REDRAWN = Pattern.compile("([^\r\n]+)\r(?!\r*\n)");

  private final Installation installed;
  private final Process script;

  PseudoTerminal(Installation installed, int columns, String... arguments) throws IOException {
    this.installed = installed;
    String command =
        installed.command(arguments).stream().map(Shell::word).collect(Collectors.joining(" "));
    // Ctrl-C can discard the carriage return of a row. An echoed ^C would then lengthen that row.
    String sized = "stty -echo cols %d rows 24; exec %s".formatted(columns, command);
    // A build in the background ignores some signals, and its children would inherit that.
    this.script =
        installed.launch(
            Map.of(
                "TERM", "xterm", "SHELL", "/bin/sh", "JAVA_OPTS", String.join(" ", QuickJvm.FLAGS)),
            List.of("env", "--default-signal", "script", "-qec", sized, "/dev/null"));
  }

  /** All output, without escape sequences. */
  String text() throws IOException {
    return installed.stdout().replaceAll("\u001b\\[[0-9;?]*[A-Za-z]", "");
  }

  /** The lines to whose start the cursor has returned. */
  List<String> redrawn() throws IOException {
    return REDRAWN.matcher(text()).results().map(it -> it.group(1)).toList();
  }

  /** Whether rows were drawn, which ends by turning wrapping on, and not erased afterwards. */
  boolean showsProgress() throws IOException {
    String output = installed.stdout();
    return output.lastIndexOf("\u001b[?7h") > output.lastIndexOf("\u001b[J");
  }

  void awaitText(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    await().until(() -> !script.isAlive() || pattern.matcher(text()).find());
    assertThat(text()).containsPattern(pattern);
  }

  void type(String keys) throws IOException {
    script.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
    script.getOutputStream().flush();
  }

  int awaitExit() {
    await().until(() -> !script.isAlive());
    return script.exitValue();
  }

  @Override
  public void close() {
    script.descendants().forEach(ProcessHandle::destroyForcibly);
  }
}
