package dev.millrace.cli;

import dev.millrace.cli.cluster.ClusterCommand;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.control.CollectionsCommand;
import dev.millrace.cli.control.PauseCommand;
import dev.millrace.cli.control.RebuildCommand;
import dev.millrace.cli.control.ReloadCommand;
import dev.millrace.cli.control.RestartCommand;
import dev.millrace.cli.control.ResumeCommand;
import dev.millrace.cli.control.SnapshotCommand;
import dev.millrace.cli.control.StartCommand;
import dev.millrace.cli.control.StopCommand;
import dev.millrace.cli.copy.CopyCommand;
import dev.millrace.cli.copy.InitCommand;
import dev.millrace.cli.copy.TemporaryInstance;
import dev.millrace.cli.cutover.CutoverCommand;
import dev.millrace.cli.deadletters.DeadLettersCommand;
import dev.millrace.cli.lab.ConformanceCommand;
import dev.millrace.cli.lab.DbWorkloadCommand;
import dev.millrace.cli.lab.DemoCommand;
import dev.millrace.cli.position.PositionCommand;
import dev.millrace.cli.remove.RemoveCommand;
import dev.millrace.cli.run.CheckCommand;
import dev.millrace.cli.run.RunCommand;
import dev.millrace.cli.run.TargetCommand;
import dev.millrace.cli.status.StatusCommand;
import dev.millrace.cli.tables.TablesCommand;
import dev.millrace.cli.verify.VerifyCommand;
import dev.millrace.config.PipelineCommand;
import dev.millrace.plugins.Plugins;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The top-level commands, and the headings under which {@code --help} lists them. */
final class Commands {
  enum Subject {
    REPLICATE("Commands that replicate:"),
    INSPECT("Commands that inspect:"),
    CONTROL("Commands that control a running instance:"),
    MAINTAIN("Commands for maintenance:"),
    TRY("Commands for trying and testing:"),
    HELP("Commands for help, shells and editors:");

    final String heading;

    Subject(String heading) {
      this.heading = heading;
    }
  }

  private record Entry(Subject subject, String name, Function<Console, Object> factory) {}

  private static final List<Entry> BUILT_IN =
      List.of(
          new Entry(Subject.REPLICATE, "copy", CopyCommand::line),
          new Entry(Subject.REPLICATE, "init", InitCommand::line),
          new Entry(Subject.REPLICATE, "run", RunCommand::line),
          new Entry(Subject.REPLICATE, "tap", TapCommand::new),
          new Entry(Subject.INSPECT, "check", CheckCommand::new),
          new Entry(Subject.INSPECT, "status", StatusCommand::new),
          new Entry(
              Subject.INSPECT,
              "verify",
              console -> new VerifyCommand(console, TemporaryInstance::start)),
          new Entry(Subject.INSPECT, "explain", ExplainCommand::new),
          new Entry(Subject.CONTROL, "stop", StopCommand::new),
          new Entry(Subject.CONTROL, "start", StartCommand::new),
          new Entry(Subject.CONTROL, "collections", CollectionsCommand::with),
          new Entry(Subject.CONTROL, "snapshot", SnapshotCommand::new),
          new Entry(Subject.CONTROL, "rebuild", RebuildCommand::new),
          new Entry(Subject.CONTROL, "pause", PauseCommand::new),
          new Entry(Subject.CONTROL, "resume", ResumeCommand::new),
          new Entry(Subject.CONTROL, "reload", ReloadCommand::new),
          new Entry(Subject.CONTROL, "restart", RestartCommand::new),
          new Entry(Subject.MAINTAIN, "cutover", CutoverCommand::new),
          new Entry(Subject.MAINTAIN, "position", PositionCommand::with),
          new Entry(Subject.MAINTAIN, "deadletters", DeadLettersCommand::with),
          new Entry(Subject.MAINTAIN, "tables", TablesCommand::with),
          new Entry(Subject.MAINTAIN, "remove", RemoveCommand::new),
          new Entry(Subject.MAINTAIN, "cluster", ClusterCommand::with),
          new Entry(Subject.HELP, "help", HelpCommand::new),
          new Entry(Subject.HELP, "completion", CompletionCommand::new),
          new Entry(Subject.HELP, "schema", SchemaCommand::new),
          // Use lambdas: method references would load these classes, and parts of the module that
          // starts test servers, at every start.
          new Entry(Subject.TRY, "demo", console -> DemoCommand.line(console)),
          new Entry(Subject.TRY, "db-workload", console -> new DbWorkloadCommand(console)),
          new Entry(Subject.TRY, "conformance", console -> new ConformanceCommand(console)));

  private Commands() {}

  /**
   * Creates only the command with this name, so that a production process loads no demo or test
   * code. If there is no such command, creates all, for the help and for suggestions.
   */
  static List<?> matching(String name, Console console) {
    for (Entry entry : BUILT_IN) {
      if (entry.name().equals(name)) {
        return List.of(entry.factory().apply(console));
      }
    }
    List<CommandLine> ofTargets =
        Plugins.all(PipelineCommand.class).stream()
            .map(command -> TargetCommand.of(command, console))
            .toList();
    for (CommandLine command : ofTargets) {
      if (command.getCommandName().equals(name)) {
        return List.of(command);
      }
    }
    return Stream.concat(
            BUILT_IN.stream().map(entry -> entry.factory().apply(console)), ofTargets.stream())
        .toList();
  }

  /**
   * Returns the help heading of a command. A command that is not built in comes from a target and
   * runs a pipeline, so it is listed under {@code REPLICATE}.
   */
  static Subject subjectOf(String name) {
    return BUILT_IN.stream()
        .filter(entry -> entry.name().equals(name))
        .map(Entry::subject)
        .findFirst()
        .orElse(Subject.REPLICATE);
  }
}
