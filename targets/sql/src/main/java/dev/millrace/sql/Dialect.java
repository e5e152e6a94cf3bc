package dev.millrace.sql;

import dev.millrace.table.ColumnType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** How one database wants said what all of them are told. Has no state. */
public interface Dialect extends ColumnNames {
  /** The stable code of a problem: {@code TABLE} is {@code MR-SQLITE-TABLE}. */
  String code(String problem);

  /** A table's name, as statements name it. */
  String quoted(String table);

  /** The statement that gives a table another name. */
  String renaming(String table, String name);

  /** The statement that lets views and triggers follow renamed tables, or ends that; or empty. */
  default String followingRenames(boolean follow) {
    return "";
  }

  /** Whether the database keeps names like this for itself. */
  boolean isReserved(String name);

  /** A column that holds the names of tables, each once. */
  String nameColumn();

  /** The type of a column that holds a point in time. */
  String instantType();

  /** A parameter for such a column, that takes ISO text. */
  String instant();

  /** An expression for the later one of two times, of which one may be NULL. */
  String later(String one, String other);

  /** Lets a table without a primary key accept updates, if the database replicates it. */
  default void identifyRows(Connection connection, String table, boolean isNew)
      throws SQLException {}

  /** The name that {@link #storable} made this of. */
  default String original(String stored) {
    return stored;
  }

  /** The columns of a table for documents. */
  String columnsOfDocuments();

  /** A column's name, as statements name it. */
  String quotedColumn(String name);

  /** The column with the keys of rows. */
  String keyColumn();

  /** The column with the documents, in a table that has others for their fields. */
  String documentColumn();

  /** The column with the versions of rows. */
  String versionColumn();

  /**
   * The statements that add columns to a table.
   *
   * @param columns as in the table's definition
   */
  List<String> adding(String table, List<String> columns);

  /** The names that a column can have only in a new table, and then keeps. */
  default List<String> fixedColumnNames() {
    return List.of();
  }

  /** Whether this is one of {@link #fixedColumnNames}. */
  default boolean isFixedColumn(String name) {
    return fixedColumnNames().stream().anyMatch(it -> isSameName(it, name));
  }

  /**
   * Returns the column that a user has prepared for a field, or the given one, which is still to be
   * added.
   *
   * @param name of the column that may be prepared; it exists and belongs to no field
   */
  default FieldColumn preparedColumn(
      Connection connection, String table, String name, FieldColumn otherwise) throws SQLException {
    return otherwise;
  }

  /** The statement that makes an index on these columns together. */
  String indexing(Connection connection, String table, List<String> columns) throws SQLException;

  /** Whether something that is no table has the name, such as an index, so that no table can. */
  boolean isBlocked(Connection connection, String name) throws SQLException;

  /**
   * What people would lose if a table of ours were dropped and created again: views on it, indexes,
   * triggers, privileges, columns and more, in words for messages.
   *
   * @param own the table's columns that Millrace made beside those of each table of documents
   */
  List<String> attachments(Connection connection, String table, Collection<String> own)
      throws SQLException;

  /** Whether there is a table or view of that name. */
  boolean exists(Connection connection, String name) throws SQLException;

  /** The names of all tables, without those of Millrace itself. */
  List<String> tables(Connection connection) throws SQLException;

  /** The tables that have this column, by one query. */
  Set<String> tablesWith(Connection connection, String column) throws SQLException;

  /**
   * Makes a table with copies of some rows, which only its owner can read.
   *
   * @param condition which ones
   */
  void copy(Connection connection, String table, String name, String condition) throws SQLException;

  /** What the table has; empty where there is none of that name, or it is not one of ours. */
  Optional<OptionalColumns> columns(Connection connection, String table) throws SQLException;

  /** The names of a table's columns. */
  List<String> columnNames(Connection connection, String table) throws SQLException;

  /** The type of a column as a definition has it, with its collation. */
  String typeOf(Connection connection, String table, String column) throws SQLException;

  /** The types of a table's columns by their names, as {@link ColumnValues#definition} begins. */
  Map<String, String> columnTypes(Connection connection, String table) throws SQLException;

  /**
   * The statements that give columns other types. They may empty the columns. They keep indexes,
   * constraints and privileges, or fail.
   *
   * @param columns as they are, each with its next type
   */
  List<String> retyping(Connection connection, String table, Map<FieldColumn, ColumnType> columns)
      throws SQLException;

  /** How fields are stored in columns of their own. */
  ColumnValues columnValues();

  @Override
  default boolean isReservedColumn(String name) {
    return columnValues().isReserved(name);
  }

  /** Whether a table has a column. */
  boolean hasColumn(Connection connection, String table, String column) throws SQLException;

  /**
   * Waits until no other transaction makes tables or takes a pipeline, and keeps others from it
   * until this one ends.
   */
  void lock(Connection connection) throws SQLException;

  /** What a SELECT ends with that keeps its rows from others; empty where they are kept anyway. */
  String lockingRows();

  /** What writes rows to a table. */
  RowWriter rows(Connection connection, TableShape shape) throws SQLException;

  /** Adds rows to a child table that has these columns for fields. */
  void insertElements(
      Connection connection, String table, List<FieldColumn> columns, List<ElementRow> rows)
      throws SQLException;

  /** The statement after which a transaction waits for locks for a second at most; or empty. */
  String waitingBriefly();

  /**
   * The sentence that says what a person types so that a table accepts writes again; or empty.
   *
   * @param failure of a statement on that table
   */
  String remedy(Connection connection, SQLException failure, String table) throws SQLException;

  /** Whether a row that is deleted takes rows of other tables along, by a foreign key. */
  boolean deletesElsewhere(Connection connection, String table) throws SQLException;

  /** What the database said, in one line without values of documents. */
  default String reason(SQLException e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  /** What a statement on one table failed for. */
  TableError trouble(SQLException e);

  /**
   * Whether a rollback to a savepoint failed because an earlier error has ended the transaction.
   */
  default boolean isSavepointMissing(SQLException e) {
    return false;
  }
}
