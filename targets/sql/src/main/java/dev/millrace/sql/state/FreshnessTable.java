package dev.millrace.sql.state;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.age.TableTime;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a pipeline's rows in {@code millrace_freshness}. They show users, for each collection, the
 * time up to which its table is complete. The rows are written only in the transaction that starts
 * the pipeline or writes a batch. So they never show a time whose changes are not visible yet, and
 * cause no extra transaction that would wake an idle serverless database.
 *
 * <p>Millrace does not read these rows. So if the database refuses them, the pipeline continues.
 *
 * <p>A table is <em>streaming</em> if it has all changes up to the pipeline's resume position, so
 * that its time advances with that position. A table is {@code BEHIND} if it is complete only up to
 * a time of its own, which does not advance with that position.
 */
public final class FreshnessTable {
  static final String NAME = "millrace_freshness";
  private static final String SAVEPOINT = "SAVEPOINT millrace_freshness";
  private static final String DELETE_ROW =
      "DELETE FROM %s WHERE pipeline = ? AND database_name = ? AND collection_name = ?";
  private static final int ROWS_PER_STATEMENT = 1_000;

  /**
   * Limits how many rows are updated for each second that the resume position advances. For
   * example, the rows of 500 tables are updated only after it has advanced by ten seconds.
   */
  private static final int ROWS_PER_SECOND = 50;

  /**
   * With more than {@code ROWS_PER_SECOND} tables, their times are updated only when they would
   * advance by at least this fraction of the pipeline's lag.
   */
  private static final double MIN_ADVANCE_PER_LAG = 0.25;

  private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

  private final Dialect dialect;
  private final String pipeline;

  /** The collections whose changes are skipped, usually because their tables reject writes. */
  private final Suspensions suspensions;

  private final InstantSource clock;

  /** The tables' times as of the last commit; null before the pipeline's first checkpoint. */
  private @Nullable Freshness times;

  private Rows rows = new Unwritten(Instant.MAX);

  /**
   * The value that {@link #times} gets when the open transaction commits. {@code nextRows} is the
   * same for {@link #rows}.
   */
  private @Nullable Freshness nextTimes;

  private Rows nextRows = rows;
  private final WarnOnce warnings = new WarnOnce(FreshnessTable.class);
  private Set<Namespace> streamed = Set.of();

  /** The progress that stands for {@link #streamed} in a checkpoint without any. */
  private CopyState withoutSnapshots = CopyState.NONE;

  /** What this class knows about the pipeline's rows in {@code millrace_freshness}. */
  private sealed interface Rows {}

  /**
   * The state in which the stored rows are known.
   *
   * @param tables the stored time of each table. For streaming tables, use {@code second} instead,
   *     because their rows advance without an update of this map
   * @param second the Unix time that the rows of all streaming tables have reached
   */
  private record Written(Map<Namespace, TableTime> tables, long second) implements Rows {}

  /**
   * The state in which the stored rows are unknown or outdated. The first batch after {@code
   * retryAt} replaces all rows.
   */
  private record Unwritten(Instant retryAt) implements Rows {}

  /** It writes nothing until {@link #start} is called. */
  public FreshnessTable(
      Dialect dialect, String pipeline, Suspensions suspensions, InstantSource clock) {
    this.dialect = dialect;
    this.pipeline = pipeline;
    this.suspensions = suspensions;
    this.clock = clock;
  }

  /**
   * Creates the table, and replaces the pipeline's rows. The old rows may be wrong, because the
   * resume position was set back, or because an older version of Millrace did not update them.
   *
   * @param resumeFrom null for a new pipeline
   */
  public void start(Connection connection, @Nullable Checkpoint resumeFrom) throws SQLException {
    times = null;
    nextTimes = resumeFrom == null ? null : timesAfter(resumeFrom);
    runOrRetryLater(connection, () -> replaceAll(tableIn(connection)));
  }

