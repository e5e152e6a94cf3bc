package dev.millrace.sql;

import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnNumbers;
import dev.millrace.sql.state.DeadLetters;
import dev.millrace.sql.table.ColumnWarnings;
import dev.millrace.sql.table.DocumentRewrite;
import dev.millrace.sql.table.TableRows;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.TableUpgrade.Part;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies {@link ColumnJoins}. A new snapshot then fills the user's columns.
 *
 * <p>Every method works inside the open transaction.
 */
final class JoinUpgrade {
  private final Dialect dialect;
  private final Connection connection;
  private final ColumnRules rules;
  private final ColumnCatalog catalog;
  private final ColumnJoins joins;

  JoinUpgrade(Dialect dialect, Connection connection, ColumnRules rules, ColumnJoins joins) {
    this.joins = joins;
    this.dialect = dialect;
    this.connection = connection;
    this.rules = rules;
    this.catalog = new ColumnCatalog(dialect, connection);
  }

  private Map<FieldColumn, FieldColumn> joined(Namespace namespace, String table)
      throws SQLException {
    return dialect.metadata().exists(connection, table)
        ? joins.in(table, catalog.present(table), rules.of(namespace))
        : Map.of();
  }

  /** Returns those of the tables that have columns to join. */
  Map<Namespace, String> differing(Map<Namespace, String> tables) throws SQLException {
    Map<Namespace, String> differing = new LinkedHashMap<>();
    for (Map.Entry<Namespace, String> entry : tables.entrySet()) {
      if (!joined(entry.getKey(), entry.getValue()).isEmpty()) {
        differing.put(entry.getKey(), entry.getValue());
      }
    }
    return differing;
  }

  List<Part> left(Map<Namespace, String> differing) throws SQLException {
    List<Part> parts = new ArrayList<>();
    for (Map.Entry<Namespace, String> entry : differing.entrySet()) {
      String table = entry.getValue();
      parts.add(
          new Part(
              entry.getKey(),
              table,
              rows(table),
              0,
              statements(table, joined(entry.getKey(), table))));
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

  private List<String> statements(String table, Map<FieldColumn, FieldColumn> joined)
      throws SQLException {
    List<String> statements = new ArrayList<>();
    for (FieldColumn column : joined.keySet()) {
      statements.add(joins.dropSql(table, column));
    }
    return statements;
  }

  /** Joins the columns of a collection's table. Returns false if it has none to join. */
  boolean apply(Part part, boolean hasRest) throws SQLException {
    String table = part.table();
    Map<FieldColumn, FieldColumn> joined = joined(part.namespace(), table);
    if (joined.isEmpty()) {
      return false;
    }
    if (hasRest) {
      // A dropped column can have the only copy of a value, and no snapshot restores that of a kept
      // row.
      DocumentRewrite.toWhole(dialect, connection, table).all(TableRows.ALL);
      new ColumnNumbers(dialect, connection).forget(table);
    }
    try {
      for (String sql : statements(table, joined)) {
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
          "columns of table %s (%s) stay, because the database refused to drop them: %s. Remove what depends on them, and run the command again"
              .formatted(
                  table,
                  ColumnWarnings.names(List.copyOf(joined.keySet())),
                  dialect.errors().reason(e)),
          e);
    }
    for (FieldColumn next : joined.values()) {
      catalog.replace(table, next);
    }
    return true;
  }
}
