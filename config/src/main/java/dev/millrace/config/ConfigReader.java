package dev.millrace.config;

import dev.millrace.plugins.Plugins;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The door of this package: a configuration is read as a whole, or every fault in it is told at
 * once.
 */
public final class ConfigReader {
  private final Map<String, String> environment;

  public ConfigReader(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /** From environment variables alone, by the profile that they are meant for. */
  public ConfigResult variables() {
    return profiles().stream()
        .filter(it -> it.isMeantBy(environment))
        .min(Comparator.comparing(VariablesProfile::isDefault))
        .map(it -> it.read(environment))
        .orElseGet(() ->
            new ConfigResult.Faulty(
                List.of(
                    new ConfigProblem(
                        "the command",
                        "no configuration file",
                        "a file: millrace run file.yaml"))));
  }

  /** Whether the variables describe a pipeline, even one with errors. */
  public boolean hasPipelineInVariables() {
    // The default profile takes any environment, to report that this variable is missing.
    return new Variables(environment).hasSecret("MONGO_URI")
        || profiles().stream().anyMatch(it -> !it.isDefault() && it.isMeantBy(environment));
  }

  /** Those that there are, the default one last. */
  public static List<VariablesProfile> profiles() {
    return Plugins.all(VariablesProfile.class).stream()
        .sorted(Comparator.comparing(VariablesProfile::isDefault))
        .toList();
  }

  /** From a YAML file, whose {@code ${NAME}} stand for environment variables. */
  public ConfigResult file(Path file) {
    try {
      return new FileReader(environment).read(file);
    } catch (StackOverflowError e) {
      // The parsers of drivers and plugins recurse, for example into a filter that is given as
      // text.
      return new ConfigResult.Faulty(
          List.of(
              new ConfigProblem(
                  file.toString(),
                  "a value that is too long or too deeply nested for its key",
                  "a shorter value")));
    }
  }
}
