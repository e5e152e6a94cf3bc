package dev.millrace.cli.lab;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.CommandGroup;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.log.LogSetup;
import dev.millrace.config.LogConfig;
import dev.millrace.conformance.Conformance;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ServerUnavailable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "conformance",
    description = "Tests whether a MongoDB deployment behaves as Millrace requires.",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace conformance retryable-writes"})
public final class ConformanceCommand extends CommandGroup {
  private static final int NODES = 3;

  /** The specification's tests of {@code clientBulkWrite} would be skipped on an older server. */
  private static final String MONGODB = "8.0";

  private final Console console;

  public ConformanceCommand(Console console) {
    this.console = console;
  }

  @Command(
      name = "retryable-writes",
      description = {
        "Tests whether MongoDB applies each write exactly once, also after errors and failovers.",
        "Use only a deployment for tests: the command makes writes fail on purpose. See docs/development/conformance.md."
      },
      // Picocli requires the standard help options to be added before the method's parameters.
      mixinStandardHelpOptions = true,
      exitCodeList = {
        "0:all tests passed",
        "1:a test failed, or no test ran",
        "2:wrong arguments, or the deployment must not be used for tests",
        ExitCode.HELP_UNREACHABLE
      },
      footer = {"", "Example:", "  ./millrace conformance retryable-writes --only bulkWrite"})
  int retryableWrites(
      @Option(
              names = "--uri",
              paramLabel = "URI",
              description = {
                "Connection string of a deployment for tests. Start each member with --setParameter enableTestCommands=1. Default: a temporary replica set with three members and a login."
              })
          @Nullable String uri,
      @Option(
              names = "--tests",
              paramLabel = "DIR",
              arity = "1..*",
              description = {
                "Folders with test files in YAML or JSON, in the unified test format or an older one. Default: the built-in tests."
              })
          @Nullable List<Path> tests,
      @Option(
              names = "--only",
              paramLabel = "PATTERN",
              description = {
                "Run only tests whose output line matches this regular expression. Default: all tests."
              })
          @Nullable String only,
      @Option(
              names = "--format",
              paramLabel = "FORMAT",
              defaultValue = "text",
              description = {"Output format: text, or junit for XML. Default: ${DEFAULT-VALUE}."})
          String format,
      @Option(
              names = "--yes",
              description = {
                "Run although the deployment has other databases. Writes to them can fail during the tests, and collections that a test file names are DROPPED. Default: Millrace refuses."
              })
          boolean yes) {
    LogSetup.use(new LogConfig(LogConfig.Format.TEXT, LogConfig.Level.ERROR));
    List<Path> folders = tests == null ? List.of() : tests;
    folders.stream()
        .filter(folder -> !Files.isDirectory(folder))
        .findFirst()
        .ifPresent(none -> {
          throw CommandFailure.usage("--tests: %s is not a folder".formatted(none));
        });
    Conformance.Options options =
        new Conformance.Options(folders, pattern(only), yes, format(format));
    if (uri != null) {
      return run(uri, options);
    }
    try (MongoServers servers =
        MongoServers.builder().binary(mongod()).nodes(NODES).quickElections().auth().start()) {
      return run(servers.uri(), options);
    } catch (ServerUnavailable e) {
      throw new CommandFailure(ExitCode.UNREACHABLE, e.code(), e.sentence());
    }
  }

  private Path mongod() {
    return new Binaries(console.environment(), console.err()::println).mongodPreferring(MONGODB);
  }

  private int run(String uri, Conformance.Options options) {
    return Conformance.run(uri, options, console.out()) ? ExitCode.OK : ExitCode.FAILED;
  }

  private static Predicate<String> pattern(@Nullable String only) {
    try {
      return only == null ? name -> true : Pattern.compile(only).asPredicate();
    } catch (PatternSyntaxException e) {
      throw CommandFailure.usage("--only is not a regular expression: " + e.getDescription());
    }
  }

  private static Conformance.Format format(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "text" -> Conformance.Format.TEXT;
      case "junit" -> Conformance.Format.JUNIT;
      default -> throw CommandFailure.usage("--format: found " + word + "; expected text or junit");
    };
  }
}