  /**
   * Stores the times after a batch. Call it last, when it is known which tables have rejected their
   * changes.
   *
   * @param needsSavepoint whether an error must leave the transaction intact
   */
  public void save(Connection connection, Checkpoint checkpoint, boolean needsSavepoint)
      throws SQLException {
    Freshness next = timesAfter(checkpoint);
    nextTimes = next;
    nextRows = rows;
    switch (rows) {
      case Unwritten(Instant retryAt) -> {
        if (clock.instant().isAfter(retryAt)) {
          runOrRetryLater(connection, () -> replaceAll(tableIn(connection)));
        }
      }
      case Written before when !haveTablesChanged(next) && !isAdvanceDue(before, next) -> {}
      case Written before when needsSavepoint ->
          runOrRetryLater(connection, () -> update(tableIn(connection), before, next));
      case Written before -> update(tableIn(connection), before, next);
    }
  }

  /** Call it after the transaction of {@code start} or {@code save} has committed. */
  public void committed() {
    times = nextTimes;
    rows = nextRows;
  }

  /** Deletes the rows of a pipeline that has lost these tables, and may never run again. */
  static void forget(Dialect dialect, Connection connection, String pipeline, Set<Namespace> lost)
      throws SQLException {
    OwnTable own = new OwnTable(dialect, connection, NAME);
    if (own.exists()) {
      StatementQueue.of(connection)
          .hold(() -> {
            for (Namespace name : lost) {
              own.enqueue(DELETE_ROW, pipeline, name);
            }
          });
    }
  }

  /** Names the tables of a pipeline without snapshots, because its checkpoints list none. */
  public void streamsTo(Set<Namespace> collections) {
    if (!collections.equals(streamed)) {
      streamed = collections;
      CollectionCopy complete = CollectionCopy.empty(new UUID(0, 0), Generation.NONE);
      withoutSnapshots =
          CopyState.NEW.with(
              collections.stream().collect(Collectors.toMap(it -> it, it -> complete)));
    }
  }

  private OwnTable tableIn(Connection connection) {
    return new OwnTable(dialect, connection, NAME);
  }

  private Freshness timesAfter(Checkpoint stored) {
    Checkpoint checkpoint = stored.copy().active() ? stored : stored.with(withoutSnapshots);
    Map<Namespace, Suspensions.Suspension> all = suspensions.all();
    Freshness before = times == null ? Freshness.of(checkpoint) : times;
    return before.after(checkpoint, all.keySet(), Suspensions.bookmarksOf(all));
  }

  /** Whether more than the resume position has changed since the last commit. */
  private boolean haveTablesChanged(Freshness next) {
    return times == null || !times.differsOnlyInPosition(next);
  }

  private static long secondOf(Freshness times) {
    return ClusterTime.seconds(times.position().clusterTime());
  }

  /** Whether the resume position has moved far enough to update the streaming tables' rows. */
  private boolean isAdvanceDue(Written before, Freshness next) {
    int count = before.tables().size();
    long step = secondOf(next) - before.second();
    // A pipeline that scans the source repeatedly has no change stream, so the time in its
    // position does not show how complete the tables are.
    if (count == 0 || next.position().isOfScan() || step * ROWS_PER_SECOND < count) {
      return false;
    }
    // While the pipeline works through a backlog, each batch can advance the position by minutes.
    // The limit above would then let every batch update all rows, so also compare with the lag.
    long lag = clock.instant().getEpochSecond() - secondOf(next);
    return count <= ROWS_PER_SECOND || step >= lag * MIN_ADVANCE_PER_LAG;
  }

  private void replaceAll(OwnTable own) throws SQLException {
    // This creates a missing table under a lock, because another pipeline may be creating it too.
    own.createLate(
        """
        pipeline TEXT NOT NULL,
        database_name TEXT NOT NULL,
        collection_name TEXT NOT NULL,
        complete_up_to %s,
        streaming BOOLEAN NOT NULL,
        PRIMARY KEY (pipeline, database_name, collection_name)
        """
            .formatted(dialect.ddl().timestampType()));
    own.enqueue("DELETE FROM %s WHERE pipeline = ?", pipeline);
    Freshness next = nextTimes;
    Written all = next == null ? new Written(Map.of(), 0) : new Written(next.all(), secondOf(next));
    writeDifference(own, Map.of(), all.tables());
    nextRows = all;
  }

