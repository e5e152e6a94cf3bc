package dev.millrace.sql.retype;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.Retyping;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.sql.catalog.BetweenBatches;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.CatalogParts;
import dev.millrace.sql.catalog.TableOwner;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.TypeWatch;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.Layout;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Schedules the {@link ColumnTask}s of a running pipeline between its batches. A column is checked
 * at each start, and again after its table was written.
 *
 * <p>Any thread may call the public methods, except {@link #afterBatch}.
 */
public final class RetypeWork {
  private static final long FIRST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long FIRST_REST_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_REST_NANOS = TimeUnit.SECONDS.toNanos(16);

  /** A check that has not led to a retype is followed by a rest of this many times its length. */
  private static final int REST_FACTOR = 20;

  /** The same, if the next check need not repeat its work. It may follow a running migration. */
  private static final int REST_FACTOR_AT_ROW = 3;

  private static final Duration CHANGES_ARE_SHOWN = Duration.ofDays(1);

  private final ColumnTask.Context context;
  private final BetweenBatches turns;
  private final SqlOwnerStore ownerStore;
  private final TypeNotes notes;
  private final TypeWatch watch;
  private final Map<TypeNotes.Key, Scheduled> tasks = new LinkedHashMap<>();

  /** The collections that are known to be this pipeline's. A loss of one ends the run. */
  private final Set<Namespace> own = new HashSet<>();

  private final AtomicLong reviewsRequested = new AtomicLong();
  private long reviewsBegun;
  private volatile State published =
      new State(List.of(), List.of(), OptionalLong.empty(), 0, false, false);

  /**
   * @param dueNanos when the next step is due; empty if none is
   * @param isReviewing whether a task has not finished since the last review began
   */
  private record State(
      List<Finding> underWay,
      List<TypeNotice> notices,
      OptionalLong dueNanos,
      long reviewsBegun,
      boolean isReviewing,
      boolean hasTasks) {}

  private static final class Scheduled {
    private final ColumnTask task;
    private boolean isActive = true;
    private boolean isInReview;

    /** Whether the task rests although its table needs a check, because its rows are incomplete. */
    private boolean awaitsRows;

    private long dueNanos = System.nanoTime();
    private long beganNanos = System.nanoTime();
    private boolean hasBegun;
    private long waitNanos = FIRST_WAIT_NANOS;
    private long restNanos = FIRST_REST_NANOS;

    Scheduled(ColumnTask task) {
      this.task = task;
    }
  }

  /**
   * What the pipeline's last batch has left.
   *
   * @param isSuspended selects the collections whose changes are skipped
   * @param hasPostponedWork selects the tables whose rows other work still changes
   */
  public record Situation(
      Checkpoint stored, Predicate<Namespace> isSuspended, Predicate<String> hasPostponedWork) {
    private boolean hasOtherWork(TableOwner table) {
      return hasPostponedWork.test(table.table()) || hasPostponedWork.test(table.parent());
    }

    private boolean hasAllRows(Namespace collection) {
      CollectionCopy copy = stored.copy().collections().get(collection);
      return !isSuspended.test(collection)
          && (copy == null ? !stored.copy().active() : copy.status() == CollectionCopy.Status.DONE);
    }
  }

  /** Reads the notes of earlier starts, in the open transaction. */
  public RetypeWork(
      Database database,
      StateTable state,
      SqlOwnerStore ownerStore,
      Catalog tables,
      Layout layout,
      BetweenBatches turns,
      InstantSource clock)
      throws SQLException {
    this.context =
        new ColumnTask.Context(
            database, state, tables, new DocumentCells(tables.parts().config(), layout), clock);
    this.turns = turns;
    this.ownerStore = ownerStore;
    this.notes = new TypeNotes(database.dialect(), tables.parts().connection());
    this.watch = tables.parts().typed().orElseThrow().typeWatch();
    notes
        .tryToCreate()
        .ifPresent(why ->
            Warning.of(
                    database.dialect().code("RETYPED"),
                    "columns keep their types when their fields get others, because Millrace cannot add a column to millrace_columns: {}",
                    why.reason())
                .advice("Remove the cause, and run `millrace restart`")
                .in(database.name())
                .log(RetypeWork.class));
    syncTasksWith(readNotes());
    // Until its first step, nothing else shows that a column has a wrong type or an unfinished
    // retype.
    tasks.values().forEach(it -> it.isInReview = true);
    publish(any -> false);
  }

  private Map<TypeNotes.Key, TypeNote> readNotes() throws SQLException {
    if (!notes.exist()) {
      return Map.of();
    }
    watch.beginNotes();
    notes.updateFormat(context.state());
    return notes.all();
  }

  private void syncTasksWith(Map<TypeNotes.Key, TypeNote> stored) {
    List.copyOf(tasks.keySet()).stream()
        .filter(it -> !stored.containsKey(it))
        .forEach(it -> {
          tasks.remove(it);
          watch.unfollow(it);
        });
    stored.forEach((key, note) -> {
      tasks.computeIfAbsent(key, any -> new Scheduled(new ColumnTask(context, key)));
      watch.follow(key).noted(Optional.of(note));
    });
  }

  public boolean isDue() {
    State state = published;
    return reviewsRequested.get() != state.reviewsBegun()
        || (state.dueNanos().isPresent() && turns.isDue(state.dueNanos().getAsLong()));
  }

  /** Describes each unfinished retype, and an unfinished review. */
  public List<Finding> underWay() {
    State state = published;
    boolean isReviewing =
        state.isReviewing() || (state.hasTasks() && reviewsRequested.get() != state.reviewsBegun());
    return isReviewing && state.underWay().isEmpty()
        ? List.of(Finding.ok("Millrace is checking the types of columns"))
        : state.underWay();
  }

  /** See {@link Retyping#typeNotices}. */
  public List<TypeNotice> typeNotices() {
    Instant oldest = context.clock().instant().minus(CHANGES_ARE_SHOWN);
    return published.notices().stream()
        .filter(it -> !(it instanceof TypeNotice.Changed change && change.time().isBefore(oldest)))
        .toList();
  }

  /** See {@link Retyping#reviewTypes}. */
  public void reviewTypes() {
    reviewsRequested.incrementAndGet();
  }

  /** Takes the steps that are due, after a batch is committed. */
  public void afterBatch(Situation now) {
    long requested = reviewsRequested.get();
    if (watch.takeOtherNotes() || requested != reviewsBegun) {
      syncTasksWith(turns.write(now.stored().term(), connection -> readNotes()));
    } else if (tasks.isEmpty()) {
      return;
    }
    tasks.values().forEach(it -> wake(it, requested != reviewsBegun, now));
    reviewsBegun = requested;
    turns.take(() -> {
      Optional<Scheduled> due = next().filter(it -> System.nanoTime() - it.dueNanos >= 0);
      due.ifPresent(it -> step(it, now));
      return due.isPresent();
    });
    publish(now::hasOtherWork);
  }

  private static void wake(Scheduled it, boolean isReview, Situation now) {
    if (isReview) {
      it.task.restartCheck();
      it.isActive = true;
      it.isInReview = true;
      it.dueNanos = System.nanoTime();
    } else if (!it.isActive) {
      it.isActive =
          it.awaitsRows
              ? it.task.collection().map(now::hasAllRows).orElse(true)
              : it.task.takeWrites();
    }
  }

  private Optional<Scheduled> next() {
    return tasks.values().stream()
        .filter(it -> it.isActive)
        .min((one, other) -> Long.signum(one.dueNanos - other.dueNanos));
  }

  private void step(Scheduled it, Situation now) {
    if (!it.hasBegun) {
      it.hasBegun = true;
      it.beganNanos = System.nanoTime();
      var _ = it.task.takeWrites();
    }
    boolean wasRetyping = it.task.isRetyping();
    Progress progress =
        it.task.step(work -> turns.write(now.stored().term(), work), table -> access(table, now));
    it.dueNanos = System.nanoTime();
    if (wasRetyping) {
      it.beganNanos = it.dueNanos;
      it.restNanos = FIRST_REST_NANOS;
    }
    if (wasRetyping && !it.task.isRetyping()) {
      // The columns of other tenants may have waited for this one.
      tasks.forEach((key, other) -> {
        if (key.field().equals(it.task.field()) && !other.isActive) {
          other.isActive = true;
          other.isInReview = it.isInReview;
          other.dueNanos = it.dueNanos;
        }
      });
    }
    switch (progress) {
      case CONTINUES -> it.waitNanos = FIRST_WAIT_NANOS;
      case WAITS -> {
        it.dueNanos += it.waitNanos;
        it.waitNanos = Math.min(LONGEST_WAIT_NANOS, 2 * it.waitNanos);
        it.task
            .progress()
            .filter(blocked -> blocked.level() != Finding.Level.OK)
            .ifPresent(context.tables().parts().warnings()::add);
      }
      case RESTS -> rest(it, now);
    }
  }

  private static void rest(Scheduled it, Situation now) {
    it.hasBegun = false;
    it.isInReview = false;
    it.awaitsRows = it.task.collection().filter(name -> !now.hasAllRows(name)).isPresent();
    it.isActive = !it.awaitsRows && it.task.takeWrites();
    if (!it.awaitsRows) {
      it.dueNanos +=
          Math.max(
              it.restNanos,
              (it.task.hasRefutingRow() ? REST_FACTOR_AT_ROW : REST_FACTOR)
                  * (it.dueNanos - it.beganNanos));
      it.restNanos = Math.min(LONGEST_REST_NANOS, 2 * it.restNanos);
    }
  }

  private ColumnTask.Access access(TableOwner table, Situation now) throws SQLException {
    CatalogParts parts = context.tables().parts();
    Namespace collection = table.namespace();
    if (!parts.config().columns().declared().replicates(collection, now.stored().copy().edits())
        || (!own.contains(collection)
            && ownerStore.owners(parts.connection()).isForeign(collection))) {
      return ColumnTask.Access.NONE;
    }
    own.add(collection);
    if (now.hasOtherWork(table)) {
      return ColumnTask.Access.LATER;
    }
    return now.hasAllRows(collection)
        ? ColumnTask.Access.RETYPE_AND_CHECK
        : ColumnTask.Access.RETYPE;
  }

  /** A task that waits for other work is not under way. That work reports whether it is blocked. */
  private void publish(Predicate<TableOwner> hasOtherWork) {
    List<Scheduled> working =
        tasks.values().stream()
            .filter(it -> it.task.waitsFor().filter(hasOtherWork).isEmpty())
            .toList();
    published =
        new State(
            working.stream().flatMap(it -> it.task.progress().stream()).toList(),
            tasks.values().stream().flatMap(it -> it.task.notices().stream()).toList(),
            next().map(it -> OptionalLong.of(it.dueNanos)).orElse(OptionalLong.empty()),
            reviewsBegun,
            working.stream().anyMatch(it -> it.isInReview),
            !tasks.isEmpty());
  }
}
