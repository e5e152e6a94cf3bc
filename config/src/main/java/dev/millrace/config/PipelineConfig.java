package dev.millrace.config;

import static dev.millrace.targets.TargetTraits.Flag.CAN_BE_AUDITED;
import static dev.millrace.targets.TargetTraits.Flag.GATHERS_CHANGES;
import static dev.millrace.targets.TargetTraits.Flag.KEEPS_DROPPED;
import static dev.millrace.targets.TargetTraits.Flag.SOFT_DELETES;

import dev.millrace.checkpoint.internal.scope.FilterFingerprints;
import dev.millrace.checkpoint.internal.scope.RecordedPrivateFields;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.FullDocument;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.StartFrom;
import dev.millrace.targets.Target;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The configuration of one pipeline.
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
    Optional<AuditConfig> audit,
    LoginFiles logins) {
  private static final Duration USUAL_GATHER = Duration.ofMillis(100);

  /** Creates a pipeline whose logins do not come from files. */
  public PipelineConfig(
      String name,
      SourceConfig source,
      CheckpointConfig checkpoint,
      Target target,
      LimitsConfig limits,
      CopyPlan copy,
      Optional<AuditConfig> audit) {
    this(name, source, checkpoint, target, limits, copy, audit, LoginFiles.NONE);
  }

  /** Creates a pipeline without an audit. */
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
    return new PipelineConfig(
        name, source.with(limit), checkpoint, target, limits, copy, audit, logins);
  }

  /** Returns this pipeline with a pause between scans that no process outlasts. */
  public PipelineConfig scanningOnce() {

    return new PipelineConfig(
        name,
        source.with(source.scanLimit(), source.scanning().once()),
        checkpoint,
        target,
        limits,
        copy,
        audit,
        logins);
  }

  public PipelineConfig with(CopyPlan next) {
    return new PipelineConfig(name, source, checkpoint, target, limits, next, audit, logins);
  }

  /**
   * Returns this pipeline with the request to make its target equal to the source. A log would
   * deliver its documents twice, so only tables get a snapshot of everything.
   *
   * @param foreign the collections whose tables have rows of another writer
   */
  public PipelineConfig overwriting(Set<Namespace> foreign) {
    return with(copy.with(new CopyPlan.Overwrite(foreign, target.traits().has(CAN_BE_AUDITED))));
  }

  PipelineConfig with(LoginFiles files) {
    return new PipelineConfig(name, source, checkpoint, target, limits, copy, audit, files);
  }

  /** Why these settings need a change stream, with the remedy; empty if they work with scans. */
  public Optional<String> obstacleToScans() {
    if (!copy.isOn()) {
      return Optional.of("a scan is a snapshot: remove `snapshot: never`");
    }
    if (audit.isPresent()) {
      return Optional.of(
          "the audit needs a change stream, and each scan repairs the target anyway: remove `audit`");
    }
    return source.secondaries().serveSnapshots() && !source.secondaries().isOptional()
        ? Optional.of("scans read from the primary: remove `source.secondary_reads`")
        : Optional.empty();
  }

  /** The rows that stay in the target although their documents no longer exist. */
  public KeptRows keptRows() {
    return new KeptRows(source.operations(), target.traits().has(KEEPS_DROPPED));
  }

  /** Whether the target keeps any rows of deleted documents, also as soft deletes. */
  public boolean keepsRows() {
    return keptRows().anyWith(target.traits().has(SOFT_DELETES));
  }

  /**
   * The value of {@code limits.gather}, or its default. A lookup after a pause can miss a
   * document's state, which matters to a history and to the rows of deleted documents.
   */
  public Duration gather() {
    boolean recordsStates = target.traits().keepsHistory() || keepsRows();
    boolean mayMissStates = recordsStates && source.fullDocument() != FullDocument.POST_IMAGE;
    return limits
        .gather()
        .orElse(
            target.traits().has(GATHERS_CHANGES) && !mayMissStates ? USUAL_GATHER : Duration.ZERO);
  }

  /** All settings that the checkpoint records. */
  public List<LastingSetting> recordedSettings() {
    List<LastingSetting> all = new ArrayList<>(lastingSettings());
    Map<String, String> further = new TreeMap<>(target.traits().rowSettings());
    all.forEach(it -> further.remove(it.key()));
    further.forEach(
        (key, value) -> all.add(new LastingSetting(key, value, LastingSetting.Effect.AT_ONCE, "")));
    all.addAll(FilterFingerprints.toSettings(source.subset()));
    all.addAll(RecordedPrivateFields.toSettings(source.privateFields()));
    return all;
  }

  /** The settings whose change does not affect data that the target already has. */
  public List<LastingSetting> lastingSettings() {
    String start =
        switch (source.start()) {
          case StartFrom.Now now -> "now";
          case StartFrom.At at ->
              Instant.ofEpochSecond(Integer.toUnsignedLong(at.time().getTime())).toString();
          case StartFrom.After after -> after.position().data();
        };
    List<LastingSetting> all = new ArrayList<>(target.traits().lastingSettings());
    all.add(
        LastingSetting.ofFirstStart(
                "source.start",
                start,
                "It has no effect, because Millrace resumes from the stored position. Remove it; to move the position, run `millrace position set --time TIME`")
            .atOnceIf(source.start() instanceof StartFrom.Now));
    return all;
  }
}
