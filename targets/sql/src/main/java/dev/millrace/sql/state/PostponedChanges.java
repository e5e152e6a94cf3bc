package dev.millrace.sql.state;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records in {@code millrace_postponed} the new columns and table drops that a batch could not
 * apply, for example because the table was in use. {@code PostponedWork} completes them later.
 *
 * <p>Every method works inside the transaction that is open.
 */
public final class PostponedChanges {
  static final String NAME = "millrace_postponed";
  private static final String ADD = "add column";
  private static final String DROP = "drop table";

  /**
   * In such an entry, {@code field_path} has the last id that is done, after a {@code >}. Versions
   * before 2.0 delete the entry.
   */
  private static final String TEXT_FILL = "fill from text";

  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable own;
  private final String pipeline;
  private final ExclusiveStatements exclusive;
  private final UnfilledRows rows;

  /** Whether a change may have been postponed since the last call of {@link #tables}. */
  private boolean mayHaveChanged = true;

  public PostponedChanges(Dialect dialect, Connection connection, String pipeline) {
    this.dialect = dialect;
    this.connection = connection;
    this.own = new OwnTable(dialect, connection, NAME);
    this.pipeline = pipeline;
    this.exclusive = new ExclusiveStatements(dialect, connection);
    this.rows = new UnfilledRows(dialect, connection);
  }

  public ExclusiveStatements exclusive() {
    return exclusive;
  }

  public UnfilledRows rows() {
    return rows;
  }

  public void create() throws SQLException {
    own.create(
        """
        table_name TEXT NOT NULL,
        change TEXT NOT NULL,
        field_path TEXT NOT NULL,
        pipeline TEXT NOT NULL,
        reason TEXT NOT NULL,
        needs_person BOOLEAN NOT NULL,
        PRIMARY KEY (table_name, change, field_path)
        """);
    rows.create();
  }

  /** Whether {@code millrace_postponed} exists. Older versions of Millrace did not create it. */
  public boolean exists() throws SQLException {
    return own.exists();
  }

  public boolean mayHaveChanged() {
    return mayHaveChanged;
  }

  /** The pipeline's tables that have postponed changes, each with the last reason. */
  public Map<String, Refusal> tables() throws SQLException {
    Map<String, Refusal> tables = new TreeMap<>();
    own.select(
        "SELECT table_name, reason, needs_person FROM %s WHERE pipeline = ? ORDER BY needs_person",
        row -> tables.put(row.getString(1), new Refusal(row.getString(2), row.getBoolean(3))),
        pipeline);
    mayHaveChanged = false;
    return tables;
  }

  /**
   * Returns the fields whose columns are not yet added or filled, each with the reason. Ignores
   * entries of an earlier table of that name.
   */
  public Map<String, Refusal> fields(String table) throws SQLException {
    Map<String, Refusal> fields = new HashMap<>();
    Queries.select(
        connection,
        "SELECT field_path, reason, needs_person FROM %s JOIN %s USING (table_name, field_path) WHERE table_name = ? AND change = ? AND is_missing"
            .formatted(dialect.quoted(NAME), dialect.quoted(ColumnCatalog.NAME)),
        row ->
            fields.put(
                dialect.original(row.getString(1)),
                new Refusal(row.getString(2), row.getBoolean(3))),
        table,
        ADD);
    return fields;
  }

  /** Like {@link #fields}, and takes over the changes that another pipeline has postponed. */
  public Set<String> claimFields(String table) throws SQLException {
    Set<String> fields = fields(table).keySet();
    if (!fields.isEmpty()) {
      own.enqueue(
          "UPDATE %s SET pipeline = ? WHERE table_name = ? AND pipeline <> ?",
          pipeline, table, pipeline);
      mayHaveChanged = true;
    }
    return fields;
  }

  public void postponeColumn(String table, String field, Refusal why) throws SQLException {
    note(table, ADD, field, why);
  }

  /** Begins a {@code TextFillPass}, in place of an unfinished one. */
  public void postponeTextFill(String table, Refusal why) throws SQLException {
    removeTextFill(table);
    note(table, TEXT_FILL, "", why);
  }

  /** Returns how far the table's {@code TextFillPass} has come; empty if it has none. */
  public Optional<Progress> textFill(String table) throws SQLException {
    return own
        .texts("SELECT field_path FROM %s WHERE table_name = ? AND change = ?", table, TEXT_FILL)
        .stream()
        .findFirst()
        .map(it -> new Progress(it.isEmpty() ? null : it.substring(1)));
  }

  /**
   * @param after the last id that is done; null at the beginning
   */
  public record Progress(@Nullable String after) {}

  public void advanceTextFill(String table, String id) throws SQLException {
    own.enqueue(
        "UPDATE %s SET field_path = ? WHERE table_name = ? AND change = ?",
        ">" + id, table, TEXT_FILL);
  }

  public void removeTextFill(String table) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ? AND change = ?", table, TEXT_FILL);
  }

  /** Drops a table. If that fails, postpones the drop, and the caller must delete the rows. */
  public Optional<Refusal> dropNowOrLater(String table) throws SQLException {
    Optional<Refusal> refusal = exclusive.attempt(table, dropSql(table));
    if (refusal.isPresent()) {
      note(table, DROP, "", refusal.get());
    }
    return refusal;
  }

  public List<String> dropSql(String table) {
    return List.of("DROP TABLE IF EXISTS " + dialect.quoted(table));
  }

  private void note(String table, String change, String field, Refusal why) throws SQLException {
    own.enqueue(
        "INSERT INTO %s VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
        table,
        change,
        dialect.storable(field),
        pipeline,
        dialect.storable(why.reason()),
        why.needsPerson());
    mayHaveChanged = true;
  }

  public void setReason(String table, Refusal why) throws SQLException {
    own.enqueue(
        "UPDATE %s SET reason = ?, needs_person = ? WHERE table_name = ?",
        dialect.storable(why.reason()), why.needsPerson(), table);
  }

  public boolean hasDrop(String table) throws SQLException {
    return own.any("SELECT 1 FROM %s WHERE table_name = ? AND change = ?", table, DROP);
  }

  public boolean hasColumns(String table) throws SQLException {
    return own.any("SELECT 1 FROM %s WHERE table_name = ? AND change = ? LIMIT 1", table, ADD);
  }

  public void removeDrop(String table) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ? AND change = ?", table, DROP);
  }

  public void removeColumns(String table) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ? AND change = ?", table, ADD);
  }

  public void remove(String table) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ?", table);
  }

  public void rename(String table, String name) throws SQLException {
    remove(name);
    own.enqueue("UPDATE %s SET table_name = ? WHERE table_name = ?", name, table);
    rows.rename(table, name);
    mayHaveChanged = true;
  }

  /**
   * Makes this pipeline complete the changes that a former owner has postponed for these
   * collections.
   */
  void takeOver(Map<Namespace, String> tables) throws SQLException {
    Set<String> names = new HashSet<>(tables.values());
    new RelatedTables(dialect, connection)
        .all().stream()
            .filter(it -> tables.containsValue(it.table()))
            .forEach(it -> names.add(it.name()));
    for (String table : own.texts("SELECT DISTINCT table_name FROM %s")) {
      if (names.contains(table)) {
        own.enqueue("UPDATE %s SET pipeline = ? WHERE table_name = ?", pipeline, table);
      }
    }
  }
}
