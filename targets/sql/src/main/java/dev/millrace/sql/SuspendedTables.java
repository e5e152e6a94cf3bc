package dev.millrace.sql;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableStep;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pipeline's rows in {@code millrace_suspended}: the collections whose changes are left out
 * because their tables reject writes ({@link dev.millrace.sink.Sink#suspended}). They change in the
 * transaction that leaves out the first change, so no crash forgets that a table is incomplete.
 *
 * <p>Methods with a connection work inside the transaction that is open. What they change is known
 * to others after {@link #committed}, and undone by {@link #rolledBack}.
 */
final class SuspendedTables {
  private static final Logger LOG = LoggerFactory.getLogger(SuspendedTables.class);
  private static final String NAME = "millrace_suspended";

  /** Begins the reason of a table that accepts writes, but lacks values. */
  private static final String INCOMPLETE = "a new snapshot is due: ";

  private final Dialect dialect;
  private final String pipeline;
  private final boolean isTrial;

  /** Of the transaction that is open. */
  private Map<Namespace, Suspended> current = new TreeMap<>();

  /** What is durable; never changed, but replaced. */
  private volatile Map<Namespace, Suspended> durable = Map.of();

  /** All that were suspended since the start: their tables may reject the next rows as well. */
  private final Set<Namespace> known = new HashSet<>();

  /**
   * @param behind no row of the table is newer than this cluster time
   */
  private record Suspended(String reason, long behind) {}

  /**
   * @param isTrial whether tables that only wait for a snapshot get rows, as they would after a
   *     start
   */
  SuspendedTables(Dialect dialect, String pipeline, boolean isTrial) {
    this.isTrial = isTrial;
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  private String table() {
    return dialect.quoted(NAME);
  }

  void create(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          """
          CREATE TABLE IF NOT EXISTS %s (
            pipeline TEXT NOT NULL,
            database_name TEXT NOT NULL,
            collection_name TEXT NOT NULL,
            reason TEXT NOT NULL,
            since %s,
            cluster_time TEXT NOT NULL,
            PRIMARY KEY (pipeline, database_name, collection_name))
          """
              .formatted(table(), dialect.instantType()));
    }
  }

  void load(Connection connection) throws SQLException {
    current = new TreeMap<>();
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT database_name, collection_name, reason, cluster_time FROM %s WHERE pipeline = ?"
                .formatted(table()))) {
      select.setString(1, pipeline);
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          current.put(
              new Namespace(row.getString(1), row.getString(2)),
              new Suspended(row.getString(3), RowVersion.time(row.getString(4))));
        }
      }
    }
    for (Map.Entry<Namespace, Suspended> entry : Map.copyOf(current).entrySet()) {
      if (isTrial && entry.getValue().reason().startsWith(INCOMPLETE)) {
        remove(connection, entry.getKey());
      }
    }
  }

  /** Whether these steps are the first to write to a table again that rejected writes. */
  boolean isAnyTriedBy(List<TableStep> steps) {
    return !known.isEmpty() && steps.stream().anyMatch(this::isTried);
  }

  private boolean isTried(TableStep step) {
    return switch (step) {
      case TableStep.Rows rows ->
          rows.byNamespace().keySet().stream()
              .anyMatch(name -> known.contains(name) && !current.containsKey(name));
      case TableStep.Commit commit -> false;
      default -> true;
    };
  }

  void committed() {
    known.addAll(current.keySet());
    durable = Map.copyOf(current);
  }

  void rolledBack() {
    current = new TreeMap<>(durable);
  }

  /** With the reasons; any thread. */
  Map<Namespace, String> reasons() {
    Map<Namespace, Suspended> now = durable;
    if (now.isEmpty()) {
      return Map.of();
    }
    Map<Namespace, String> reasons = new TreeMap<>();
    now.forEach((name, it) -> reasons.put(name, it.reason()));
    return reasons;
  }

  boolean isEmpty() {
    return current.isEmpty();
  }

  /** Of the transaction that is open. */
  Set<Namespace> names() {
    return current.keySet();
  }

  boolean contains(Namespace namespace) {
    return current.containsKey(namespace);
  }

  /**
   * Whether a copy brings all that was left out, and its sweep reaches all rows.
   *
   * @param version of the copy's beginning
   */
  boolean areCoveredFrom(Namespace namespace, String version) {
    Suspended it = current.get(namespace);
    return it == null || !ClusterTime.isAfter(it.behind(), RowVersion.time(version));
  }

  /**
   * Leaves a collection out from here on.
   *
   * @param at the time of the position that becomes durable with this
   */
  void add(Connection connection, Namespace namespace, String reason, long at) throws SQLException {
    remove(connection, namespace);
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO %s VALUES (?, ?, ?, ?, %s, ?)".formatted(table(), dialect.instant()))) {
      whose(insert, namespace);
      insert.setString(4, reason);
      insert.setString(5, ClusterTime.iso(at));
      insert.setString(6, RowVersion.digits(at));
      insert.executeUpdate();
    }
    current.put(namespace, new Suspended(reason, at));
  }

  /** Leaves out a collection whose table accepts writes, so that a new snapshot begins. */
  void awaitSnapshot(Connection connection, Namespace namespace, String reason, Checkpoint at)
      throws SQLException {
    if (!isTrial) {
      add(connection, namespace, INCOMPLETE + reason, at.position().clusterTime());
    }
  }

  /** Leaves changes of incomplete tables out until their new snapshots, which then begin. */
  void addIncomplete(Connection connection, Catalog tables, Checkpoint through)
      throws SQLException {
    for (Map.Entry<Namespace, String> entry : tables.incomplete().entrySet()) {
      Namespace name = entry.getKey();
      CollectionCopy copy = through.copy().collections().get(name);
      if (copy != null && copy.status() == CollectionCopy.Status.LEFT) {
        // It was renamed to a name that is not followed: its rows stay as they are.
        continue;
      }
      if (through.copy().active()) {
        LOG.info("Millrace takes a new snapshot of {}: {}", name, entry.getValue());
        awaitSnapshot(connection, name, entry.getValue(), through);
      } else {
        LOG.warn(
            "the table of {} is incomplete, because {}, and `snapshot: never` is set. To complete it, set `snapshot: initial` and run `millrace snapshot`",
            name,
            entry.getValue());
      }
    }
    tables.incomplete().clear();
  }

  void remove(Connection connection, Namespace namespace) throws SQLException {
    if (current.remove(namespace) != null) {
      try (PreparedStatement delete =
          connection.prepareStatement(
              "DELETE FROM %s WHERE pipeline = ? AND database_name = ? AND collection_name = ?"
                  .formatted(table()))) {
        whose(delete, namespace);
        delete.executeUpdate();
      }
    }
  }

  /** The incomplete rows have another name. */
  void rename(Connection connection, Namespace from, Namespace to) throws SQLException {
    Suspended moved = current.get(from);
    remove(connection, from);
    remove(connection, to);
    if (moved != null) {
      add(connection, to, moved.reason(), moved.behind());
    }
  }

  private void whose(PreparedStatement statement, Namespace namespace) throws SQLException {
    statement.setString(1, pipeline);
    statement.setString(2, namespace.database());
    statement.setString(3, namespace.collection());
  }
}
