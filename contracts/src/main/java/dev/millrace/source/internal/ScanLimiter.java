package dev.millrace.source.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Slows down sources, so that all of them together stay within one {@link ScanLimit}. The limit can
 * change while they read. Change streams and their lookups are not limited. Thread-safe.
 */
public final class ScanLimiter {
  private final ScanBudget budget;
  private final LongSupplier nanoClock;
  private final Pause pause;

  /** Sleeps; tests replace it. */
  @FunctionalInterface
  public interface Pause {
    void forNanos(long nanos) throws InterruptedException;
  }

  public ScanLimiter(ScanLimit limit) {
    this(limit, System::nanoTime, TimeUnit.NANOSECONDS::sleep);
  }

  public ScanLimiter(ScanLimit limit, LongSupplier nanoClock, Pause pause) {
    this.budget = new ScanBudget(limit, nanoClock.getAsLong());
    this.nanoClock = nanoClock;
    this.pause = pause;
  }

  public ScanLimit limit() {
    return budget.limit();
  }

  /** Also applies to reads that are already waiting. */
  public void change(ScanLimit next) {
    budget.change(next, nanoClock.getAsLong());
  }

  /** Limits {@link CopySource#read} and {@link CopySource#find}, as a comparison needs it. */
  public CopySource ofAllReads(CopySource source) {
    return new LimitedSource(source, budget, nanoClock, pause, true);
  }

  /** As {@link #ofAllReads(CopySource)}, for each reader that is opened. */
  public SourceOpener ofAllReads(SourceOpener opener) {
    return new Opener(opener, this::ofAllReads);
  }

  /**
   * Limits only {@link CopySource#read}. Lookups of single documents are not delayed: an operator
   * waits for them, and their thread is also needed to advance the time up to which the target is
   * reported as consistent.
   */
  public SourceOpener ofSnapshots(SourceOpener opener) {
    return new Opener(opener, it -> new LimitedSource(it, budget, nanoClock, pause, false));
  }

  private record Opener(SourceOpener opener, UnaryOperator<CopySource> limited)
      implements SourceOpener {
    @Override
    public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
      return opener.open(checkpoint, first, edits);
    }

    @Override
    public Connecting connect() {
      return opener.connect();
    }

    @Override
    public CopySource copying(CopyState.Edits edits) {
      return limited.apply(opener.copying(edits));
    }

    @Override
    public Origin origin(CopyState.Edits edits) {
      return opener.origin(edits);
    }
  }
}
