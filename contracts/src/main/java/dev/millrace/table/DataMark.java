package dev.millrace.table;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.Optional;
import java.util.UUID;

/**
 * Identifies the data of a target that stores its checkpoint with its rows. Checkpoints carry this
 * mark. A restored database has a lower count, and a recreated one has another id.
 *
 * @param place a random id, chosen when the pipeline first writes to the target
 * @param written grows with each of the pipeline's transactions. Targets with the column {@code
 *     changed_at} use its highest value, in microseconds
 */
public record DataMark(String place, long written) {
  /** Returns the mark in the target's own checkpoint, or a new mark if there is none. */
  public static DataMark of(Optional<Checkpoint> own) {
    return in(own).orElseGet(() -> new DataMark(UUID.randomUUID().toString(), 0));
  }

  /**
   * Returns a checkpoint's mark; empty if there is no checkpoint, or its mark has another format.
   */
  private static Optional<DataMark> in(Optional<Checkpoint> checkpoint) {
    return checkpoint.map(Checkpoint::mark).flatMap(DataMark::parse);
  }

  /** Parses the format that {@link #text} returns; empty for any other text. */
  public static Optional<DataMark> parse(String text) {
    int blank = text.indexOf(' ');
    try {
      return blank < 0
          ? Optional.empty()
          : Optional.of(
              new DataMark(text.substring(0, blank), Long.parseLong(text.substring(blank + 1))));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /**
   * Chooses the checkpoint to resume from. That is {@code own} if it supersedes {@code stored}, or
   * if its mark counts fewer transactions, as after a restore or on a lagging standby. The marks
   * are not compared if {@code stored} has none, as after {@code position set} or at the first
   * start.
   *
   * @param own the checkpoint that the target keeps with its rows
   * @param stored the checkpoint from the pipeline's checkpoint store
   * @param sink the target's name, for messages
   * @throws MillraceException {@code PositionLost} if the stored checkpoint belongs to other data
   */
  public static Optional<Checkpoint> holding(
      Optional<Checkpoint> own, Optional<Checkpoint> stored, String sink) {
    Optional<Checkpoint> known = storedUnlessAhead(own, stored, sink);
    boolean ownHolds = own.isPresent() && (known.isEmpty() || own.get().supersedes(known.get()));
    return ownHolds ? own : known;
  }

  private static Optional<Checkpoint> storedUnlessAhead(
      Optional<Checkpoint> own, Optional<Checkpoint> stored, String sink) {
    if (stored.map(Checkpoint::mark).orElse("").isEmpty()) {
      return stored;
    }
    Optional<DataMark> here = in(own);
    Optional<DataMark> expected = in(stored);
    if (here.isEmpty()
        || expected.isEmpty()
        || !here.get().place().equals(expected.get().place())) {
      throw new MillraceException(
          new Failure.PositionLost(
              "MR-SINK-RESET",
              "the stored resume position does not belong to the data that is now in %s, so documents may be missing. Restore the earlier data, take a new snapshot, or accept missing changes with `millrace position set --now`"
                  .formatted(sink)),
          null);
    }
    if (here.get().written() >= expected.get().written()) {
      return stored;
    }
    Warning.of(
            "MR-SINK-BEHIND",
            "{}: the data is older than the stored resume position, as after a restore. Millrace resumes from the position that is stored with the data",
            sink)
        .log(DataMark.class);
    return Optional.empty();
  }

  public DataMark next() {
    return next(0);
  }

  /** Returns the next transaction's mark, with at least this number. */
  public DataMark next(long atLeast) {
    return new DataMark(place, Math.max(written + 1, atLeast));
  }

  /**
   * Returns this mark as a checkpoint stores it; empty before the first write, because the random
   * id is not final until then.
   */
  public String text() {
    return written == 0 ? "" : toString();
  }

  @Override
  public String toString() {
    return place + " " + written;
  }
}
