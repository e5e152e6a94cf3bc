package dev.millrace.progress;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The size of the terminal on stderr. */
record TerminalSize(int rows, int columns) {
  static final TerminalSize USUAL = new TerminalSize(24, 80);

  /** A terminal reports 0 for what it does not know. */
  private static final Pattern ROWS_AND_COLUMNS = Pattern.compile("(\\d{1,5}) ([1-9]\\d{0,4})");

  /**
   * Asks {@code stty}. JLine would remove the JVM's handler of SIGINT. Ctrl-C would then end the
   * process without its shutdown hooks, and leave the writes of a cut-over's source blocked.
   */
  static Optional<TerminalSize> measure() {
    ProcessBuilder stty =
        new ProcessBuilder("sh", "-c", "exec stty size <&2 2>/dev/null")
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    try (BufferedReader output = stty.start().inputReader()) {
      Matcher size = ROWS_AND_COLUMNS.matcher(Objects.requireNonNullElse(output.readLine(), ""));
      if (!size.matches()) {
        return Optional.empty();
      }
      int rows = Integer.parseInt(size.group(1));
      return Optional.of(
          new TerminalSize(rows == 0 ? USUAL.rows() : rows, Integer.parseInt(size.group(2))));
    } catch (IOException noShell) {
      return Optional.empty();
    }
  }

  /** Some terminals wrap as soon as the last column is filled. */
  int lineWidth() {
    return columns - 1;
  }
}
