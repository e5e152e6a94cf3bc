package dev.millrace.config;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All that one process is told.
 *
 * @param cluster empty where this process runs alone
 * @param notes what a person should know about how it was read; one log line each at the start
 * @param warnings of settings that have no effect
 */
public record MillraceConfig(
    List<PipelineConfig> pipelines,
    Optional<ClusterConfig> cluster,
    HttpConfig http,
    LogConfig log,
    List<String> notes,
    List<Finding> warnings) {
  public MillraceConfig {
    pipelines = List.copyOf(pipelines);
    notes = List.copyOf(notes);
    warnings = List.copyOf(warnings);
  }

  /** One without warnings. */
  public MillraceConfig(
      List<PipelineConfig> pipelines,
      Optional<ClusterConfig> cluster,
      HttpConfig http,
      LogConfig log,
      List<String> notes) {
    this(pipelines, cluster, http, log, notes, List.of());
  }

  MillraceConfig withWarnings(List<Finding> found) {
    return new MillraceConfig(pipelines, cluster, http, log, notes, found);
  }

  /** The same process with other pipelines. */
  public MillraceConfig with(List<PipelineConfig> others) {
    return new MillraceConfig(others, cluster, http, log, notes, warnings);
  }

  /**
   * The collections in which any pipeline here keeps its position, or instances register. No
   * pipeline follows any of them: each would otherwise be kept busy for ever by the other's
   * position.
   */
  public Set<Namespace> own() {
    Set<Namespace> own = new LinkedHashSet<>();
    for (PipelineConfig pipeline : pipelines) {
      if (pipeline.checkpoint() instanceof CheckpointConfig.Source source) {
        own.add(source.namespace());
      }
    }
    cluster.ifPresent(it -> own.add(it.registry().namespace()));
    return own;
  }
}
