package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.millrace.cli.common.Confirmation;
import dev.millrace.cli.common.Console;
import dev.millrace.testing.Patience;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A command that was run in this process, and what it left on stdout and stderr. */
public record Ran(int code, String out, String err) {
  /**
   * A busy machine can exceed their defaults, so they get {@link Patience} unless they are given.
   */
  private static final Set<String> SHORT_LIMITS = Set.of("copy --retry-for", "verify --wait");

  /** Without any environment variable. */
  public static Ran of(List<String> line) {
    return with(Map.of(), line);
  }

  public static Ran with(Map<String, String> environment, List<String> line) {
    return with(environment, Confirmation.TERMINAL, line);
  }

  /** Answers each question with "yes", after something else has happened. */
  public static Ran confirmedAfter(Executable meanwhile, List<String> line) {
    Confirmation late =
        new Confirmation(() -> {
          assertThatCode(meanwhile::execute).doesNotThrowAnyException();
          return Optional.of(true);
        });
    return with(Map.of(), late, line);
  }

  private static Ran with(
      Map<String, String> environment, Confirmation answers, List<String> line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
                environment,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8))
            .with(answers);
    String[] words = line.toArray(String[]::new);
    CommandLine parser = Main.commandLine(console, words);
    // The help must show the product's defaults.
    if (!line.contains("--help") && !line.contains("-h")) {
      parser.setDefaultValueProvider(Ran::patientDefault);
    }
    int code = Main.execute(parser, console, words);
    return new Ran(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static @Nullable String patientDefault(ArgSpec argument) {
    return argument instanceof OptionSpec option
            && SHORT_LIMITS.contains(option.command().name() + " " + option.longestName())
        ? Patience.TEXT
        : null;
  }

  /**
   * @param file of the configuration, named at the end of the line
   */
  public static Ran of(List<String> line, String file) {
    List<String> whole = new ArrayList<>(line);
    whole.addAll(List.of("-f", file));
    return of(whole);
  }
}
