package dev.millrace.sql;

import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnNumbers;
import dev.millrace.sql.state.CommitTable;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.SuspendedTables;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.ColumnWarnings;
import dev.millrace.sql.table.ConfiguredTypes;
import dev.millrace.sql.table.DocumentRewrite;
import dev.millrace.sql.table.TableRows;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableUpgrade.Part;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Changes existing columns to the configured types, and applies {@link ColumnJoins}. Only a new
 * snapshot can fill them again, because the plain JSON in the column {@code document} does not
 * distinguish a date from text.
 *
 * <p>Every method works inside the open transaction.
 */
final class ChangedTypes {
  private final Dialect dialect;
  private final Connection connection;
  private final ColumnRules rules;
  private final ColumnCatalog catalog;
  private final ColumnJoins joins;

  ChangedTypes(Dialect dialect, Connection connection, ColumnRules rules, ColumnJoins joins) {
    this.joins = joins;
    this.dialect = dialect;
    this.connection = connection;
    this.rules = rules;
    this.catalog = new ColumnCatalog(dialect, connection);
  }

  /**
   * A table with columns whose types differ from the configuration.
   *
   * @param columns the present columns, each with what it becomes. One that becomes a column of
   *     another name is joined with that
   */
  private record Changed(String table, Map<FieldColumn, FieldColumn> columns) {}

  /** Finds the columns that must change in a collection's table and its child tables. */
  private List<Changed> changed(Namespace namespace, String table) throws SQLException {
    List<Changed> all = new ArrayList<>();
    add(all, namespace, table, "");
    for (RelatedTables.Related each : new RelatedTables(dialect, connection).children(table)) {
      add(all, namespace, each.name(), each.path() + ".");
    }
    return all;
  }

  /**
   * Adds the table to {@code all} if any of its columns must change its type.
   *
   * @param prefix for a child table, the array's path and a dot; otherwise empty
   */
  private void add(List<Changed> all, Namespace namespace, String table, String prefix)
      throws SQLException {
    FieldRules its = rules.of(namespace);
    List<FieldColumn> present =
        dialect.metadata().exists(connection, table) ? catalog.present(table) : List.of();
    Map<FieldColumn, FieldColumn> columns =
        new ConfiguredTypes(dialect, connection).differing(present, its, prefix);
    if (prefix.isEmpty()) {
      columns.putAll(joins.in(table, present, its));
    }
    if (!columns.isEmpty()) {
      all.add(new Changed(table, columns));
    }
  }

  /** Returns those of the tables in which, or in whose child tables, a type must change. */
  Map<Namespace, String> differing(Map<Namespace, String> tables) throws SQLException {
    Map<Namespace, String> differing = new LinkedHashMap<>();
    for (Map.Entry<Namespace, String> entry : tables.entrySet()) {
      if (!changed(entry.getKey(), entry.getValue()).isEmpty()) {
        differing.put(entry.getKey(), entry.getValue());
      }
    }
    return differing;
  }

  List<Part> left(Map<Namespace, String> differing) throws SQLException {
    List<Part> parts = new ArrayList<>();
    for (Map.Entry<Namespace, String> entry : differing.entrySet()) {
      String table = entry.getValue();
      List<String> statements = new ArrayList<>();
      for (Changed each : changed(entry.getKey(), table)) {
        statements.addAll(statements(each));
      }
      parts.add(new Part(entry.getKey(), table, rows(table), 0, statements));
    }
    return parts;
  }

  /** Describes the rows of these tables that stay, although a snapshot cannot write them. */
  List<String> unfilledRows(Map<Namespace, String> tables, String pipeline) throws SQLException {
    DeadLetters deadLetters = new DeadLetters(dialect, pipeline);
    if (dialect.metadata().exists(connection, DeadLetterTable.NAME)) {
      deadLetters.load(connection);
    }
    List<String> rows = new ArrayList<>();
    for (Map.Entry<Namespace, String> entry : tables.entrySet()) {
      String table = entry.getValue();
      if (dialect
              .metadata()
              .optionalColumns(connection, table)
              .filter(OptionalColumns::hasDeletedAt)
              .isPresent()
          && new KeyRanges(connection, dialect, table).hasRowWhere("deleted_at IS NOT NULL")) {
        rows.add("soft-deleted rows of table " + table);
      }
      if (deadLetters.mayHaveAny(entry.getKey())) {
        rows.add("rows of table %s that have dead letters".formatted(table));
      }
    }
    return rows;
  }