  private void update(OwnTable own, Written before, Freshness next) throws SQLException {
    Map<Namespace, TableTime> tables = before.tables();
    if (haveTablesChanged(next)) {
      tables = next.all();
      writeDifference(own, before.tables(), tables);
    }
    boolean advances = isAdvanceDue(before, next);
    if (advances) {
      own.enqueue(
          "UPDATE %s SET complete_up_to = "
              + dialect.dml().timestampParameter()
              + " WHERE pipeline = ? AND streaming",
          ClusterTime.iso(next.position().clusterTime()),
          pipeline);
    }
    nextRows =
        new Written(
            tables, advances || before.tables().isEmpty() ? secondOf(next) : before.second());
  }

  private void writeDifference(
      OwnTable own, Map<Namespace, TableTime> before, Map<Namespace, TableTime> after)
      throws SQLException {
    for (Namespace name : before.keySet()) {
      if (!after.containsKey(name)) {
        own.enqueue(DELETE_ROW, pipeline, name);
      }
    }
    List<Map.Entry<Namespace, TableTime>> changed =
        after.entrySet().stream()
            .filter(it -> needsWrite(before.get(it.getKey()), it.getValue()))
            .toList();
    for (int from = 0; from < changed.size(); from += ROWS_PER_STATEMENT) {
      upsert(own, changed.subList(from, Math.min(changed.size(), from + ROWS_PER_STATEMENT)));
    }
  }

  /**
   * Whether a table's row must be written individually. A new time of a streaming table does not
   * count, because {@code update} advances all streaming tables with one statement.
   */
  private static boolean needsWrite(@Nullable TableTime before, TableTime after) {
    return before == null
        || before.kind() != after.kind()
        || (after.kind() == TableTime.Kind.BEHIND && before.time() != after.time());
  }

  private void upsert(OwnTable own, List<Map.Entry<Namespace, TableTime>> tables)
      throws SQLException {
    List<@Nullable Object> values = new ArrayList<>();
    for (Map.Entry<Namespace, TableTime> each : tables) {
      values.add(pipeline);
      values.add(each.getKey());
      values.add(each.getValue().completeUpTo().orElse(null));
      values.add(each.getValue().isStreaming());
    }
    String row = "(?, ?, ?, %s, ?)".formatted(dialect.dml().timestampParameter());
    own.enqueue(
        """
        INSERT INTO %%s (pipeline, database_name, collection_name, complete_up_to, streaming)
        VALUES %s
        ON CONFLICT (pipeline, database_name, collection_name) DO UPDATE SET
          complete_up_to = excluded.complete_up_to, streaming = excluded.streaming
        """
            .formatted(String.join(", ", Collections.nCopies(tables.size(), row))),
        values.toArray());
  }

  /** Runs the statements. If the database refuses one, undoes them and schedules another try. */
  private void runOrRetryLater(Connection connection, StatementQueue.Task statements)
      throws SQLException {
    StatementQueue.of(connection)
        .alone(() -> {
          Queries.execute(connection, SAVEPOINT);
          try {
            statements.run();
          } catch (SQLException e) {
            if (!dialect.errors().classify(e).mayAffectOnlyOneTable()) {
              throw e;
            }
            Queries.execute(connection, "ROLLBACK TO " + SAVEPOINT);
            nextRows = new Unwritten(clock.instant().plus(RETRY_AFTER));
            warnOnce(e);
          }
          Queries.execute(connection, "RELEASE " + SAVEPOINT);
        });
  }

  private void warnOnce(SQLException cause) {
    warnings.warn(
        NAME,
        () ->
            Warning.of(
                    dialect.code("FRESHNESS"),
                    "freshness checks get no new times of pipeline {}, because Millrace cannot create or write table {table} ({})",
                    pipeline,
                    dialect.quoted(NAME),
                    dialect.errors().reason(cause))
                .advice(
                    "It continues to deliver changes, and tries again. If a privilege is missing, grant CREATE on its schema, or SELECT, INSERT, UPDATE and DELETE on the table"));
  }
}
