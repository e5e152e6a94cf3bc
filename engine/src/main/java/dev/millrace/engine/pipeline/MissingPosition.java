package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.owner.Owners;
import dev.millrace.source.StartFrom;

/**
 * Notices that a pipeline without snapshots would skip the changes since its last run. A pipeline
 * takes tables only after its first checkpoint, so its own tables show that it once had a position.
 */
final class MissingPosition {
  private MissingPosition() {}

  /**
   * Stops a start without a checkpoint if the target has lost it. It only warns after {@code
   * millrace remove}, and for a store outside the target, which users reset to begin at the
   * present.
   */
  static void check(PipelinePlan plan, CheckpointStore positions, Owners owners) {
    if (plan.copy().isOn() || !(plan.startFrom() instanceof StartFrom.Now) || !owners.hasOwn()) {
      return;
    }
    if (!positions.isApartFromTarget() && !owners.wasRemoved()) {
      throw Failure.fatal(
          "MR-SINK-RESET",
          "the target has tables of this pipeline, but no longer its resume position, so it would lack the changes since the last run. Restore the position, set `snapshot: initial`, or accept missing changes with `millrace position set --now`");
    }
    Warning.of(
            "MR-STATE-MISSING",
            "the target will lack the changes since the last run of pipeline {}, because its resume position is missing and it takes no snapshot",
            plan.name())
        .advice(
            "Set `snapshot: initial` and restart. Or stop the pipeline, and run `millrace position set --time TIME` with a time before that run ended")
        .log(MissingPosition.class);
  }
}