  private long rows(String table) throws SQLException {
    return new KeyRanges(connection, dialect, table).count(TableRows.ALL, Long.MAX_VALUE);
  }

  private List<String> statements(Changed changed) throws SQLException {
    List<String> statements = new ArrayList<>();
    Map<FieldColumn, FieldColumn> retyped = new LinkedHashMap<>();
    for (Map.Entry<FieldColumn, FieldColumn> each : changed.columns().entrySet()) {
      if (each.getKey().name().equals(each.getValue().name())) {
        retyped.put(each.getKey(), each.getValue());
      } else {
        statements.add(joins.dropSql(changed.table(), each.getKey()));
      }
    }
    if (!retyped.isEmpty()) {
      statements.addAll(dialect.ddl().changeColumnTypesSql(connection, changed.table(), retyped));
    }
    return statements;
  }

  private void change(Changed changed) throws SQLException {
    List<String> own =
        new ArrayList<>(
            List.of(
                TableShape.CHANGED_AT,
                TableShape.MISMATCHES,
                ChildTables.PARENT,
                ChildTables.POSITION));
    catalog.of(changed.table()).forEach(column -> own.add(column.name()));
    // Read this for the error message now, because a failed transaction accepts no query.
    List<String> attached = dialect.metadata().attachments(connection, changed.table(), own);
    try {
      for (String sql : statements(changed)) {
        Queries.execute(connection, sql);
      }
    } catch (SQLException e) {
      TableError errorKind = dialect.errors().classify(e);
      if (errorKind != TableError.TABLE
          && errorKind != TableError.UNKNOWN
          && !errorKind.isCausedByDocument()) {
        throw e;
      }
      throw Failure.fatal(
          dialect.code("COLUMNS"),
          "columns of table %s (%s) keep their types, because the database refused the change: %s. Remove what depends on the old type or forbids NULL, run the command again, and restore that after the snapshot%s"
              .formatted(
                  changed.table(),
                  ColumnWarnings.names(List.copyOf(changed.columns().keySet())),
                  dialect.errors().reason(e),
                  attached.isEmpty() ? "" : ". The table has: " + String.join(", ", attached)),
          e);
    }
    for (FieldColumn next : changed.columns().values()) {
      catalog.replace(changed.table(), next);
    }
  }

  /**
   * Changes the column types of a collection's table and its child tables, and requests a snapshot
   * of the collection. Fails if types must change but snapshots are off.
   *
   * @return the number of rows in {@code part}, but at least 1; 0 if there is nothing to change
   */
  long apply(
      Part part, boolean hasRest, Checkpoint at, SuspendedTables suspended, CommitTable commits)
      throws SQLException {
    List<Changed> changed = changed(part.namespace(), part.table());
    if (changed.isEmpty()) {
      return 0;
    }
    if (!at.copy().active()) {
      throw Failure.fatal(
          dialect.code("COLUMNS"),
          "the types of columns in table %s cannot change with `snapshot: never`, because only a snapshot fills them again. Set `snapshot: initial`, and start the pipeline once"
              .formatted(part.table()));
    }
    if (hasRest && changed.getFirst().table().equals(part.table())) {
      // The change can clear the only copy of a value, and no snapshot restores that of a kept row.
      DocumentRewrite.toWhole(dialect, connection, part.table()).all(TableRows.ALL);
      new ColumnNumbers(dialect, connection).forget(part.table());
    }
    for (Changed each : changed) {
      change(each);
    }
    String reason = "columns of table %s have new types".formatted(part.table());
    suspended.load(connection);
    suspended.awaitSnapshot(connection, part.namespace(), Reason.other(reason), at);
    commits.withdraw(connection, reason);
    return Math.max(1, part.rows());
  }
}
