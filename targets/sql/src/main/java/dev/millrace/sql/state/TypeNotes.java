package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.table.RowKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stores each {@link TypeNote} in its column's row of {@code millrace_columns}, so that it follows
 * renames and drops of the table. Every method works inside the open transaction.
 */
public final class TypeNotes {
  private static final String COLUMN = "type_note";
  static final String DEFINITION = COLUMN + " TEXT";

  /** Begins the name of the second column that a table has during a retype. */
  private static final String NEW_COLUMN_PREFIX = "millrace_retyped_";

  private static final int HASH_DIGITS = 8;

  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable catalog;

  /** Identifies a column by its table and its field. */
  public record Key(String table, String field) {
    /** The name of the column that gets the values during a retype. */
    public String newColumn() {
      return NEW_COLUMN_PREFIX + RowKey.sha256(field).substring(0, HASH_DIGITS);
    }
  }

  public TypeNotes(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.catalog = new OwnTable(dialect, connection, ColumnCatalog.NAME);
  }

  /** False for the records of a version before 2.0, until {@link #create}. */
  public boolean exist() throws SQLException {
    return catalog.hasColumn(COLUMN);
  }

  public void create() throws SQLException {
    catalog.addMissingColumns(List.of(DEFINITION));
  }

  /** As {@link #create}, but a refusal leaves the transaction intact, and is returned. */
  public Optional<ExclusiveStatements.Refusal> tryToCreate() throws SQLException {
    return exist()
        ? Optional.empty()
        : new ExclusiveStatements(dialect, connection)
            .attempt(
                ColumnCatalog.NAME,
                dialect.ddl().addColumnsSql(ColumnCatalog.NAME, List.of(DEFINITION)));
  }

  /** The notes of all pipelines. */
  public Map<Key, TypeNote> all() throws SQLException {
    Map<Key, TypeNote> notes = new LinkedHashMap<>();
    catalog.select(
        "SELECT table_name, field_path, type_note FROM %s WHERE type_note IS NOT NULL ORDER BY 1, 2",
        row ->
            notes.put(
                new Key(row.getString(1), dialect.original(row.getString(2))),
                parsed(row.getString(3))));
    return notes;
  }

  /** Returns the table's notes by their fields. Works before {@link #create} too. */
  public Map<String, TypeNote> ofTable(String table) throws SQLException {
    Map<String, TypeNote> notes = new HashMap<>();
    if (exist()) {
      catalog.select(
          "SELECT field_path, type_note FROM %s WHERE table_name = ? AND type_note IS NOT NULL",
          row -> notes.put(dialect.original(row.getString(1)), parsed(row.getString(2))), table);
    }
    return notes;
  }

  public Optional<TypeNote> of(Key column) throws SQLException {
    return catalog
        .texts(
            "SELECT type_note FROM %s WHERE table_name = ? AND field_path = ? AND type_note IS NOT NULL",
            column.table(), dialect.storable(column.field()))
        .stream()
        .findFirst()
        .map(this::parsed);
  }

  private TypeNote parsed(String stored) {
    return TypeNote.parse(dialect.original(stored));
  }

  public void set(Key column, TypeNote note) throws SQLException {
    store(column, note, "");
  }

  /** Gives the column its first note, unless it has one. */
  public void begin(Key column, long deletes) throws SQLException {
    store(column, TypeNote.FIRST.withDeletes(deletes), " AND type_note IS NULL");
  }

  public void remove(Key column) throws SQLException {
    catalog.enqueue(
        "UPDATE %s SET type_note = NULL WHERE table_name = ? AND field_path = ?",
        column.table(), dialect.storable(column.field()));
  }

  /** Returns the fields of the table whose notes {@link TypeNote#acceptsOtherTypes}. */
  public Set<String> acceptingFields(String table) throws SQLException {
    Set<String> fields = new HashSet<>();
    ofTable(table)
        .forEach((field, note) -> {
          if (note.acceptsOtherTypes()) {
            fields.add(field);
          }
        });
    return fields;
  }

  private void store(Key column, TypeNote note, String condition) throws SQLException {
    catalog.enqueue(
        "UPDATE %s SET type_note = ? WHERE table_name = ? AND field_path = ?" + condition,
        dialect.storable(note.toJson()),
        column.table(),
        dialect.storable(column.field()));
  }

  /** Keeps versions before 2.0 from starting the pipeline while it has an unfinished retype. */
  public void updateFormat(StateTable state) throws SQLException {
    state.setRetyping(
        connection,
        all().values().stream()
            .flatMap(it -> it.retype().stream())
            .anyMatch(it -> it.pipeline().equals(state.pipeline())));
  }
}
