package dev.millrace.sql.state;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue.RowReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A table in which Millrace keeps its own records, in the open transaction. In a statement, {@code
 * %s} stands for the table. A {@link Namespace} fills two parameters: database and collection.
 *
 * <p>Tables that few pipelines need are created at their first use, or by {@link LateTables}. Those
 * that record a refusal of the database are created at the start, because it may refuse them too.
 */
record OwnTable(Dialect dialect, Connection connection, String name) {
  private static final String SAVEPOINT = "SAVEPOINT millrace_create";

  String quoted() {
    return dialect.quoted(name);
  }

  boolean exists() throws SQLException {
    return dialect.metadata().exists(connection, name);
  }

  boolean hasColumn(String column) throws SQLException {
    return dialect.metadata().hasColumn(connection, name, column);
  }

  /**
   * Creates the table unless it exists. {@code IF NOT EXISTS} is not enough: it still needs the
   * privilege to create tables, and fires event triggers, which may forbid all DDL.
   */
  void create(String columns) throws SQLException {
    if (!exists()) {
      Queries.execute(connection, createSql(columns));
      closeToAnonymous();
    }
  }

  /**
   * As {@link #create}, for a batch. It takes the lock that a start holds, because another pipeline
   * may be creating the same table.
   */
  void createLate(String columns) throws SQLException {
    if (!exists()) {
      dialect.locks().lockSetup(connection);
      Queries.execute(connection, createSql(columns));
      closeToAnonymous();
    }
  }

  /**
   * As {@link #create}, but a refusal leaves the transaction intact. Returns whether the table
   * exists.
   */
  boolean createIfAllowed(String columns) throws SQLException {
    if (exists()) {
      return true;
    }
    boolean isCreated = false;
    Queries.execute(connection, SAVEPOINT);
    try {
      Queries.execute(connection, createSql(columns));
      // The pipeline of another user would fail at a table that exists, but is closed to it.
      isCreated = dialect.metadata().hasWritersOf(connection, name, StateTable.NAME);
      // This comes last, because an anonymous role would count as such a user.
      closeToAnonymous();
    } catch (SQLException e) {
      if (!dialect.errors().classify(e).mayAffectOnlyOneTable()) {
        throw e;
      }
    }
    if (!isCreated) {
      Queries.execute(connection, "ROLLBACK TO " + SAVEPOINT);
    }
    Queries.execute(connection, "RELEASE " + SAVEPOINT);
    return isCreated;
  }

  void closeToAnonymous() throws SQLException {
    dialect.ddl().closeToAnonymous(connection, name);
  }

  /** A caller that runs this statement must then call {@link #closeToAnonymous}. */
  String createSql(String columns) {
    if (!RecordTables.NAMES.contains(name)) {
      throw new IllegalStateException("RecordTables lacks " + name);
    }
    return "CREATE TABLE IF NOT EXISTS %s (%s)".formatted(quoted(), columns.strip());
  }

  /** Adds the columns that older versions did not create, unless the table has the first one. */
  void addMissingColumns(List<String> definitions) throws SQLException {
    if (!hasColumn(definitions.getFirst().split(" ", 2)[0])) {
      new ExclusiveStatements(dialect, connection)
          .require(name, dialect.ddl().addColumnsSql(name, definitions));
    }
  }

  String sql(String template) {
    return template.formatted(quoted());
  }

  void enqueue(String template, @Nullable Object... parameters) throws SQLException {
    Queries.enqueue(connection, sql(template), bound(parameters));
  }

  void update(String template, @Nullable Object... parameters) throws SQLException {
    Queries.update(connection, sql(template), bound(parameters));
  }

  void select(String template, RowReader reader, Object... parameters) throws SQLException {
    Queries.select(connection, sql(template), reader, bound(parameters));
  }

  boolean any(String template, Object... parameters) throws SQLException {
    return !texts(template, parameters).isEmpty();
  }

  List<String> texts(String template, Object... parameters) throws SQLException {
    return rows(template, List::getFirst, parameters);
  }

  <R> List<R> rows(String template, Function<List<String>, R> mapper, Object... parameters)
      throws SQLException {
    return Queries.rows(connection, sql(template), mapper, bound(parameters));
  }

  /** The collection in the first two values of a row. */
  Namespace collection(List<String> row) {
    return new Namespace(dialect.original(row.get(0)), dialect.original(row.get(1)));
  }

  @Nullable Object[] bound(@Nullable Object... parameters) {
    List<@Nullable Object> values = new ArrayList<>();
    for (Object each : parameters) {
      if (each instanceof Namespace it) {
        values.add(dialect.storable(it.database()));
        values.add(dialect.storable(it.collection()));
      } else {
        values.add(each);
      }
    }
    return values.toArray();
  }
}
