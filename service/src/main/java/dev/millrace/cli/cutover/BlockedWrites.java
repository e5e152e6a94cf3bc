package dev.millrace.cli.cutover;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.Cutover;
import java.util.function.Consumer;

/**
 * Implements {@code --block-writes}. The source stays blocked only if the cut-over has ended the
 * pipeline.
 */
final class BlockedWrites {
  private final Cutover cutover;
  private final PipelineConfig pipeline;
  private final Consumer<String> print;

  BlockedWrites(Cutover cutover, PipelineConfig pipeline, Consumer<String> print) {
    this.cutover = cutover;
    this.pipeline = pipeline;
    this.print = print;
  }

  /**
   * Runs the steps while the source rejects writes.
   *
   * @param dryRun if true, checks that writes can be blocked, but does not block them
   */
  void around(Runnable steps, boolean dryRun) {
    // Block nothing after a complete cut-over. Applications, or the pipeline that replicates back
    // from the target, may then need to write to the source.
    if (cutover.stage() instanceof Cutover.Stage.Complete) {
      steps.run();
      return;
    }
    Cutover.WriteBlock block = possibleBlock();
    if (dryRun) {
      steps.run();
      return;
    }
    print.accept(
        "Blocking writes to ALL databases of the source. Users with the role `root` or `restore` can still write. To undo this, run in the source: "
            + block.undo());
    try {
      block.set(true);
      steps.run();
    } finally {
      print.accept(
          undoUnlessEnded(block)
              ? "The source accepts writes again, because the pipeline has not ended."
              : "The source still blocks writes, also those of the way back. To undo this, run in the source: "
                  + block.undo());
    }
  }

  private Cutover.WriteBlock possibleBlock() {
    if (pipeline.checkpoint() instanceof CheckpointConfig.Source) {
      throw refusal("the pipeline stores its resume position in the source (`checkpoint`)");
    }
    Cutover.WriteBlock block =
        cutover.writeBlock().orElseThrow(() -> refusal("this type of target does not support it"));
    block
        .obstacle()
        .ifPresent(why -> {
          throw refusal(why);
        });
    return block;
  }

  private static CommandFailure refusal(String why) {
    return CommandFailure.usage(
        "--block-writes is not possible: %s. Without this option, stop the writers yourself"
            .formatted(why));
  }

  private boolean undoUnlessEnded(Cutover.WriteBlock block) {
    try {
      if (cutover.stage() instanceof Cutover.Stage.Replicating) {
        block.set(false);
        return true;
      }
    } catch (MillraceException e) {
      // Only print this error, so that it does not hide the result of the cut-over.
      print.accept(e.failure().message());
    }
    return false;
  }
}
