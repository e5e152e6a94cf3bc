package dev.millrace.cli.tables;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceUpdates;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.config.PipelineConfig;
import dev.millrace.table.TypeChanges;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Leaves the changes of types to the running pipeline, and waits until it has made them. */
record RunningRetypes(Wiring wiring, PipelineConfig pipeline, CheckpointStore store) {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** The pipeline's instance is asked at every this many pauses. */
  private static final int PAUSES_PER_QUESTION = 10;

  /** A failover or a restart of the instance takes less than this many questions. */
  private static final int UNANSWERED_QUESTIONS = 12;

  /** Returns the address of the instance that runs the pipeline; empty if none answers. */
  Optional<String> instance() {
    PipelineOwners owners = new PipelineOwners(wiring.http());
    return store
        .read()
        .filter(it -> owners.isActive(it, pipeline.name()))
        .flatMap(CheckpointStore.Stored::owner)
        .map(CheckpointStore.Owner::address);
  }

  /** An idle pipeline does not read its target, so it must be woken. */
  void wake() {
    instance().ifPresent(it -> InstanceUpdates.retypeRequested(it, wiring.http()));
  }

  void await(TypeChanges changes) {
    int unanswered = 0;
    for (int pauses = 0; ; pauses++) {
      TypeChanges.State state = changes.request();
      if (state == TypeChanges.State.DONE) {
        return;
      }
      if (pauses % PAUSES_PER_QUESTION == 0) {
        unanswered = instance().isPresent() ? 0 : unanswered + 1;
        if (state == TypeChanges.State.REQUESTED) {
          wake();
        }
      }
      if (unanswered == UNANSWERED_QUESTIONS) {
        throw new CommandFailure(
            ExitCode.UNREACHABLE,
            "MR-UPGRADE-INCOMPLETE",
            "the retype is incomplete, because pipeline %s no longer runs. To complete it, start the pipeline, or run this command again"
                .formatted(pipeline.name()));
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}
