package dev.millrace.cli.run;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.log.LogOptions;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineCommand;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs a subcommand that a target's module adds to the program. Its options make a configuration,
 * which then runs as with {@code millrace run}.
 */
@Command
public final class TargetCommand implements Callable<Integer> {
  private final PipelineCommand command;
  private final Console console;
  @Mixin private LogOptions logging = new LogOptions();

  private TargetCommand(PipelineCommand command, Console console) {
    this.command = command;
    this.console = console;
  }

  /** Builds the subcommand from its name, help and options, and adds the logging options. */
  public static CommandLine of(PipelineCommand command, Console console) {
    CommandSpec own = CommandSpec.forAnnotatedObject(command);
    CommandSpec spec = CommandSpec.forAnnotatedObject(new TargetCommand(command, console));
    spec.addMixin("target", own);
    spec.name(own.name());
    return new CommandLine(spec);
  }

  @Override
  public Integer call() {
    return switch (command.read(console.environment())) {
      case ConfigResult.Valid valid -> {
        MillraceConfig config = valid.config();
        logging.useLog(config.log(), LogConfig.Level.TRACE);
        yield RunCommand.run(
            command.overwrites() ? RunCommand.overwriting(config) : config,
            () -> command.read(console.environment()));
      }
      case ConfigResult.Faulty faulty ->
          throw CommandFailure.configErrors(
              "the environment variables and options", faulty.problems());
    };
  }
}
