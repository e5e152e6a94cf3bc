package dev.millrace.config;

import static dev.millrace.targets.TargetTraits.Flag.CAN_BE_AUDITED;

import dev.millrace.settings.Values;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.Snapshot;
import dev.millrace.targets.Target;
import java.util.Optional;

/** Reads the key {@code audit} of one pipeline: a boolean, or a mapping that may be empty. */
final class AuditReader {
  private static final String KEY = "audit";
  private static final int HIGHEST_RATE = 100_000_000;

  /**
   * The highest {@code max_deletes}. It is limited because the audit stores the {@code _id} of each
   * row to delete.
   */
  private static final int MAX_DELETES = 10_000;

  private final Section pipeline;

  AuditReader(Section pipeline) {
    this.pipeline = pipeline;
  }

  Optional<AuditConfig> read(SourceConfig source, Target target, CopyPlan copy) {
    Optional<AuditConfig> audit = settings();
    audit.ifPresent(it -> refuseWhatCannotWork(it, source, target, copy));
    return audit;
  }

  private Optional<AuditConfig> settings() {
    if (!pipeline.has(KEY)) {
      return Optional.empty();
    }
    AuditConfig defaults = AuditConfig.DEFAULT;
    if (!pipeline.isMapping(KEY) && !pipeline.isBlank(KEY)) {
      return pipeline
          .value(KEY, Values::truth, "true, false or a mapping such as {repair: true}")
          .filter(isOn -> isOn)
          .map(isOn -> defaults);
    }
    Section at = pipeline.section(KEY);
    AuditConfig read =
        new AuditConfig(
            at.value(
                    "rate",
                    Values.between(1, HIGHEST_RATE),
                    "a number of documents a second, 1 to " + HIGHEST_RATE)
                .orElse(defaults.rate()),
            at.value("interval", Values::duration, Values.DURATION).orElse(defaults.interval()),
            at.value("max_lag", Values::duration, Values.DURATION).orElse(defaults.maxLag()),
            at.value("repair", Values::truth, Values.TRUTH).orElse(defaults.repair()),
            at.value(
                    "max_deletes",
                    Values.between(0, MAX_DELETES),
                    "a number of rows, 0 to " + MAX_DELETES)
                .orElse(defaults.maxDeletes()));
    at.finish();
    return Optional.of(read);
  }

  private void refuseWhatCannotWork(
      AuditConfig audit, SourceConfig source, Target target, CopyPlan copy) {
    if (!target.traits().has(CAN_BE_AUDITED)) {
      pipeline.fault(
          KEY,
          "an audit of a target of type " + target.type(),
          "no audit (it requires a target in which Millrace can look up the current row of a document)");
    } else if (!source.replicatesEveryWrite()) {
      pipeline.fault(
          KEY,
          "an audit, although source.operations leaves out changes of documents",
          "insert, update and replace in source.operations, or no audit (the target would always differ from the source)");
    } else if (copy.snapshot() == Snapshot.ONLY) {
      pipeline.fault(
          KEY,
          "an audit together with snapshot: only",
          "no audit (the pipeline ends after its snapshot; compare with `millrace verify`)");
    } else if (audit.repair() && !copy.isOn()) {
      pipeline.fault(
          "audit.repair",
          "true together with snapshot: never",
          "false, or snapshot: initial (a repair reads documents as a snapshot does)");
    }
  }
}
