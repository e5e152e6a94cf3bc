package dev.millrace.sql.database;

import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.StatementQueue.Task;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Works with the constraints and policies that users add to tables. The defaults suit a local
 * database that checks each row when it is written, and enforces no foreign keys.
 */
public interface SqlConstraints {
  /**
   * @param table empty if it is in another schema
   * @param onDelete the action, such as {@code SET NULL}, by which a delete in the referenced table
   *     deletes or changes the rows here; empty if there is none
   * @param onUpdate the same for an update
   */
  record ForeignKey(
      String name,
      String table,
      List<String> columns,
      String referenced,
      List<String> referencedColumns,
      String onDelete,
      String onUpdate) {
    public boolean cascades() {
      return !onDelete.isEmpty();
    }
  }

  /** Statements that silently skip the rows which row security hides from them. */
  enum Command {
    UPDATE,
    DELETE,
    /** The updates and deletes in the table's history and child tables. */
    RELATED
  }

  record Access(String table, Command command) {}

  default boolean enforcesForeignKeys() {
    return false;
  }

  /** The enforced keys that refer to tables of the schema. */
  default List<ForeignKey> foreignKeys(Connection connection) throws SQLException {
    return List.of();
  }

  /** The warning for a key whose action, such as {@code ON DELETE CASCADE}, changes rows. */
  default Finding cascadeWarning(ForeignKey key, String action, Namespace collection) {
    throw new UnsupportedOperationException("the database enforces no foreign keys");
  }

  /** The statement that postpones all checks that can be postponed; or empty. */
  default String deferSql() {
    return "";
  }

  /** The statement that runs the postponed checks, and postpones no more; or empty. */
  default String checkSql() {
    return "";
  }

  /** Whether a change of other rows may cure this error, which is not a duplicate key. */
  default boolean dependsOnOtherRows(SQLException e) {
    return false;
  }

  /**
   * Tries whether the types of these columns reject any of the values, without writing them.
   *
   * @param rows each begins with the stored values of the columns, in their order
   * @return an error of the kind {@link TableError#DOCUMENT}, which quotes no value
   */
  default Optional<SQLException> rejectedValue(
      Connection connection, List<FieldColumn> columns, List<@Nullable Object[]> rows)
      throws SQLException {
    return Optional.empty();
  }

  /** Runs the writes so that foreign keys are checked after the last one. */
  default void asOneStatement(Connection connection, List<Task> writes) throws SQLException {
    for (Task write : writes) {
      write.run();
    }
  }

  /**
   * Tries writes one after the other in one round trip, and undoes them all.
   *
   * @param checksDeferred whether deferred constraints must hold after each write
   * @return errors by the index of their write. A write that is not listed can still fail when it
   *     runs for real
   */
  default Map<Integer, SQLException> dryRun(
      Connection connection, List<Task> writes, boolean checksDeferred) throws SQLException {
    return Map.of();
  }

  /**
   * Overwrites the unique values of rows, so that other rows can take them. This is for rows that
   * foreign keys refer to, which therefore cannot be deleted first. The caller must write or delete
   * these rows before it commits.
   */
  default void freeUniqueValues(Connection connection, TableShape table, List<String> ids)
      throws SQLException {}

  /**
   * The columns of the table's unique indexes, except of those that include {@code id}. The empty
   * text stands for an expression.
   */
  List<String> uniqueColumns(Connection connection, String table) throws SQLException;

  /** Returns an error for each table in which row security can hide rows from these commands. */
  default List<SQLException> hiddenRows(Connection connection, Collection<Access> accesses)
      throws SQLException {
    return List.of();
  }

  /** Whether the command has the same row security policies as a query. */
  default boolean reachesVisibleRows(Connection connection, Access access) throws SQLException {
    return true;
  }

  /**
   * Queues a query for those of the tables in which a trigger or a rule can skip a write without an
   * error. The receiver has them all after {@link StatementQueue#await}.
   */
  void addQueryForSkippingTables(
      Connection connection, Set<String> tables, Consumer<String> receiver) throws SQLException;

  /** A text that changes with each change of a table or trigger; empty if the database has none. */
  default Optional<String> schemaVersion(Connection connection) throws SQLException {
    return Optional.empty();
  }
}
