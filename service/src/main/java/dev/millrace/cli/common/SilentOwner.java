package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The process that a checkpoint store names as a pipeline's owner, if the caller could not reach
 * it. It was killed, is frozen, or runs on another machine. If it runs, it keeps saving positions.
 *
 * @param seconds how long to wait for a save
 */
public record SilentOwner(
    CheckpointStore store, Stored before, String address, long seconds, Console console) {
  /**
   * The longest expected time between two saves of a running pipeline's resume position, with a
   * margin. An idle MongoDB advances its cluster time every 10 s, and the pipeline saves the new
   * position within 10 s more.
   */
  private static final int SECONDS_BETWEEN_SAVES = 22;

  /** Empty if the store names neither an owner nor a stop. */
  public static Optional<SilentOwner> of(
      CheckpointStore store, PipelineConfig pipeline, Console console) {
    long seconds = SECONDS_BETWEEN_SAVES + pipeline.limits().saveEvery().toSeconds();
    return store
        .read()
        .flatMap(stored ->
            stored
                .holder()
                .map(it -> it instanceof Owner owner ? owner.address() : "")
                .map(address -> new SilentOwner(store, stored, address, seconds, console)));
  }

  /** False for a command, and for a stop on request. */
  public boolean isInstance() {
    return !address.isEmpty();
  }

  private String name() {
    return isInstance() ? "the instance at " + address : "another command";
  }

  /** Fails unless there is evidence that the owner has ended. */
  public void requireEnded() {
    boolean isRemote = isInstance() && !address.contains(HttpConfig.LOOPBACK);
    if (isRemote && store.hasCostlySaves() && store.isOwnerConnected().isEmpty()) {
      // This store cannot report whether the owner is connected. And because its saves are costly,
      // as in Iceberg, an idle pipeline rarely saves its position. So a wait without a save would
      // not prove that the owner has stopped.
      throw new CommandFailure(
          ExitCode.RUNNING,
          "MR-RUNNING",
          "%s does not answer, and may still run the pipeline: run this command on its machine. If it has ended, start the pipeline with `millrace run`"
              .formatted(name()));
    }
    // Check only after the wait whether the owner is connected, because the connection of a killed
    // process takes a moment to close.
    if (!hasStoppedAfterWait() && store.isOwnerConnected().orElse(false)) {
      throw running();
    }
  }

  /** Fails if the owner is at work. A frozen one passes, so the caller must fence it. */
  public void requireNoSaves() {
    hasStoppedAfterWait();
  }

  /**
   * Returns whether the owner has recorded its stop meanwhile, and fails if it saves a position.
   */
  private boolean hasStoppedAfterWait() {
    console
        .err()
        .printf(
            "Waiting up to %d s to see whether %s, which does not answer, still runs the pipeline.%n",
            seconds, name());
    for (long i = 0; i < seconds; i++) {
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      Stored now = store.read().orElse(before);
      if (now.holder().isEmpty()) {
        return true;
      }
      if (!now.term().equals(before.term())
          || !now.checkpoint()
              .map(Checkpoint::position)
              .equals(before.checkpoint().map(Checkpoint::position))) {
        throw running();
      }
    }
    return false;
  }

  private CommandFailure running() {
    return new CommandFailure(
        ExitCode.RUNNING,
        "MR-RUNNING",
        "%s runs the pipeline, but does not answer here: run this command on its machine, or stop it"
            .formatted(name()));
  }
}
