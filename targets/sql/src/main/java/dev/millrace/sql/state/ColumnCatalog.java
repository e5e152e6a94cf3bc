package dev.millrace.sql.state;

import dev.millrace.internal.log.Warning;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.ColumnEntry;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records in {@code millrace_columns} which column of which table stores which field. An entry
 * changes in the same transaction as its table. A column keeps its name until the user runs {@code
 * millrace tables upgrade}.
 */
public final class ColumnCatalog {
  static final String NAME = "millrace_columns";

  /** The columns that the first format of {@code millrace_columns} lacks. */
  private static final List<String> NOTES =
      List.of("is_map BOOLEAN", "is_missing BOOLEAN", "private_paths TEXT");

  /** The type of an untyped column. Versions that lack such columns read the capitals as text. */
  private static final String UNTYPED = "TEXT";

  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable own;

  public ColumnCatalog(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.own = new OwnTable(dialect, connection, NAME);
  }

  public void create() throws SQLException {
    own.create(
        """
        table_name TEXT NOT NULL,
        field_path TEXT NOT NULL,
        column_name TEXT NOT NULL,
        type TEXT NOT NULL,
        position INTEGER NOT NULL,
        %s,
        %s,
        PRIMARY KEY (table_name, field_path)
        """
            .formatted(String.join(", ", NOTES), TypeNotes.DEFINITION));
    own.addMissingColumns(NOTES);
  }

  /**
   * Returns the table's recorded columns for fields, in their order. This includes those that the
   * table lacks, such as dropped ones.
   */
  public List<FieldColumn> of(String table) throws SQLException {
    List<FieldColumn> columns = new ArrayList<>();
    own.select(
        "SELECT field_path, column_name, type FROM %s WHERE table_name = ? ORDER BY position",
        row -> columns.add(column(row)), table);
    return columns;
  }

  FieldColumn column(ResultSet row) throws SQLException {
    String type = row.getString(3);
    FieldColumn column =
        new FieldColumn(dialect.original(row.getString(1)), row.getString(2), ColumnType.of(type));
    if (type.equals(UNTYPED)) {
      return column.asUntyped();
    }
    return type.equals(word(column.asDeclared())) ? column.asDeclared() : column;
  }

  /**
   * Returns the recorded type. That of a declared column begins with a capital, which the versions
   * without such columns ignore. They can share these records with this one.
   */
  private static String word(FieldColumn column) {
    String word = column.type().word();
    if (column.isDeclared()) {
      return Character.toUpperCase(word.charAt(0)) + word.substring(1);
    }
    return column.isUntyped() ? UNTYPED : word;
  }

  /** The columns of all tables, by table; empty before the first start. */
  public Map<String, List<FieldColumn>> all() throws SQLException {
    Map<String, List<FieldColumn>> all = new TreeMap<>();
    if (own.exists()) {
      own.select(
          "SELECT field_path, column_name, type, table_name FROM %s ORDER BY position",
          row -> all.computeIfAbsent(row.getString(4), any -> new ArrayList<>()).add(column(row)));
    }
    return all;
  }

  /** Like {@link #of}, with each column's recorded state. Call {@link #create} first. */
  public List<ColumnEntry> entries(String table) throws SQLException {
    List<ColumnEntry> entries = new ArrayList<>();
    own.select(
        "SELECT field_path, column_name, type, is_map, is_missing, private_paths FROM %s WHERE table_name = ? ORDER BY position",
        row -> entries.add(entry(row)), table);
    return entries;
  }

  private ColumnEntry entry(ResultSet row) throws SQLException {
    return new ColumnEntry(
        row.getBoolean(4) ? column(row).asMap() : column(row),
        row.getBoolean(5),
        Optional.ofNullable(row.getString(6)).map(it -> dialect.original(it).lines().toList()));
  }

  /**
   * Returns the tables that lacked a recorded column when they were last opened. If one of them is
   * a child table, the result includes its parent table too. If no column is recorded, as after a
   * user has emptied the records, returns the tables of all collections.
   */
  public Set<String> tablesWithMissingColumns() throws SQLException {
    if (!own.hasColumn("is_missing")) {
      return Set.of();
    }
    Set<String> tables =
        new HashSet<>(
            Queries.texts(
                connection,
                "SELECT table_name FROM %1$s WHERE is_missing UNION SELECT table_name FROM %2$s WHERE NOT EXISTS (SELECT 1 FROM %1$s)"
                    .formatted(dialect.quoted(NAME), dialect.quoted(TableNames.NAME))));
    for (String table : List.copyOf(tables)) {
      tables.addAll(new RelatedTables(dialect, connection).parentOf(table));
    }
    return tables;
  }

  public void setMap(String table, String field) throws SQLException {
    set(table, field, "is_map", true);
  }

  public void setMissing(String table, String field, boolean isMissing) throws SQLException {
    set(table, field, "is_missing", isMissing);
  }

