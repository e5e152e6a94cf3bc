package dev.millrace.table;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import java.util.Set;

/** Schedules a new snapshot of the collections whose tables are missing at a start. */
public final class MissingTables {
  private final String sink;
  private final String code;

  /**
   * @param sink the target's name in messages
   * @param code the code of the warning or error
   */
  public MissingTables(String sink, String code) {
    this.sink = sink;
    this.code = code;
  }

  /**
   * Returns the checkpoint with a new snapshot of these collections pending.
   *
   * @param vanished the collections whose tables are missing; may be empty
   * @param orElse further advice, appended to the error message
   * @throws MillraceException {@code Fatal} if tables are missing and the pipeline takes no
   *     snapshots ({@code snapshot: never})
   */
  public Checkpoint leftOut(Set<Namespace> vanished, Checkpoint checkpoint, String orElse) {
    if (vanished.isEmpty()) {
      return checkpoint;
    }
    if (!checkpoint.copy().active()) {
      throw Failure.fatal(
          code,
          "%s no longer contains the data of collections %s, and with `snapshot: never` Millrace does not take a new snapshot. Restore the data, or set `snapshot: initial`%s"
              .formatted(sink, vanished, orElse));
    }
    Warning.of(
            code,
            "{} no longer contains the data of collections {}. Millrace takes a new snapshot of them",
            sink,
            vanished)
        .about(vanished)
        .log(MissingTables.class);
    return checkpoint.with(checkpoint.copy().again(vanished));
  }
}
