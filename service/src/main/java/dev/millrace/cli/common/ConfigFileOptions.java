package dev.millrace.cli.common;

import dev.millrace.cli.log.LogOptions;
import dev.millrace.config.ConfigProblem;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --file} option, and the loading of the configuration. */
public class ConfigFileOptions extends LogOptions {
  /** Matches a URL that was parsed as a file path, which leaves one slash after the scheme. */
  private static final Pattern ADDRESS = Pattern.compile("[a-z][a-z0-9+:]+:/");

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = {
        "Configuration file in YAML. Default: ./millrace.yaml, unless environment variables such as MONGO_URI configure a pipeline (see `millrace run --help`) and the file is not from `millrace init`."
      })
  @Nullable Path file;

  /**
   * The configuration file that the user named, or the default file that {@link #load} found; null
   * if there is neither.
   */
  @Nullable Path file() {
    return file;
  }

  /**
   * Uses the first argument that ends in {@code .yaml} or {@code .yml} as the configuration file,
   * unless {@code --file} is given. For commands whose arguments otherwise name pipelines.
   *
   * @return the other arguments
   */
  public List<String> takeFileFrom(List<String> arguments) {
    List<String> others = new ArrayList<>();
    for (String argument : arguments) {
      if (file == null && argument.matches("(?i).*\\.ya?ml")) {
        file = Path.of(argument);
      } else {
        others.add(argument);
      }
    }
    return others;
  }

  /** Reads the configuration without applying its log settings. */
  public ConfigResult read(Console console) {
    ConfigReader reader = new ConfigReader(console.environment());
    Path from = file();
    return from == null ? reader.variables() : reader.file(from);
  }

  /**
   * Reads the configuration and applies its log settings.
   *
   * @param maxLevel the most verbose level that the configuration may choose
   */
  public MillraceConfig load(Console console, LogConfig.Level maxLevel) {
    if (file() == null) {
      // Choose the file only once, so that a reload reads the same file as the start.
      file = DefaultFile.in(Path.of(""), console).orElse(null);
    }
    return switch (read(console)) {
      case ConfigResult.Valid valid -> {
        useLog(valid.config().log(), maxLevel);
        yield valid.config();
      }
      case ConfigResult.Faulty faulty -> throw refusal(faulty.problems(), console);
    };
  }

  private CommandFailure refusal(List<ConfigProblem> problems, Console console) {
    Path from = file();
    if (from == null) {
      return CommandFailure.configErrors(
          new ConfigReader(console.environment()).hasPipelineInVariables()
              ? "the environment variables"
              : "the environment variables (this folder has no millrace.yaml; -f FILE names another file)",
          problems);
    }
    if (ADDRESS.matcher(from.toString()).lookingAt() && !Files.exists(from)) {
      return new CommandFailure(
          ExitCode.USAGE,
          "MR-CONFIG",
          "found an address in place of a configuration file; `millrace init SOURCE TARGET` writes a file for two addresses");
    }
    return CommandFailure.configErrors(from.toString(), problems);
  }

  /** Returns the named pipeline, or all if the name is null. */
  public static List<PipelineConfig> selected(MillraceConfig config, @Nullable String name) {
    return name == null ? config.pipelines() : List.of(one(config, name));
  }

  /** Returns the named pipeline, or the only one if the name is null. */
  public static PipelineConfig one(MillraceConfig config, @Nullable String name) {
    String all =
        config.pipelines().stream().map(PipelineConfig::name).collect(Collectors.joining(", "));
    if (name == null) {
      if (config.pipelines().size() > 1) {
        throw CommandFailure.usage(
            "the configuration has several pipelines: add --pipeline with one of " + all);
      }
      return config.pipelines().getFirst();
    }
    return config.pipelines().stream()
        .filter(p -> p.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            CommandFailure.usage(
                "the configuration has no pipeline %s; use one of %s%s"
                    .formatted(
                        name,
                        all,
                        Files.isRegularFile(Path.of(name))
                            ? ", or -f %s for the configuration file".formatted(name)
                            : "")));
  }
}
