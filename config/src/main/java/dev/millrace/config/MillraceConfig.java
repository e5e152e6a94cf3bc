package dev.millrace.config;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of one Millrace process.
 *
 * @param cluster empty if this process runs alone
 * @param notes lines to log at the start, about how the configuration was interpreted
 * @param warnings messages about settings that have no effect
 */
public record MillraceConfig(
    List<PipelineConfig> pipelines,
    Optional<ClusterConfig> cluster,
    HttpConfig http,
    LogConfig log,
    List<String> notes,
    List<Finding> warnings,
    ConfigOrigin origin) {
  public MillraceConfig {
    pipelines = List.copyOf(pipelines);
    notes = List.copyOf(notes);
    warnings = List.copyOf(warnings);
  }

  /** Creates a configuration that was not read from a text. */
  public MillraceConfig(
      List<PipelineConfig> pipelines,
      Optional<ClusterConfig> cluster,
      HttpConfig http,
      LogConfig log,
      List<String> notes,
      List<Finding> warnings) {
    this(pipelines, cluster, http, log, notes, warnings, ConfigOrigin.NONE);
  }

  /** Creates a configuration without warnings. */
  public MillraceConfig(
      List<PipelineConfig> pipelines,
      Optional<ClusterConfig> cluster,
      HttpConfig http,
      LogConfig log,
      List<String> notes) {
    this(pipelines, cluster, http, log, notes, List.of());
  }

  MillraceConfig withWarnings(List<Finding> found) {
    return new MillraceConfig(pipelines, cluster, http, log, notes, found, origin);
  }

  public MillraceConfig with(List<PipelineConfig> others) {
    return new MillraceConfig(others, cluster, http, log, notes, warnings, origin);
  }

  /** Returns the same pipelines for a process that runs alone, with these HTTP settings. */
  public MillraceConfig alone(HttpConfig own) {
    return new MillraceConfig(pipelines, Optional.empty(), own, log, notes, warnings, origin);
  }

  /** Returns this configuration for a process that has already reported its warnings. */
  public MillraceConfig withoutWarnings() {
    return withWarnings(List.of());
  }

  /** The digests of all pipelines that were read, also of those that {@link #with} left out. */
  public List<PipelineDigest> digests() {
    return origin.digests().isEmpty()
        ? pipelines.stream().map(PipelineDigester::ofSource).toList()
        : origin.digests();
  }

  /**
   * The collections in which this process stores positions or registers instances. No pipeline
   * follows them, or two pipelines would replicate each other's positions endlessly.
   */
  public Set<Namespace> own() {
    Set<Namespace> own = new LinkedHashSet<>();
    for (PipelineConfig pipeline : pipelines) {
      pipeline.checkpoint().collectionInSource().ifPresent(own::add);
    }
    cluster.ifPresent(it -> own.add(it.registry().namespace()));
    return own;
  }
}
