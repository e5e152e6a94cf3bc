package dev.millrace.sql.state;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.NameWarnings;
import dev.millrace.table.TableName;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records the table of each collection in {@code millrace_collections}. A table gets the configured
 * name. If that is taken, it is named {@code database.collection}.
 *
 * <p>Every method works inside the open transaction.
 */
public final class TableNames {
  static final String NAME = "millrace_collections";

  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable own;
  private final TableName template;
  private final RelatedTables related;
  private final FormerTables former;

  public TableNames(Dialect dialect, Connection connection, TableName template) {
    this.dialect = dialect;
    this.connection = connection;
    this.own = new OwnTable(dialect, connection, NAME);
    this.template = template;
    this.related = new RelatedTables(dialect, connection);
    this.former = new FormerTables(dialect, connection);
  }

  public void create() throws SQLException {
    former.create();
    own.create(
        """
        database_name TEXT NOT NULL,
        collection_name TEXT NOT NULL,
        table_name %s,
        PRIMARY KEY (database_name, collection_name)
        """
            .formatted(dialect.ddl().tableNameType()));
  }

  /** Whether a sink has ever written to this database. */
  public boolean exists() throws SQLException {
    return own.exists();
  }

  /** All collections with their tables' names. */
  public Map<Namespace, String> known() throws SQLException {
    Map<Namespace, String> known = new LinkedHashMap<>();
    own.rows("SELECT * FROM %s ORDER BY 1, 2", it -> it)
        .forEach(row -> known.put(own.collection(row), row.get(2)));
    return known;
  }

  /**
   * Returns the tables of the pipeline with this checkpoint. Without snapshots a checkpoint lists
   * no collections, so the result then includes the tables of other pipelines.
   */
  public Map<Namespace, String> ofPipeline(Checkpoint checkpoint) throws SQLException {
    Map<Namespace, String> tables = known();
    if (!checkpoint.copy().collections().isEmpty()) {
      tables.keySet().retainAll(checkpoint.copy().collections().keySet());
    }
    return tables;
  }

  /** Like {@link #known}, but also works before the first start has created the records. */
  public Map<Namespace, String> knownIfAny() throws SQLException {
    return exists() ? known() : Map.of();
  }

  /** Whether no collection has a table. */
  public boolean isEmpty() throws SQLException {
    return !own.any("SELECT 1 FROM %s LIMIT 1");
  }

  /** Returns the table names of all collections. */
  public List<String> tables() throws SQLException {
    return own.texts("SELECT table_name FROM %s");
  }

  public Optional<String> of(Namespace namespace) throws SQLException {
    return own
        .texts(
            "SELECT table_name FROM %s WHERE database_name = ? AND collection_name = ?", namespace)
        .stream()
        .findFirst();
  }

  /** The collection that has this table, or had it last. */
  public Optional<Namespace> ownerOf(String table) throws SQLException {
    List<Namespace> owners = presentOwners(table);
    return owners.isEmpty() ? former.ownerOf(table) : Optional.of(owners.getFirst());
  }

  private List<Namespace> presentOwners(String table) throws SQLException {
    String sql = "SELECT database_name, collection_name FROM %s WHERE table_name = ?";
    return own.rows(sql, own::collection, table);
  }

  public void add(Namespace namespace, String table) throws SQLException {
    former.remove(table);
    own.enqueue("INSERT INTO %s VALUES (?, ?, ?)", namespace, table);
  }

