package dev.millrace.views.remembered;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.UsualTime;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.bson.BsonValue;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of the rows of a MongoDB view, as Millrace has last read them. Every row that
 * reaches the target comes from this copy, whether through a snapshot, a change, or the repair of a
 * row that differs in the target. So comparing the copy with the next query result shows exactly
 * which rows to write and to delete.
 *
 * <p>Thread-safe. One query runs at a time, and none reads as of an earlier cluster time than the
 * one before it.
 */
public final class RememberedView implements AutoCloseable {
  private static final long PAGE_BYTES = 4 << 20;

  /** A repair asks for a few hundred rows at a time. For this long, its requests share one read. */
  private static final long REPAIR_NANOS = TimeUnit.MINUTES.toNanos(1);

  enum State {
    UNREAD,
    CURRENT,
    /**
     * Reading the view after a change has failed, so the rows here are outdated. The next snapshot
     * reads the view again.
     */
    OUTDATED
  }

  private final View view;
  private final WholeRead reader;
  private final ViewRules rules;

  /** Whether a change stream keeps these rows current. If not, they are only read on demand. */
  private final boolean isFollowed;

  private volatile RowStore store;
  private final RecentRows recent = new RecentRows();

  /** Whether the rows come from an earlier start, whose snapshot has swept the table. */
  private volatile boolean isContinued;

  /** Whether the rows are set aside for the next start, so that this one must not change them. */
  private boolean isFrozen;

  private final ReentrantLock lock = new ReentrantLock(true);
  private volatile State state = State.UNREAD;

  /** The last read of the whole view reflects all events up to this cluster time. */
  private volatile long covers = ClusterTime.NONE;

  /** No row in the copy is newer than this cluster time. Later queries read at or after it. */
  private long readAt = ClusterTime.NONE;

  /**
   * The newest cluster time for which a snapshot or a repair has taken rows from here. Later
   * changes must get a newer time, so that they replace those rows in the target.
   */
  private volatile long servedAt = ClusterTime.NONE;

  /** Whether {@code page} has returned rows since the whole view was last read. */
  private boolean wasPagedSinceRead;

  /** When the last read for a repair ended. */
  private OptionalLong repairReadAt = OptionalLong.empty();

  private volatile boolean hasChanges;
  private volatile long wholeNanos;
  private final UsualTime wholeReads = new UsualTime();

  private volatile long pauseNanos;
  private volatile long wholeReadEndedAt;

  /**
   * The error of the last read of the whole view; null if it succeeded. Until {@code hasPausedFor}
   * allows another read, the error is thrown again without a new query.
   */
  private @Nullable UnreadableViewException failure;

  RememberedView(View view, WholeRead reader, ViewRules rules, boolean isFollowed) {
    this.view = view;
    this.reader = reader;
    this.rules = rules;
    this.isFollowed = isFollowed;
    this.store = new RowStore(view, rules);
    this.wholeReadEndedAt = rules.nanoTime();
  }

  /**
   * Whether change events must be applied to this copy: it is current, or another thread holds the
   * lock and may be filling it.
   */
  public boolean needsChanges() {
    return state == State.CURRENT || lock.isLocked();
  }

  public long covers() {
    return covers;
  }

  long servedAt() {
    return servedAt;
  }

  /** Whether changed rows are waiting for {@code takeChanges}. */
  public boolean hasChanges() {
    return hasChanges;
  }

  /** How long the last read of the whole view took. */
  public long wholeNanos() {
    return wholeNanos;
  }

  /**
   * Whether enough time has passed since the last read of the whole view to read it again. The
   * pause lasts at least {@code minimum}, and is longer after slow reads, to limit MongoDB's load.
   */
  boolean hasPausedFor(Duration minimum) {
    return rules.nanoTime() - wholeReadEndedAt >= Math.max(minimum.toNanos(), pauseNanos);
  }

  boolean wasReadLongerAgoThan(Duration duration) {
    return rules.nanoTime() - wholeReadEndedAt >= duration.toNanos();
  }

  /**
   * Waits until any running read has ended, and returns the state. All later reads will reflect the
   * events up to this cluster time.
   */
  State requireReadsAfter(long time) {
    return locked(() -> {
      readAt = ClusterTime.later(readAt, time);
      return state;
    });
  }

