package dev.millrace.sql.state;

import static dev.millrace.deadletters.internal.DeadLetterTable.OF_COLLECTION;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.TableStep;
import dev.millrace.writer.batch.StoredSuspensions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores a pipeline's suspensions in {@code millrace_suspended}. */
public final class SuspendedTables extends StoredSuspensions<Connection, SQLException> {
  private static final Logger LOG = LoggerFactory.getLogger(SuspendedTables.class);
  static final String NAME = "millrace_suspended";

  private final Dialect dialect;
  private final String pipeline;
  private final boolean isTrial;

  /** The collections that were suspended since the start. Their tables may reject rows again. */
  private final Set<Namespace> everSuspended = new HashSet<>();

  /**
   * @param isTrial true for {@code millrace check}, which also writes to tables that only wait for
   *     a snapshot, as a real start would
   */
  public SuspendedTables(Dialect dialect, String pipeline, boolean isTrial) {
    this.isTrial = isTrial;
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  private OwnTable in(Connection connection) {
    return new OwnTable(dialect, connection, NAME);
  }

  public void create(Connection connection) throws SQLException {
    in(connection)
        .create(
            """
            pipeline TEXT NOT NULL,
            database_name TEXT NOT NULL,
            collection_name TEXT NOT NULL,
            reason TEXT NOT NULL,
            since %s,
            cluster_time TEXT NOT NULL,
            PRIMARY KEY (pipeline, database_name, collection_name)
            """
                .formatted(dialect.ddl().timestampType()));
  }

  /**
   * Whether a suspension of the collection is stored. False if {@code millrace_suspended} does not
   * exist, as in a schema that an older Millrace has created.
   */
  public boolean isStored(Connection connection, Namespace collection) throws SQLException {
    OwnTable own = in(connection);
    return own.exists() && own.any("SELECT 1 FROM %s WHERE " + OF_COLLECTION, pipeline, collection);
  }

  public void load(Connection connection) throws SQLException {
    String sql =
        "SELECT database_name, collection_name, reason, cluster_time FROM %s WHERE pipeline = ?";
    OwnTable own = in(connection);
    Map<Namespace, Suspension> stored = new HashMap<>();
    for (List<String> row : own.rows(sql, it -> it, pipeline)) {
      Suspension suspension = Suspension.of(dialect.original(row.get(2)), row.get(3));
      if (!isTrial || !suspension.reason().is(Reason.Kind.SNAPSHOT_DUE)) {
        stored.put(own.collection(row), suspension);
      }
    }
    restore(stored);
  }

  /**
   * Lets the trial writes of {@code millrace check} go to suspended tables, because a real start
   * with snapshots tries them too.
   */
  public void retryIfTrial(Checkpoint start) {
    if (isTrial && start.copy().active()) {
      restore(Map.of());
    }
  }

  /** Whether a batch may write to a table that was suspended earlier, and so needs savepoints. */
  public boolean mayWriteToFormerlySuspended(List<TableStep> steps) {
    return !everSuspended.isEmpty()
        && steps.stream()
            .anyMatch(step ->
                step instanceof TableStep.Rows rows
                    ? rows.byNamespace().keySet().stream()
                        .anyMatch(it -> everSuspended.contains(it) && !contains(it))
                    : !(step instanceof TableStep.Commit));
  }

  @Override
  public void committed() {
    super.committed();
    everSuspended.addAll(all().keySet());
  }

  @Override
  protected void store(Connection connection, Namespace name, @Nullable Suspension it)
      throws SQLException {
    OwnTable own = in(connection);
    own.enqueue("DELETE FROM %s WHERE " + OF_COLLECTION, pipeline, name);
    if (it != null) {
      own.enqueue(
          "INSERT INTO %s VALUES (?, ?, ?, ?, " + dialect.dml().timestampParameter() + ", ?)",
          pipeline,
          name,
          dialect.storable(it.reason().encoded()),
          ClusterTime.iso(it.time()),
          it.place());
    }
  }

  /**
   * Suspends a collection although its table accepts writes, so that the engine takes a snapshot.
   */
  public void awaitSnapshot(
      Connection connection, Namespace namespace, Reason reason, Checkpoint at)
      throws SQLException {
    if (!isTrial) {
      requestSnapshot(namespace, reason, at);
      saveIn(connection);
    }
  }

  /**
   * Suspends the collections whose tables are incomplete, so that they get new snapshots. Only
   * warns if snapshots are off, unless values are lost: the suspension then stops the pipeline.
   *
   * @param incomplete the collections, each with the reason. This method clears the map
   */
  public void addIncomplete(
      Connection connection, Map<Namespace, Reason> incomplete, Checkpoint through)
      throws SQLException {
    for (Map.Entry<Namespace, Reason> entry : incomplete.entrySet()) {
      Namespace name = entry.getKey();
      Reason reason = entry.getValue();
      CollectionCopy copy = through.copy().collections().get(name);
      if (copy != null && copy.status() == CollectionCopy.Status.LEFT) {
        // The collection was renamed to a name that the pipeline does not replicate. Its rows stay
        // as they are, so request no snapshot.
        continue;
      }
      if (through.copy().active() || reason.is(Reason.Kind.VALUES_LOST)) {
        LOG.info("Millrace takes a new snapshot of {}: {}", name, reason);
        awaitSnapshot(connection, name, reason, through);
      } else {
        Warning.of(
                "MR-TABLE-INCOMPLETE",
                "the table of {collection} is incomplete, because {}, and `snapshot: never` is set",
                name,
                reason)
            .advice("To complete it, set `snapshot: initial` and run `millrace snapshot`")
            .log(SuspendedTables.class);
      }
    }
    incomplete.clear();
  }
}
