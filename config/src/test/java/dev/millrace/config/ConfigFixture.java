package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** A folder for a configuration file, and what is read from it. */
abstract class ConfigFixture {
  @TempDir Path folder;

  static MillraceConfig valid(ConfigResult reading) {
    return switch (reading) {
      case ConfigResult.Valid valid -> valid.config();
      case ConfigResult.Faulty faulty -> throw new AssertionError(faulty.problems().toString());
    };
  }

  static List<ConfigProblem> faults(ConfigResult reading) {
    return ((ConfigResult.Faulty) reading).problems();
  }

  ConfigResult read(String yaml, Map<String, String> variables) throws IOException {
    Path file = Files.writeString(folder.resolve("millrace.yaml"), yaml);
    return new ConfigReader(variables).file(file);
  }

  /**
   * Reads a pipeline of the database {@code shop}, with these further lines under {@code source}.
   */
  ConfigResult readSource(String lines, Map<String, String> variables) throws IOException {
    return read(
        """
        pipelines:
          - name: a
            sink: {type: stdout}
            source:
              uri: "mongodb://h/shop"
        """
            + lines.indent(6),
        variables);
  }

  /** The message of a file that must have exactly one error. */
  String onlyError(String yaml) throws IOException {
    List<ConfigProblem> all = faults(yaml);
    assertThat(all).hasSize(1);
    return all.getFirst().toString();
  }

  MillraceConfig valid(String yaml, Map<String, String> variables) throws IOException {
    return valid(read(yaml, variables));
  }

  /** The first pipeline of a valid file. */
  PipelineConfig one(String yaml) throws IOException {
    return one(yaml, Map.of());
  }

  PipelineConfig one(String yaml, Map<String, String> variables) throws IOException {
    return valid(yaml, variables).pipelines().getFirst();
  }

  List<ConfigProblem> faults(String yaml) throws IOException {
    return faults(read(yaml, Map.of()));
  }
}
