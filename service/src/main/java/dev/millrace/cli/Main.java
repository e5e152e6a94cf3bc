package dev.millrace.cli;

import dev.millrace.codes.Codes;
import dev.millrace.config.PipelineCommand;
import dev.millrace.model.MillraceException;
import dev.millrace.plugins.Plugins;
import dev.millrace.targets.TargetTypes;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.jar.Manifest;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command line. */
@Command(
    name = "millrace",
    exitCodeList = {
      ExitCode.L0,
      "1:failed, or `verify` found differences",
      ExitCode.L2,
      ExitCode.L3,
      ExitCode.L4,
      ExitCode.L130
    },
    footer = {
      "",
      "Run `millrace COMMAND --help` for the options and an example of a command.",
      "",
      "Example:",
      "  ./millrace check millrace.yaml",
      "  ./millrace run millrace.yaml"
    })
public final class Main implements Runnable {
  @CommandLine.Spec CommandLine.Model.CommandSpec spec;

  public static void main(String[] args) {
    // PostgreSQL's driver translates its messages, which become parts of English sentences.
    Locale.setDefault(Locale.ENGLISH);
    int code = execute(Console.system(), args);
    System.out.flush();
    System.exit(code);
  }

  /** Runs one command line; returns its exit code. */
  public static int execute(Console console, String... args) {
    Optional<RunCommand> plain = RunCommand.withoutOptions(console, List.of(args));
    if (plain.isPresent()) {
      try {
        return plain.get().call();
      } catch (RuntimeException e) {
        return failed(e, writer(console.err()));
      }
    }
    // Describing the other commands would take a fifth of the CPU time of its start.
    Function<Console, Object> named = args.length == 0 ? null : commands().get(args[0]);
    return (named == null
            ? commandLine(console)
            : commandLine(console, List.of(named.apply(console))))
        .execute(args);
  }

  /** By their names, in the order of the help. */
  private static Map<String, Function<Console, Object>> commands() {
    Map<String, Function<Console, Object>> commands = new LinkedHashMap<>();
    commands.put("run", RunCommand::line);
    commands.put("check", CheckCommand::new);
    commands.put("status", StatusCommand::new);
    commands.put("position", PositionCommand::with);
    commands.put("collections", CollectionsCommand::with);
    commands.put("snapshot", SnapshotCommand::new);
    commands.put("pause", PauseCommand::new);
    commands.put("resume", ResumeCommand::new);
    commands.put("reload", ReloadCommand::new);
    commands.put("restart", RestartCommand::new);
    commands.put("deadletters", DeadLettersCommand::with);
    commands.put("tables", TablesCommand::with);
    commands.put("cluster", ClusterCommand::with);
    commands.put("verify", VerifyCommand::new);
    commands.put("explain", ExplainCommand::new);
    commands.put("demo", DemoCommand::line);
    commands.put("tap", TapCommand::new);
    commands.put("db-workload", DbWorkloadCommand::new);
    commands.put("conformance", ConformanceCommand::new);
    return commands;
  }

  /** All commands. */
  static CommandLine commandLine(Console console) {
    List<Object> commands = new ArrayList<>();
    commands().values().forEach(command -> commands.add(command.apply(console)));
    Plugins.all(PipelineCommand.class)
        .forEach(command -> commands.add(TargetCommand.of(command, console)));
    return commandLine(console, commands);
  }

  private static CommandLine commandLine(Console console, List<Object> commands) {
    CommandLine line = new CommandLine(new Main());
    line.getCommandSpec()
        .usageMessage()
        .description("Replicates MongoDB to " + TargetTypes.titles() + ".");
    commands.forEach(line::addSubcommand);
    line.setOut(writer(console.out()));
    line.setErr(writer(console.err()));
    line.setParameterExceptionHandler(Main::badArguments);
    line.setExecutionExceptionHandler((e, at, parsed) -> failed(e, at));
    HelpLayout.applyTo(line);
    addHelp(line);
    return line;
  }

  private static PrintWriter writer(PrintStream stream) {
    return new PrintWriter(stream, true, StandardCharsets.UTF_8);
  }

  /** Gives this command and all below it {@code --help} and {@code --version}. */
  private static void addHelp(CommandLine line) {
    line.getCommandSpec().mixinStandardHelpOptions(true).versionProvider(new Version());
    line.getSubcommands().values().forEach(Main::addHelp);
  }

  /** Without a command there is nothing to do but to say what there is. */
  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "the command is missing; use one of " + names(spec.commandLine()));
  }

  private static String names(CommandLine line) {
    return String.join(", ", line.getSubcommands().keySet());
  }

  private static int badArguments(ParameterException e, String[] args) {
    CommandLine line = e.getCommandLine();
    StringBuilder said =
        new StringBuilder("MR-USAGE: ")
            .append(String.valueOf(e.getMessage()).replaceFirst("^Error: ", ""));
    if (e instanceof UnmatchedArgumentException unmatched
        && !unmatched.getSuggestions().isEmpty()) {
      said.append("; did you mean: ").append(String.join(", ", unmatched.getSuggestions()));
    }
    said.append(" (see ").append(line.getCommandSpec().qualifiedName()).append(" --help)");
    line.getErr().println(said);
    return ExitCode.USAGE;
  }

  private static int failed(Exception e, CommandLine line) {
    boolean verbose =
        Optional.ofNullable(line.getParseResult())
            .map(r -> r.matchedOptionValue("--verbose", false))
            .orElse(false);
    if (verbose) {
      e.printStackTrace(line.getErr());
    }
    return failed(e, line.getErr());
  }

  private static int failed(Exception e, PrintWriter err) {
    return switch (e) {
      case CommandFailure refusal -> {
        err.println(refusal.getMessage());
        yield refusal.exitCode();
      }
      case MillraceException m -> {
        err.println(m.getMessage());
        Codes.action(m.failure().code()).ifPresent(action -> err.println("What to do: " + action));
        yield ExitCode.of(m.failure());
      }
      default -> {
        err.println(
            "MR-INTERNAL: Millrace failed with an unexpected error: "
                + e
                + "; --verbose shows the stack trace");
        yield ExitCode.FAILED;
      }
    };
  }

  /** From the jar's manifest. */
  static final class Version implements IVersionProvider {
    static String number() {
      return Optional.ofNullable(Main.class.getPackage().getImplementationVersion())
          .orElse("development");
    }

    @Override
    public String[] getVersion() {
      return new String[] {"Millrace " + number() + commit()};
    }

    /** That the program was built from, in parentheses; empty if the build did not know it. */
    private static String commit() {
      try (InputStream manifest = Main.class.getResourceAsStream("/META-INF/MANIFEST.MF")) {
        String commit =
            manifest == null
                ? null
                : new Manifest(manifest).getMainAttributes().getValue("Implementation-Commit");
        return commit == null || commit.isBlank() ? "" : " (" + commit + ")";
      } catch (IOException e) {
        return "";
      }
    }
  }
}
