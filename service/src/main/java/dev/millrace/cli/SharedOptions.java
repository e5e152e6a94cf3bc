package dev.millrace.cli;

import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.PipelineOption;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options that most commands have. The help of a command only names them, and {@code millrace
 * help options} explains them.
 */
final class SharedOptions {
  /** The word after {@code millrace help} that asks for these options. */
  static final String TOPIC = "options";

  static final String INTRODUCTION =
      "Most commands have these options. The help of each command names the ones that it takes.";

  static final String REACHING_THE_INSTANCE =
      "A command that controls the running instance connects to it at `http.host` and `http.port`, and refuses an instance that runs another configuration. It sends `http.token` or the variable HTTP_TOKEN. Without these, run it on the same machine as the same user.";

  private final CommandSpec typical = CommandSpec.create();
  private final List<OptionSpec> ofAddresses;

  SharedOptions() {
    ConfigFileOptions file = new ConfigFileOptions();
    new CommandLine(typical).addMixin("file", file).addMixin("pipeline", new PipelineOption.One());
    file.acceptAddresses(typical);
    typical.mixinStandardHelpOptions(true);
    ofAddresses = file.addresses().options();
  }

  /** The options that do not require {@code SOURCE TARGET}. */
  List<OptionSpec> general() {
    return typical.options().stream().filter(option -> !ofAddresses.contains(option)).toList();
  }

  /** The options that are valid only together with {@code SOURCE TARGET}. */
  List<OptionSpec> ofAddresses() {
    return ofAddresses;
  }

  /**
   * Whether the option is one of these. An option with such a name but another meaning or default
   * is not, so its command explains it.
   */
  static boolean isAmong(OptionSpec option, List<OptionSpec> shared) {
    return shared.stream()
        .anyMatch(one ->
            one.longestName().equals(option.longestName())
                && Arrays.equals(one.description(), option.description()));
  }
}
