package dev.millrace.sim;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Position;
import org.jspecify.annotations.Nullable;

/** One process that runs Millrace, alive or not. */
final class Instance {
  final Baton.Life life;
  private Moment openedAt = new Moment(0, 0);
  private @Nullable Checkpoint startedFrom;
  private int sending;

  /** What {@link Mutant#TIME_ONCE_PER_TERM} remembers. */
  @Nullable Long rememberedTime;

  Instance(String name) {
    this.life = new Baton.Life(name);
  }

  /** What its pipeline goes on from; null before the first, or where all is copied again. */
  @Nullable Checkpoint startedFrom() {
    return startedFrom;
  }

  void startFrom(@Nullable Checkpoint checkpoint) {
    startedFrom = checkpoint;
  }

  /** Where its stream was opened last. */
  Moment openedAt() {
    return openedAt;
  }

  void opened(Position position) {
    openedAt = Moment.of(position);
  }

  /** Whether a parcel of it may still be written, as far as it lives. */
  boolean isSending() {
    return sending > 0 && !life.isOver();
  }

  /** A parcel is sent, or came to its end. */
  void sends(boolean begins) {
    sending += begins ? 1 : -1;
  }

  @Override
  public String toString() {
    return life.toString();
  }
}
