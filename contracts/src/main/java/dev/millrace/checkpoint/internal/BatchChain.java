package dev.millrace.checkpoint.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.table.DataMark;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Numbers the batches of a sink, to detect a target that has lost commits. Each checkpoint carries
 * its batch's number in a field called the mark. The sink writes a checkpoint only if the target
 * still has the previous batch's mark, so the {@link Continuity} check costs no extra request. One
 * thread at a time writes; any thread may call {@link #isCheckDue}.
 */
public final class BatchChain {
  private final LongSupplier nanoClock;
  private volatile DataMark mark = DataMark.of(Optional.empty());
  private volatile Optional<Checkpoint> last = Optional.empty();
  private volatile long checkedAtNanos;

  /**
   * A checkpoint to write.
   *
   * @param previousMark the mark that the target must have; empty if any will do
   * @param base a checkpoint whose scope and snapshot progress the target already has; empty if the
   *     whole checkpoint must be written
   */
  public record Link(Checkpoint checkpoint, String previousMark, Optional<Checkpoint> base) {}

  public BatchChain(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.checkedAtNanos = nanoClock.getAsLong();
  }

  /**
   * Continues the numbering from the checkpoint that fencing found in the target. The next
   * checkpoint is written whole, not as a difference from this one, because the starting pipeline
   * may overwrite this one.
   */
  public void startAfter(Optional<Checkpoint> own) {
    mark = DataMark.of(own);
    last = Optional.empty();
    checkedAtNanos = nanoClock.getAsLong();
  }

  /** The mark of the last committed batch; empty before the pipeline's first. */
  public String mark() {
    return mark.text();
  }

  public Link next(Checkpoint through) {
    return next(through, 0);
  }

  public Link next(Checkpoint through, long leastNumber) {
    return new Link(through.marked(mark.next(leastNumber).text()), mark(), last);
  }

  public void committed(Link link) {
    last = Optional.of(link.checkpoint());
    mark = DataMark.of(last);
    checkedAtNanos = nanoClock.getAsLong();
  }

  /**
   * Whether an idle sink should write an empty batch. If the checkpoint store is elsewhere, nothing
   * else notices lost commits before the next change.
   */
  public boolean isCheckDue() {
    return isCheckDue(Duration.ofMinutes(1));
  }

  /** As {@link #isCheckDue()}, at this time after the last batch. */
  public boolean isCheckDue(Duration idle) {
    return mark.written() > 0 && nanoClock.getAsLong() - checkedAtNanos >= idle.toNanos();
  }
}
