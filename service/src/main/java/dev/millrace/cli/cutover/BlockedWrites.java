package dev.millrace.cli.cutover;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.SignalHook;
import dev.millrace.cli.common.StopDeadline;
import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.Cutover;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --block-writes}. When the command ends, also by a signal, it undoes the block
 * that it has set, unless the pipeline has ended. It never undoes a block that it has found.
 */
final class BlockedWrites implements AutoCloseable {
  private final Cutover cutover;
  private final Consumer<String> print;
  private final SignalHook onSignal = new SignalHook(this::stop);
  private Cutover.@Nullable WriteBlock own;
  private boolean mayHaveEnded;
  private boolean isReleased;

  BlockedWrites(Cutover cutover, Consumer<String> print) {
    this.cutover = cutover;
    this.print = print;
  }

  /**
   * Reports a block that the source already has, or else sets one if it is wanted.
   *
   * @param dryRun if true, checks that writes can be blocked, but does not block them
   */
  synchronized void begin(PipelineConfig pipeline, boolean wanted, boolean dryRun) {
    Cutover.Stage stage = cutover.stage();
    // Block nothing after a complete cut-over. Applications, or the pipeline that replicates back
    // from the target, may then need to write to the source.
    if (stage instanceof Cutover.Stage.Complete) {
      return;
    }
    Cutover.WriteBlock block = wanted ? possibleBlock(pipeline) : cutover.writeBlock().orElse(null);
    if (block == null) {
      return;
    }
    Optional<Boolean> found = block.isSet();
    if (found.orElse(false)) {
      print.accept(
          "The source already blocks writes, for example after a killed `millrace cutover --block-writes`. This command leaves that block in place. To undo it, run in the source: "
              + block.undo());
      return;
    }
    if (wanted && found.isEmpty()) {
      print.accept(
          "not checked: whether the source already blocks writes. If the cut-over fails, it ends such a block too. Grant the source user `clusterMonitor`");
    }
    if (wanted && !dryRun) {
      onSignal.install();
      print.accept(
          "Blocking writes to ALL databases of the source. Users with the role `root` or `restore` can still write. To undo this, run in the source: "
              + block.undo());
      mayHaveEnded = stage instanceof Cutover.Stage.Ended;
      own = block;
      block.set(true);
    }
  }

  /** The cut-over continues during a shutdown, but must not end the pipeline once unblocked. */
  synchronized void endPipeline(Runnable end) {
    if (isReleased) {
      throw new CommandFailure(ExitCode.FAILED, CutoverCodes.WRITES, "the cut-over was stopped");
    }
    mayHaveEnded = true;
    end.run();
  }

  private void stop() {
    StopDeadline deadline = StopDeadline.start(Duration.ofMinutes(1));
    release();
    deadline.confirmStopped();
  }

  private synchronized void release() {
    if (own != null && !isReleased) {
      isReleased = true;
      print.accept(
          undoUnlessEnded(own)
              ? "The source accepts writes again, because the pipeline has not ended."
              : "The source still blocks writes, also those of the rollback. To undo this, run in the source: "
                  + own.undo());
    }
  }

  @Override
  public void close() {
    release();
    onSignal.remove();
  }

  private Cutover.WriteBlock possibleBlock(PipelineConfig pipeline) {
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
      // Ask the target only if necessary, because its failure may be what ends the command.
      if (!mayHaveEnded || cutover.stage() instanceof Cutover.Stage.Replicating) {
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
