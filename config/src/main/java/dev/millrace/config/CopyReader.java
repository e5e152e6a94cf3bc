package dev.millrace.config;

import dev.millrace.settings.Values;
import dev.millrace.settings.Words;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Snapshot;
import java.util.List;
import java.util.Optional;

/** Reads the snapshot settings of one pipeline. */
final class CopyReader {
  private static final int PARALLELISM = 4;
  private static final int MAX_PARALLELISM = 64;
  private static final long PREFETCH_BYTES = 32L << 20;
  private static final String READERS =
      "the number of parallel readers for all collections together, 1 to " + MAX_PARALLELISM;

  private final Section pipeline;

  CopyReader(Section pipeline) {
    this.pipeline = pipeline;
  }

  /** Returns the plan with defaults for all settings that have no environment variable. */
  static CopyPlan withDefaults(Snapshot snapshot, boolean commitPoints) {
    return new CopyPlan(
        snapshot, PARALLELISM, PREFETCH_BYTES, commitPoints, snapshot.usuallyOnHistoryLost());
  }

  CopyPlan read() {
    Snapshot snapshot = Words.of(Snapshot.class).in(pipeline, "snapshot").orElse(Snapshot.INITIAL);
    Optional<HistoryLost> lost =
        new Words<>(List.of(HistoryLost.RESNAPSHOT, HistoryLost.FAIL))
            .in(pipeline, "on_history_lost");
    if (snapshot == Snapshot.NEVER && lost.equals(Optional.of(HistoryLost.RESNAPSHOT))) {
      pipeline.fault(
          "on_history_lost",
          "resnapshot together with snapshot: never",
          "fail, or snapshot: initial (with never, Millrace takes no snapshots)");
    }
    Section copy = pipeline.section("copy");
    CopyPlan read =
        new CopyPlan(
            snapshot,
            copy.value("parallelism", Values.between(1, MAX_PARALLELISM), READERS)
                .orElse(PARALLELISM),
            copy.value("prefetch", Values::bytes, Values.BYTES).orElse(PREFETCH_BYTES),
            pipeline.value("commit_points", Values::truth, Values.TRUTH).orElse(true),
            lost.orElse(snapshot.usuallyOnHistoryLost()));
    copy.finish();
    return read;
  }
}
