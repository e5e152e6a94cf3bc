package dev.millrace.config;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects configuration errors, so that the user sees all of them at once. */
public final class Problems {
  /** Replaces a value in a message if the value may contain a secret. */
  public static final String NOT_SHOWN =
      "an invalid value (hidden, because it can contain a secret)";

  /** The limit of reported errors. A file with more is probably not a configuration at all. */
  private static final int MAX_ERRORS = 100;

  private final List<ConfigProblem> found = new ArrayList<>();
  private final List<Finding> warnings = new ArrayList<>();

  void warn(Finding warning) {
    warnings.add(warning);
  }

  /** Reads a pipeline, and notes its name in the warnings that this causes. */
  PipelineConfig ofPipeline(Supplier<PipelineConfig> reader) {
    int earlier = warnings.size();
    PipelineConfig pipeline = reader.get();
    warnings
        .subList(earlier, warnings.size())
        .replaceAll(it -> Warning.from(it).ofPipeline(pipeline.name()).finding());
    return pipeline;
  }

  void add(String key, String what, String expected) {
    ConfigProblem problem = new ConfigProblem(key, what, expected);
    // Skip duplicates, because some settings are read twice.
    if (!isFull() && !found.contains(problem)) {
      found.add(
          found.size() < MAX_ERRORS
              ? problem
              : new ConfigProblem(
                  key,
                  "further errors from here on",
                  "the first " + MAX_ERRORS + " to be fixed first"));
    }
  }

  /** Whether further errors are left out. */
  boolean isFull() {
    return found.size() > MAX_ERRORS;
  }

  List<ConfigProblem> found() {
    return List.copyOf(found);
  }

  ConfigResult reading(MillraceConfig config) {
    return found.isEmpty()
        ? new ConfigResult.Valid(config.withWarnings(warnings.stream().distinct().toList()))
        : new ConfigResult.Faulty(found);
  }
}
