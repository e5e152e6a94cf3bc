package dev.millrace.cli;

import dev.millrace.cli.common.CachedClasses;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.HeapTrimmer;
import dev.millrace.cli.common.OutOfMemoryExit;
import dev.millrace.cli.common.PipelineArguments;
import dev.millrace.cli.common.Version;
import dev.millrace.cli.log.LineEncoder;
import dev.millrace.cli.run.RunCommand;
import dev.millrace.codes.Codes;
import dev.millrace.internal.NativeLibraries;
import dev.millrace.internal.memory.OutOfMemory;
import dev.millrace.model.MillraceException;
import dev.millrace.progress.Terminal;
import dev.millrace.targets.TargetTypes;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses the command line, runs the command, and turns its errors into messages and exit codes. */
@Command(
    name = "millrace",
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:failed, or `verify` found differences",
      ExitCode.HELP_USAGE,
      "3:refused because the pipeline is running (MR-RUNNING), or out of memory (MR-OUT-OF-MEMORY)",
      ExitCode.HELP_UNREACHABLE,
      ExitCode.HELP_SIGNAL
    },
    footer = {
      "",
      "Run `millrace help COMMAND` for the options and an example of a command.",
      "",
      "Example:",
      "  ./millrace copy \"$MONGO_URI\" shop.db",
      "  ./millrace check millrace.yaml",
      "  ./millrace run millrace.yaml"
    })
public final class Main implements Runnable {
  @CommandLine.Spec CommandLine.Model.CommandSpec spec;

  public static void main(String[] args) {
    // Keep messages in English: the PostgreSQL driver would translate its part of them.
    Locale.setDefault(Locale.ENGLISH);
    OutOfMemoryExit.install();
    HeapTrimmer.install();
    CachedClasses.install();
    Terminal.install();
    for (String property : List.of("millrace.cache", "millrace.state")) {
      Optional.ofNullable(System.getProperty(property))
          .map(Path::of)
          .ifPresent(NativeLibraries::fallBackTo);
    }
    int code = execute(Console.system(), args);
    System.out.flush();
    CachedClasses.updateAtExit();
    System.exit(code);
  }

  /** Runs one command line; returns its exit code. */
  public static int execute(Console console, String... args) {
    return execute(commandLine(console, args), console, args);
  }

  static int execute(CommandLine parser, Console console, String... args) {
    LineEncoder.completeAdviceWith(console.advice()::complete);
    return parser.execute(args);
  }

  /**
   * Builds the parser with only the subcommand that the first argument names, or with all
   * subcommands if it names none.
   */
  static CommandLine commandLine(Console console, String... args) {
    CommandLine line = new CommandLine(new Main());
    line.getCommandSpec()
        .usageMessage()
        .description("Replicates MongoDB to " + TargetTypes.titles() + ".");
    Commands.matching(args.length == 0 ? "" : args[0], console).forEach(line::addSubcommand);
    line.setOut(writer(console.out()));
    line.setErr(writer(console.err()));
    line.setParameterExceptionHandler((e, typed) -> badArguments(e, console));
    line.setExecutionExceptionHandler((e, at, parsed) -> failed(e, at, console));
    line.setExecutionStrategy(parsed -> execute(parsed, console));
    HelpLayout.applyTo(line);
    addSharedArguments(line);
    return line;
  }

  private static PrintWriter writer(PrintStream stream) {
    return new PrintWriter(stream, true, StandardCharsets.UTF_8);
  }

  private static int execute(ParseResult parsed, Console console) {
    Integer helpExitCode = CommandLine.executeHelpRequest(parsed);
    if (helpExitCode != null) {
      return helpExitCode;
    }
    CommandLine line = parsed.asCommandLineList().getLast();
    CommandSpec command = line.getCommandSpec();
    if (command.userObject() instanceof RunCommand
        && ConfigFileOptions.of(command).orElseThrow().hasAddresses()) {
      // Addresses need `copy`, which alone checks that no existing data is overwritten.
      List<String> words = new ArrayList<>(parsed.expandedArgs());
      words.remove("--follow");
      words.set(0, "--follow");
      words.addFirst("copy");
      return execute(console, words.toArray(String[]::new));
    }
    for (CommandSpec mixin : command.mixins().values()) {
      if (mixin.userObject() instanceof PipelineArguments arguments) {
        try {
          arguments.advise(console);
        } catch (CommandFailure wrong) {
          return failed(wrong, line, console);
        }
      }
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  /** Adds {@code --help}, {@code --version} and addresses to the command and its subcommands. */
  private static void addSharedArguments(CommandLine line) {
    CommandSpec command = line.getCommandSpec();
    ConfigFileOptions.of(command).ifPresent(it -> it.acceptAddresses(command));
    command.mixinStandardHelpOptions(true).versionProvider(new Version());
    line.getSubcommands().values().forEach(Main::addSharedArguments);
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "the command is missing; use one of " + names(spec.commandLine()));
  }

  private static String names(CommandLine line) {
    return String.join(", ", line.getSubcommands().keySet());
  }

  private static int badArguments(ParameterException e, Console console) {
    CommandLine line = e.getCommandLine();
    StringBuilder message =
        new StringBuilder("MR-USAGE: ")
            .append(String.valueOf(e.getMessage()).replaceFirst("^Error: ", ""));
    if (e instanceof UnmatchedArgumentException unmatched
        && !unmatched.getSuggestions().isEmpty()) {
      message.append("; did you mean: ").append(String.join(", ", unmatched.getSuggestions()));
    }
    message.append(" (see ").append(line.getCommandSpec().qualifiedName()).append(" --help)");
    printError(console, line, message.toString());
    return ExitCode.USAGE;
  }

  private static void printError(Console console, CommandLine line, @Nullable String message) {
    // The expanded arguments include those from an @file, which can contain passwords too.
    List<String> arguments =
        line.getCommandSpec().root().commandLine().getParseResult().expandedArgs();
    console.err().println(ArgumentSecrets.removedFrom(String.valueOf(message), arguments));
  }

  private static int failed(Exception e, CommandLine line, Console console) {
    OutOfMemory.reportIfCauseOf(e);
    boolean verbose =
        Optional.ofNullable(line.getParseResult())
            .map(r -> r.matchedOptionValue("--verbose", false))
            .orElse(false);
    if (verbose) {
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      printError(console, line, trace.toString().stripTrailing());
    }
    return switch (e) {
      case CommandFailure refusal -> {
        printError(console, line, refusal.getMessage());
        yield refusal.exitCode();
      }
      case MillraceException m -> {
        printError(console, line, m.getMessage());
        Codes.action(m.failure().code())
            .ifPresent(action -> printError(console, line, "What to do: " + action));
        yield ExitCode.of(m.failure());
      }
      default -> {
        printError(
            console,
            line,
            "MR-INTERNAL: Millrace failed with an unexpected error: "
                + e
                + "; --verbose shows the stack trace");
        yield ExitCode.FAILED;
      }
    };
  }
}
