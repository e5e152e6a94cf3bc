package dev.millrace.cli.common;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The environment variables and output streams of a command.
 *
 * @param out standard output, for results that people read. During {@code millrace run}, standard
 *     output is reserved for the target that prints changes there
 * @param err standard error, for all other output
 * @param data standard output too, but {@code advice} does not rewrite it; for documents and JSON
 * @param advice rewrites the messages in {@code out}, {@code err} and the log: if a message
 *     suggests a command, it adds the user's arguments, such as {@code -f FILE}
 * @param confirmation asks the user
 */
public record Console(
    Map<String, String> environment,
    PrintStream out,
    PrintStream err,
    PrintStream data,
    Advice advice,
    Confirmation confirmation) {

  public Console(Map<String, String> environment, PrintStream out, PrintStream err) {
    this(environment, out, err, new Advice());
  }

  private Console(
      Map<String, String> environment, PrintStream out, PrintStream err, Advice advice) {
    this(
        environment,
        new AdvisingStream(out, advice),
        new AdvisingStream(err, advice),
        out,
        advice,
        Confirmation.TERMINAL);
  }

  public Console with(Confirmation other) {
    return new Console(environment, out, err, data, advice, other);
  }

  /**
   * Prints a result as one line of JSON. Commands that its messages suggest get the user's
   * arguments too.
   */
  public void printJson(String json) {
    data.println(advice.completeInJson(json));
  }

  /**
   * Returns a copy of the environment in which command-line options override variables.
   *
   * @param options maps a variable's name to the value of the option that overrides it; the value
   *     is empty if the user has not given that option
   */
  public Map<String, String> environmentWith(Map<String, Optional<String>> options) {
    Map<String, String> variables = new HashMap<>(environment);
    options.forEach((name, option) -> option.ifPresent(value -> variables.put(name, value)));
    return variables;
  }

  public static Console system() {
    return new Console(System.getenv(), System.out, System.err);
  }
}