  public void setPrivatePaths(String table, String field, List<String> paths) throws SQLException {
    set(table, field, "private_paths", dialect.storable(String.join("\n", paths)));
  }

  private void set(String table, String field, String note, Object value) throws SQLException {
    own.enqueue(
        "UPDATE %s SET " + note + " = ? WHERE table_name = ? AND field_path = ?",
        value,
        table,
        dialect.storable(field));
  }

  /**
   * @param position the position of the first added column
   */
  public void add(String table, List<FieldColumn> columns, int position) throws SQLException {
    if (columns.isEmpty()) {
      return;
    }
    List<Object> values = new ArrayList<>();
    int next = position;
    for (FieldColumn column : columns) {
      Collections.addAll(
          values, table, dialect.storable(column.field()), column.name(), word(column), next++);
    }
    own.enqueue(
        "INSERT INTO %s (table_name, field_path, column_name, type, position, private_paths) VALUES "
            + String.join(", ", Collections.nCopies(columns.size(), "(?, ?, ?, ?, ?, '')")),
        values.toArray());
  }

  /** Records a column's new type. */
  public void retype(String table, String field, ColumnType type) throws SQLException {
    set(table, field, "type", type.word());
  }

  /** Records the name and type of the column that has replaced the field's former one. */
  public void replace(String table, FieldColumn column) throws SQLException {
    set(table, column.field(), "type", word(column));
    renameColumn(table, column.field(), column.name());
  }

  public void renameColumn(String table, String field, String name) throws SQLException {
    set(table, field, "column_name", name);
  }

  public void rename(String table, String name) throws SQLException {
    remove(name);
    own.enqueue("UPDATE %s SET table_name = ? WHERE table_name = ?", name, table);
  }

  /** Deletes the entries of a table that was dropped or replaced. */
  public void remove(String table) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ?", table);
  }

  /**
   * Like {@link #of}, without the columns that the table lacks, such as dropped ones. Sets {@link
   * FieldColumn#userType}.
   */
  public List<FieldColumn> present(String table) throws SQLException {
    return present(table, of(table));
  }

  private List<FieldColumn> present(String table, List<FieldColumn> recorded) throws SQLException {
    Map<String, String> types = dialect.metadata().columnTypes(connection, table);
    return new UserTypes(dialect, connection)
        .add(table, recorded.stream().filter(it -> types.containsKey(it.name())).toList(), types);
  }

  /**
   * Like {@link #present}, and sets {@link FieldColumn#isMap}. Works before {@link #create} too.
   */
  public List<FieldColumn> presentWithMaps(String table) throws SQLException {
    return present(table, withMaps(table));
  }

  /** Like {@link #of}, and sets {@link FieldColumn#isMap}. Works before {@link #create} too. */
  public List<FieldColumn> withMaps(String table) throws SQLException {
    return own.hasColumn("is_map")
        ? entries(table).stream().map(ColumnEntry::column).toList()
        : of(table);
  }

  /**
   * Returns the names that a new column cannot have. They include those of dropped columns, because
   * a user may restore these.
   */
  public List<String> takenNames(String table) throws SQLException {
    List<String> names = new ArrayList<>(dialect.metadata().columnNames(connection, table));
    of(table).forEach(column -> names.add(column.name()));
    names.addAll(dialect.fixedColumnNames());
    return names;
  }

  /** Returns the names that the second columns of the table's retypes have, or would have. */
  public List<String> namesDuringRetypes(String table) throws SQLException {
    return of(table).stream().map(it -> new TypeNotes.Key(table, it.field()).newColumn()).toList();
  }

  /** Returns the column's name and type, as in {@code CREATE TABLE}. */
  public String definition(FieldColumn column) {
    return dialect.quotedColumn(column.name()) + " " + dialect.columnValues().definitionOf(column);
  }

  /** Forgets the columns of these fields. The table stays as it is. */
  public void remove(String table, List<FieldColumn> columns) throws SQLException {
    ManyIds.update(
        connection,
        own.sql("DELETE FROM %s WHERE table_name = ? AND field_path IN"),
        columns.stream().map(it -> dialect.storable(it.field())).toList(),
        table);
  }

  public List<String> addSql(String table, List<FieldColumn> columns) {
    return dialect.ddl().addColumnsSql(table, columns.stream().map(this::definition).toList());
  }

  /** Records these columns after the table's existing ones. */
  public void append(String table, List<FieldColumn> columns) throws SQLException {
    add(table, columns, of(table).size());
    for (FieldColumn column : columns) {
      if (dialect.isFixedColumn(column.field())) {
        Warning.of(
                "MR-NAME-RESERVED",
                "field {field} of table {table} is in column {column}, because the database uses the field's name for row numbers",
                column.field(),
                table,
                column.name())
            .log(ColumnCatalog.class);
      }
    }
  }
}