  /** Reads the view whole. If MongoDB cannot compute it, the state becomes {@code OUTDATED}. */
  State readAgain() {
    return locked(() -> {
      reader.differences().ifPresent(Differences::beforeWholeReadOfChanges);
      try {
        // The rows should not wait for a load of totals, so that load follows later.
        read(readAt);
      } catch (UnreadableViewException e) {
        state = State.OUTDATED;
      }
      return state;
    });
  }

  private void read(long after) {
    if (failure != null && !hasPausedFor(Duration.ZERO)) {
      throw failure;
    }
    boolean skipsPause = !hasPausedFor(Duration.ZERO);
    long began = rules.nanoTime();
    long from = ClusterTime.later(readAt, after);
    Aggregations.Read read;
    try {
      read = reader.into(store, from, isFollowed && state != State.UNREAD);
      covers = ClusterTime.later(from, read.exactlyAt());
      // A pipeline that scans uses artificial cluster times. Keep such a time, instead of mixing it
      // with the server's real ones.
      readAt = ClusterTime.isOfScan(from) ? from : ClusterTime.later(covers, read.readAt());
      state = State.CURRENT;
      wasPagedSinceRead = false;
      failure = null;
    } catch (UnreadableViewException e) {
      if (failure == null && isFollowed) {
        e.warning.log(RememberedView.class);
      }
      failure = e;
      throw e;
    } finally {
      wholeReadEndedAt = rules.nanoTime();
      wholeNanos = wholeReadEndedAt - began;
      pauseNanos = rules.pauseNanos(wholeReads.count(wholeNanos));
    }
    reader
        .differences()
        .ifPresent(it -> {
          it.bursts().noteWholeRead(covers, wholeNanos, skipsPause);
          it.afterWholeRead(read.exactlyAt(), wholeNanos);
        });
  }

  private void loadTotals() {
    if (isFollowed) {
      reader.differences().ifPresent(it -> it.load(reader.rowsIn(store)));
    }
  }

  /**
   * Runs a query for the rows of some documents or groups, and replaces their remembered rows with
   * the result.
   *
   * @param query gets the cluster time at or after which it must read
   */
  public Parts.Answer update(LongFunction<Parts.Answer> query) {
    return locked(() -> {
      Parts.Answer answer = query.apply(readAt);
      readAt = ClusterTime.later(readAt, answer.readAt());
      store.replace(answer.parts());
      return answer;
    });
  }

  /**
   * For a view that is kept by differences: brings all rows to the time of the last of these
   * changes.
   */
  void applyDifferences(KeyChanges changes) {
    locked(() -> {
      if (ClusterTime.isAfter(changes.until, covers)) {
        reader.differences().orElseThrow().update(changes, reader.rowsIn(store));
      }
      return state;
    });
  }

  /** Loads the totals in a quiet time, so that the next change need not wait for that. */
  void loadInAdvance() {
    locked(() -> {
      reader.differences().orElseThrow().loadInAdvance(reader.rowsIn(store));
      return state;
    });
  }

  /**
   * Returns the next batch of rows that have changed in the copy, and stops listing them as
   * changed.
   */
  List<ViewWork.RowChange> takeChanges() {
    return locked(() -> {
      List<ViewWork.RowChange> taken = store.takeChanges(ViewQueries.MAX_IDS);
      taken.forEach(it -> recent.taken(it.id()));
      return taken;
    });
  }

  /** Empty unless the view is kept by differences. */
  public Optional<Differences> differences() {
    return reader.differences();
  }

  public RecentRows recent() {
    return recent;
  }

  boolean isContinued() {
    return isContinued;
  }

