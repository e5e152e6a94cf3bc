package dev.millrace.sql.catalog;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.SqlErrors;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.table.LateColumns;
import dev.millrace.sql.table.PostponedMessages;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.Layout;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the steps of each {@link PostponedTable} {@link BetweenBatches}.
 *
 * <p>Any thread may call {@link #isDue} and {@link #notices}. The rest is for the writing thread.
 */
public final class PostponedWork {
  private static final Logger LOG = LoggerFactory.getLogger(PostponedWork.class);

  private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(16);

  private final Database database;
  private final BetweenBatches turns;
  private final Catalog tables;
  private final PostponedChanges postponed;
  private final DocumentCells documents;
  private final Map<String, Task> tasks = new TreeMap<>();

  private volatile List<Finding> notices = List.of();
  private volatile long nextTurnNanos = System.nanoTime();

  private final class Task {
    private final String name;
    private final PostponedTable table;
    private Finding notice;
    private Refusal stored;
    private long dueNanos = System.nanoTime();
    private long pauseNanos = FIRST_PAUSE_NANOS;

    Task(String name, Refusal stored) {
      this.name = name;
      this.table = new PostponedTable(tables, documents, name);
      this.notice = new PostponedMessages(database.dialect(), name).due();
      this.stored = stored;
    }
  }

  /** Reads the changes that earlier starts have postponed, in the open transaction. */
  public PostponedWork(Database database, Catalog tables, Layout layout, BetweenBatches turns)
      throws SQLException {
    this.database = database;
    this.turns = turns;
    this.tables = tables;
    this.postponed = tables.parts().postponed();
    this.documents = new DocumentCells(tables.parts().config(), layout);
    syncTasksWith(postponed.tables());
    publish();
  }

  public boolean isDue() {
    return !notices.isEmpty() && turns.isDue(nextTurnNanos);
  }

  /** Describes each table's unfinished change, for the pipeline's status. */
  public List<Finding> notices() {
    return notices;
  }

  public boolean hasWorkFor(String table) {
    return tasks.containsKey(table);
  }

  /** Takes the steps that are due, after the batch with this checkpoint is committed. */
  public void afterBatch(Checkpoint stored) {
    if (postponed.mayHaveChanged()) {
      syncTasksWith(
          database.read("reading postponed changes from", connection -> postponed.tables()));
    }
    turns.take(() -> {
      Task task = next();
      if (task == null || !BetweenBatches.isReached(task.dueNanos)) {
        return false;
      }
      schedule(task, step(task, stored), stored);
      return true;
    });
    publish();
  }

  private void syncTasksWith(Map<String, Refusal> stored) {
    tasks.keySet().retainAll(stored.keySet());
    stored.forEach(
        (name, why) -> tasks.computeIfAbsent(name, any -> new Task(name, why)).stored = why);
  }

  private @Nullable Task next() {
    return tasks.values().stream()
        .min((one, other) -> Long.signum(one.dueNanos - other.dueNanos))
        .orElse(null);
  }

  private PostponedTable.Outcome step(Task task, Checkpoint stored) {
    try {
      PostponedTable.Outcome outcome =
          turns.write(stored.term(), connection -> task.table.step(stored.copy()));
      task.table.committed();
      return outcome;
    } catch (MillraceException e) {
      SqlErrors errors = database.dialect().errors();
      if (e.getCause() instanceof SQLException cause
          && errors.classify(cause) != TableError.DATABASE) {
        return task.table.failed(Refusal.of(errors, cause), errors.classify(cause));
      }
      throw e;
    }
  }

  private void schedule(Task task, PostponedTable.Outcome outcome, Checkpoint stored) {
    task.dueNanos = System.nanoTime();
    switch (outcome) {
      case PostponedTable.Done done -> {
        tasks.remove(task.name);
        LOG.info("{}: table {} has no postponed changes left", database.name(), task.name);
        done.history()
            .ifPresent(history ->
                tasks.computeIfPresent(history, (name, it) -> new Task(name, it.stored)));
      }
      case PostponedTable.Continues it -> report(task, it.notice(), LateColumns.UNDER_WAY, stored);
      case PostponedTable.Blocked it -> {
        report(task, it.notice(), it.why(), stored);
        task.dueNanos += task.pauseNanos;
        if (it.hasTried()) {
          task.pauseNanos = Math.min(LONGEST_PAUSE_NANOS, 2 * task.pauseNanos);
        }
      }
    }
  }

  private void report(Task task, Finding notice, Refusal why, Checkpoint stored) {
    task.notice = notice;
    if (notice.level() != Finding.Level.OK) {
      tables.parts().warnings().add(notice);
    }
    if (!why.equals(task.stored)) {
      task.stored =
          turns.write(
              stored.term(),
              connection -> {
                postponed.setReason(task.name, why);
                return why;
              });
    }
  }

  private void publish() {
    Task next = next();
    nextTurnNanos = next == null ? System.nanoTime() : next.dueNanos;
    notices = tasks.values().stream().map(it -> it.notice).toList();
  }
}