  public void remove(Namespace namespace) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE database_name = ? AND collection_name = ?", namespace);
  }

  /**
   * Reserves the name of a dropped or renamed table for its former collection. Does nothing for a
   * temporary collection, such as that of {@code $out}, unless the table has a child table or a
   * history.
   */
  public void reserve(Namespace namespace, String table) throws SQLException {
    if (!PrivateFields.isTemporary(namespace) || related.existFor(table)) {
      former.add(namespace, configured(namespace), table);
    }
  }

  /**
   * Returns a warning if the collection's table did not get the configured name because a
   * collection of another MongoDB database has a table of that name.
   */
  public Optional<Finding> sharedName(Namespace namespace, String table) throws SQLException {
    if (table.equals(configured(namespace)) || PrivateFields.isTemporary(namespace)) {
      return Optional.empty();
    }
    return presentOwners(configured(namespace)).stream()
        .filter(owner -> !owner.database().equals(namespace.database()))
        .map(owner -> NameWarnings.shared(configured(namespace), owner, NameWarnings.UPGRADE))
        .findFirst();
  }

  /**
   * Whether {@code table} is one of the names that {@link #free} falls back to: {@code
   * database.collection}, with or without leading underscores.
   */
  public boolean isSubstitute(Namespace namespace, String table) {
    return Stream.iterate(dialect.fitting(namespace.toString()), it -> dialect.fitting("_" + it))
        .limit(table.chars().takeWhile(c -> c == '_').count() + 1)
        .anyMatch(it -> dialect.isSameName(it, table));
  }

  /**
   * Whether the collection's table cannot get this name because it is reserved, or used by a child
   * table, a history or another kind of database object. Does not check whether another
   * collection's table has the name now.
   */
  public boolean isWithheld(Namespace namespace, String name) throws SQLException {
    return dialect.isReserved(name)
        || dialect.metadata().isNameBlocked(connection, name)
        || related.has(name)
        || (former.exists() && isReservedAgainst(namespace, name));
  }

  /** Records a table's new name. Ignores a table that belongs to no collection. */
  public void rename(String table, String name) throws SQLException {
    former.remove(name);
    own.enqueue("UPDATE %s SET table_name = ? WHERE table_name = ?", name, table);
  }

  public String configured(Namespace namespace) {
    return dialect.fitting(template.of(namespace));
  }

  /**
   * Whether the name is reserved for another collection. A collection of the same database may
   * reuse it, unless it would inherit a history or child table.
   */
  private boolean isReservedAgainst(Namespace namespace, String name) throws SQLException {
    Namespace owner = former.ownerOf(name).orElse(null);
    if (owner == null) {
      return historyWithoutOwner(name).isPresent() && isWantedByAnotherDatabase(namespace, name);
    }
    return !owner.equals(namespace)
        && (!owner.database().equals(namespace.database()) || related.existFor(name));
  }

  private boolean isWantedByAnotherDatabase(Namespace namespace, String name) throws SQLException {
    return known().keySet().stream()
        .anyMatch(it ->
            !it.database().equals(namespace.database())
                && dialect.isSameName(configured(it), name));
  }

  /**
   * Returns the name of the history table that a dropped table has left behind, if it is unknown
   * which collection that table belonged to. Older versions of Millrace did not record this.
   *
   * @param name the name of the dropped table
   */
  public Optional<String> historyWithoutOwner(String name) throws SQLException {
    if (!related.existFor(name) || former.ownerOf(name).isPresent()) {
      return Optional.empty();
    }
    Optional<String> history =
        related.of(name, RelatedTables.HISTORY).map(RelatedTables.Related::name);
    return history.isPresent() && dialect.metadata().exists(connection, history.get())
        ? history
        : Optional.empty();
  }

  /** A test of a table name. */
  @FunctionalInterface
  private interface Condition {
    boolean holds(String name) throws SQLException;
  }

  /**
   * Returns a name that no other collection has. Tries the former or configured name, then {@code
   * database.collection}, then that name with leading underscores.
   */
  public String free(Namespace namespace) throws SQLException {
    return free(namespace, this::isTaken);
  }

  /** Like {@link #free}, but works before the first start has created Millrace's own tables. */
  public String expected(Namespace namespace) throws SQLException {
    if (former.exists()) {
      return free(namespace);
    }
    String name = configured(namespace);
    return dialect.isReserved(name) || dialect.metadata().isNameBlocked(connection, name)
        ? dialect.fitting(namespace.toString())
        : name;
  }

  /** Like {@link #free}, and also avoids users' views and tables that lack Millrace's columns. */
  public String freeOfOthers(Namespace namespace) throws SQLException {
    return free(
        namespace,
        name ->
            isTaken(name)
                || (dialect.metadata().exists(connection, name)
                    && dialect.metadata().optionalColumns(connection, name).isEmpty()));
  }

  private String free(Namespace namespace, Condition inUse) throws SQLException {
    Condition taken = it -> inUse.holds(it) || isReservedAgainst(namespace, it);
    String name = former.nameOf(namespace, configured(namespace)).orElse(configured(namespace));
    if (!hasUnrecordedSubstitute(namespace) && !taken.holds(name)) {
      return name;
    }
    name = dialect.fitting(namespace.toString());
    while (taken.holds(name)) {
      name = dialect.fitting("_" + name);
    }
    return name;
  }

  /** Whether the collection had the table {@code database.collection} before records were lost. */
  private boolean hasUnrecordedSubstitute(Namespace namespace) throws SQLException {
    String name = dialect.fitting(namespace.toString());
    return kindOf(name).equals(Optional.of(ColumnOrder.Kind.COLLECTION)) && !isTaken(name);
  }

  /** What Millrace wrote to the table, as its columns show; empty for other and missing tables. */
  public Optional<ColumnOrder.Kind> kindOf(String table) throws SQLException {
    return dialect.metadata().hasColumn(connection, table, TableShape.MISMATCHES)
        ? ColumnOrder.of(dialect.metadata().columnNames(connection, table)).map(ColumnOrder::kind)
        : Optional.empty();
  }

  /** Returns the wanted name, with a number appended if it is in use. */
  public String unused(String wanted) throws SQLException {
    return firstUnused(wanted, name -> dialect.metadata().exists(connection, name));
  }

  /** Like {@link #unused}, but accepts a table of this kind whose record was lost. */
  public String formerOrUnused(String wanted, ColumnOrder.Kind kind) throws SQLException {
    return firstUnused(
        wanted,
        name ->
            dialect.metadata().exists(connection, name) && !kindOf(name).equals(Optional.of(kind)));
  }

  private String firstUnused(String wanted, Condition exists) throws SQLException {
    // No number at its end would free a reserved name, such as millrace_history.
    String stem = dialect.isReserved(wanted) ? "_" + wanted : wanted;
    String name = dialect.fitting(stem);
    for (int i = 2; exists.holds(name) || isTaken(name) || former.ownerOf(name).isPresent(); i++) {
      name = dialect.fitting(stem + "_" + i);
    }
    return name;
  }

  /** Whether the name is recorded for a table, or no table can have it. */
  public boolean isTaken(String name) throws SQLException {
    return dialect.isReserved(name)
        || dialect.metadata().isNameBlocked(connection, name)
        || related.has(name)
        || own.any("SELECT 1 FROM %s WHERE table_name = ?", name);
  }
}
