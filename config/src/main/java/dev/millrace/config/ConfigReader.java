package dev.millrace.config;

import dev.millrace.plugins.Plugins;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The entry point of this package. It returns a complete configuration, or all its errors at once.
 */
public final class ConfigReader {
  private final Map<String, String> environment;

  public ConfigReader(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /**
   * Reads the configuration from environment variables, with the first {@link VariablesProfile}
   * that matches them.
   */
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
    // The default profile matches any environment, so test for its required variable instead.
    return new Variables(environment).hasSecret("MONGO_URI")
        || profiles().stream().anyMatch(it -> !it.isDefault() && it.isMeantBy(environment));
  }

  /** Returns the installed profiles, the default one last. */
  public static List<VariablesProfile> profiles() {
    return Plugins.all(VariablesProfile.class).stream()
        .sorted(Comparator.comparing(VariablesProfile::isDefault))
        .toList();
  }

  /** Reads a YAML file, in which {@code ${NAME}} stands for an environment variable. */
  public ConfigResult file(Path file) {
    try {
      return new FileReader(environment).read(file);
    } catch (StackOverflowError e) {
      // A deeply nested value, such as a filter in JSON, can overflow the parser of a driver or
      // plugin.
      return new ConfigResult.Faulty(
          List.of(
              new ConfigProblem(
                  file.toString(),
                  "a value that is too long or too deeply nested for its key",
                  "a shorter value")));
    }
  }
}
