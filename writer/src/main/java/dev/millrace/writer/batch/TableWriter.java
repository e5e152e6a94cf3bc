package dev.millrace.writer.batch;

import static dev.millrace.sink.SinkTraits.Flag.HANDLES_KEPT_ROWS;
import static dev.millrace.sink.SinkTraits.Flag.SWEEPS;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.parts.Rejections;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.sink.parts.Suspending;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkContext;
import java.util.Map;
import java.util.Set;

/**
 * The base class for the sinks of all targets with tables. It answers the engine's questions about
 * dead letters and suspended collections from the {@link Bookkeeping}. A subclass implements {@code
 * fence}, which takes the pipeline over from a former leader, and passes each batch to {@link
 * BatchSteps}.
 */
public abstract class TableWriter implements Sink, Rejections, Suspending {
  /** What {@link BatchSteps} does for every subclass. */
  protected static final SinkTraits OF_TABLES = SinkTraits.NONE.with(SWEEPS, HANDLES_KEPT_ROWS);

  private final TableOptions options;
  private final SweepCheck sweepCheck;

  protected TableWriter(TableOptions options, SinkContext context) {
    this.options = options;
    this.sweepCheck = context.sweeps();
  }

  /** Returns the pipeline's bookkeeping, which includes its dead letters and suspensions. */
  protected abstract Bookkeeping<?, ?> books();

  /** Closes the connections, and unblocks every call that waits for the target. Thread-safe. */
  protected abstract void disconnect();

  /** Returns the parts that the {@link #books} provide. A subclass adds its own. */
  protected final SinkParts bookkeepingParts() {
    return SinkParts.NONE.withRejections(this).withSuspending(this);
  }

  /**
   * Returns the check that must agree before the sink deletes the rows that a snapshot did not
   * find.
   */
  protected final SweepCheck sweepCheck() {
    return sweepCheck;
  }

  @Override
  public final long deadLetters() {
    return books().deadLetters().count();
  }

  /** Returns the suspended collections, each with the reason. */
  @Override
  public final Map<Namespace, Reason> suspended() {
    return books().suspensions().reasons();
  }

  /**
   * Returns the change stream positions from which suspended collections can catch up without a
   * snapshot.
   */
  @Override
  public final Map<Namespace, String> bookmarks() {
    return books().suspensions().bookmarks();
  }

  /**
   * Called before each batch, with the last stored checkpoint and the collections whose suspensions
   * the batch ends.
   */
  @Override
  public final void continuesFrom(Checkpoint stored, Set<Namespace> resumed) {
    books().suspensions().continuesFrom(stored, resumed);
  }

  @Override
  public final void close() {
    disconnect();
    // Close the provider of the source's field types.
    options.columns().declared().close();
    books().deadLetters().flushLog();
  }
}
