package dev.millrace.config;

import dev.millrace.engine.CopyPlan;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.ScanLimit;
import dev.millrace.targets.Target;
import java.util.Optional;

/**
 * One source, one target, one checkpoint.
 *
 * @param name unique in a process and in the checkpoint store
 */
public record PipelineConfig(
    String name,
    SourceConfig source,
    CheckpointConfig checkpoint,
    Target target,
    LimitsConfig limits,
    CopyPlan copy,
    Optional<AuditConfig> audit) {
  /** One without an audit. */
  public PipelineConfig(
      String name,
      SourceConfig source,
      CheckpointConfig checkpoint,
      Target target,
      LimitsConfig limits,
      CopyPlan copy) {
    this(name, source, checkpoint, target, limits, copy, Optional.empty());
  }

  public PipelineConfig with(ScanLimit limit) {
    return new PipelineConfig(name, source.with(limit), checkpoint, target, limits, copy, audit);
  }

  /** The rows that stay in the target although their documents no longer exist. */
  public KeptRows keptRows() {
    return new KeptRows(source.operations(), target.keepsDropped());
  }
}
