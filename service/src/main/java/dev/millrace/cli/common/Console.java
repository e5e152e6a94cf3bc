package dev.millrace.cli.common;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The environment variables and output streams of a command.
 *
 * @param out for results; during {@code run}, only the stdout target writes to it
 * @param err for all other output
 */
public record Console(Map<String, String> environment, PrintStream out, PrintStream err) {
  /** Returns the environment, in which each given option overrides the variable of that name. */
  public Map<String, String> environmentWith(Map<String, Optional<String>> options) {
    Map<String, String> variables = new HashMap<>(environment);
    options.forEach((name, option) -> option.ifPresent(value -> variables.put(name, value)));
    return variables;
  }

  public static Console system() {
    return new Console(System.getenv(), System.out, System.err);
  }
}