  /**
   * Ends all use of the copy. Returns whether it is current, and no query has outlasted the wait.
   */
  boolean freeze(long waitNanos) {
    try {
      if (!lock.tryLock() && !lock.tryLock(waitNanos, TimeUnit.NANOSECONDS)) {
        return false;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    try {
      isFrozen = true;
      return state == State.CURRENT;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes the rows of a frozen copy, if it has the same plan, and knows what the target lacks.
   *
   * @param stored the position from which this start resumes
   */
  void continueFrom(RememberedView earlier, Position stored) {
    Optional<List<RawValue>> unconfirmed = earlier.recent.unconfirmedAt(stored);
    if (unconfirmed.isEmpty()
        || !view.fingerprint().equals(earlier.view.fingerprint())
        || view.ids() != earlier.view.ids()
        || view.way().withoutDifferences().getClass()
            != earlier.view.way().withoutDifferences().getClass()) {
      return;
    }
    state =
        locked(() -> {
          RowStore empty = store;
          store = earlier.store;
          earlier.store = empty;
          unconfirmed.get().forEach(store::noteChange);
          covers = earlier.covers;
          readAt = earlier.readAt;
          servedAt = earlier.servedAt;
          wholeNanos = earlier.wholeNanos;
          isContinued = true;
          return State.CURRENT;
        });
  }

  /**
   * Returns a page of rows for a snapshot, or for a comparison with the target. Normally only the
   * first page queries MongoDB, and later pages come from the copy.
   *
   * @throws UnreadableViewException if MongoDB cannot compute the view
   */
  public Outcome.Rows page(Chunk chunk) {
    BsonValue after = chunk.span().after();
    return locked(() -> {
      if (state != State.CURRENT || (after == null && ClusterTime.isAfter(chunk.at(), covers))) {
        read(chunk.at());
        loadTotals();
      }
      wasPagedSinceRead = true;
      return serve(store.after(after), chunk.rows(), chunk.at());
    });
  }

  /**
   * Returns the rows with the wanted ids from the copy, after reading the view again if necessary.
   *
   * @throws UnreadableViewException if MongoDB cannot compute the view
   */
  public Outcome.Rows find(CopySource.Wanted wanted) {
    return locked(() -> {
      // After a snapshot, target rows that the snapshot did not contain are deleted. The class
      // SecondOpinion first checks that they really are absent from the view, with a request for
      // ids alone. Read the view again for that request, because the copy would repeat any mistake
      // of the snapshot's read.
      boolean needsRead =
          isFollowed
              ? wanted.idsAlone() && wasPagedSinceRead && !view.hasIdsOfRoot()
              : ClusterTime.isAfter(wanted.at(), covers);
      if (isFollowed
          && !wanted.idsAlone()
          && !(view.way() instanceof Way.ByRow)
          && isRepairReadDue()) {
        readForRepair(wanted.at());
      } else if (state != State.CURRENT || needsRead) {
        // The target may wait with an open transaction, so the next change loads the totals.
        read(wanted.at());
      }
      Iterator<Row> found = wanted.ids().stream().flatMap(id -> store.find(id).stream()).iterator();
      return serve(found, Integer.MAX_VALUE, wanted.at());
    });
  }

  private boolean isRepairReadDue() {
    return repairReadAt.isEmpty()
        || rules.nanoTime() - repairReadAt.getAsLong() >= Math.max(REPAIR_NANOS, pauseNanos);
  }

  /** Asks the view itself, because the copy would repeat the mistake that is to be repaired. */
  private void readForRepair(long after) {
    if (reader.differences().filter(it -> it.readForRepair(reader.rowsIn(store))).isEmpty()) {
      read(after);
    }
    repairReadAt = OptionalLong.of(rules.nanoTime());
  }

  private Outcome.Rows serve(Iterator<Row> all, int count, long at) {
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    while (rows.size() < count && bytes < PAGE_BYTES && all.hasNext()) {
      rows.add(all.next());
      bytes += rows.getLast().document().length();
    }
    servedAt = ClusterTime.later(servedAt, at);
    BsonValue last = rows.isEmpty() ? null : ExactBson.value(rows.getLast().id());
    return new Outcome.Rows(
        rows, rows.size(), last, !all.hasNext(), ClusterTime.later(at, readAt), bytes);
  }

  private <T> T locked(Supplier<T> work) {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MongoFailures.closed("reading view " + view.name(), null);
    }
    try {
      if (isFrozen) {
        throw MongoFailures.closed("reading view " + view.name(), null);
      }
      T result = work.get();
      hasChanges = store.hasChanges();
      store.file().beginIdling();
      reader.differences().ifPresent(Differences::beginIdling);
      return result;
    } catch (MVStoreException e) {
      throw Failure.transientFailure(
          "MR-VIEW-DISK",
          "Millrace cannot keep its copy of view %s in %s. Free space there, or choose another folder with JAVA_OPTS=-Djava.io.tmpdir=FOLDER"
              .formatted(view.name(), ScratchFile.folder()),
          e);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    store.close();
    reader.differences().ifPresent(Differences::close);
  }
}
