package dev.millrace.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the completion script for fish, which picocli lacks. */
final class FishCompletion {
  private static final String MATCH_COMMAND_FUNCTION =
      """
      function __millrace_typed
          string match -qr -- "^$argv[1]\\$" (string join ' ' -- millrace (commandline -opc)[2..])
      end
      """;

  private FishCompletion() {}

  static String script(CommandSpec program) {
    StringBuilder script = new StringBuilder(MATCH_COMMAND_FUNCTION);
    append(program, script);
    return script.toString();
  }

  private static void append(CommandSpec command, StringBuilder script) {
    String typed = command.qualifiedName() + (command.subcommands().isEmpty() ? "( .*)?" : "");
    String start = "complete -c millrace -n \"__millrace_typed '" + typed + "'\"";
    for (OptionSpec option : command.options()) {
      if (!option.hidden()) {
        script.append(start);
        for (String name : option.names()) {
          script.append(
              name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1));
        }
        script
            .append(option.arity().min() > 0 ? " -r" : "")
            .append(descriptionOption(option.description()));
      }
    }
    for (CommandLine below : command.subcommands().values()) {
      CommandSpec spec = below.getCommandSpec();
      script
          .append(start)
          .append(" -f -a ")
          .append(spec.name())
          .append(descriptionOption(spec.usageMessage().description()));
      append(spec, script);
    }
  }

  /**
   * Returns fish's {@code -d} option with the first sentence of a description, and a line break.
   */
  private static String descriptionOption(String... description) {
    String sentence = String.join(" ", description).replaceFirst("\\.( .*)?$", "");
    return " -d '" + sentence.replace("\\", "\\\\").replace("'", "\\'") + "'\n";
  }
}
