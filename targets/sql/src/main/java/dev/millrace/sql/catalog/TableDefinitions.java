package dev.millrace.sql.catalog;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.TableNumbers;
import dev.millrace.sql.table.PrivateRows;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.sql.table.UserValues;
import dev.millrace.table.Row;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.RowCells;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the tables of collections and reads their definitions, in the open transaction. Caches
 * nothing.
 */
final class TableDefinitions {
  private final String database;
  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;
  private final PrivateRows privateRows;
  private final PostponedChanges postponed;
  private final Optional<TypedTables> typed;

  TableDefinitions(CatalogParts parts) {
    this.database = parts.database();
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.config = parts.config();
    this.privateRows = parts.privateRows();
    this.postponed = parts.postponed();
    this.typed = parts.typed();
  }

  void create(Namespace namespace, String name, Collection<Row> first) throws SQLException {
    privateRows.renewed(namespace, name);
    if (typed.isPresent()) {
      typed.get().createTable(namespace, name, RowCells.of(first));
    } else {
      Queries.enqueue(
          connection,
          "CREATE TABLE %s (%s, %s, %s%s)"
              .formatted(
                  dialect.quoted(name),
                  dialect.ddl().keyColumn(),
                  dialect.ddl().documentColumn(),
                  dialect.ddl().versionColumn(),
                  config.softDeletes() ? ", deleted_at " + dialect.ddl().timestampType() : ""));
      dialect.ddl().closeToAnonymous(connection, name);
      new TableNumbers(dialect, connection).record(name);
    }
  }

  /** Returns the table's optional columns. Adds {@code deleted_at} if soft deletes need it. */
  OptionalColumns columns(String name) throws SQLException {
    OptionalColumns columns =
        dialect
            .metadata()
            .optionalColumns(connection, name)
            .orElseThrow(() ->
                Failure.fatal(
                    dialect.code("TABLE"),
                    "%s: \"%s\" already exists, but is not a table with the columns that Millrace needs (id TEXT PRIMARY KEY, document, version). If it is your table for this collection, give it these columns: see docs/guides/own-tables.md. Otherwise rename it, or choose other table names with `sink.table`"
                        .formatted(database, name)));
    if (typed.isPresent()) {
      typed.get().addOwnColumns(name);
    }
    if (config.softDeletes() && !columns.hasDeletedAt()) {
      postponed
          .exclusive()
          .require(
              name,
              dialect
                  .ddl()
                  .addColumnsSql(name, List.of("deleted_at " + dialect.ddl().timestampType())));
      return columns.withDeletedAt();
    }
    return columns;
  }

  TableShape shape(String name) throws SQLException {
    OptionalColumns columns = columns(name);
    return new TableShape(
        name,
        columns,
        config.softDeletes(),
        fieldColumns(name),
        List.of(),
        config.columns().storesRest());
  }

  private Optional<List<FieldColumn>> fieldColumns(String name) throws SQLException {
    return typed.isPresent() ? Optional.of(typed.get().columns(name)) : Optional.empty();
  }

  /** Describes what users would lose if the table were dropped, such as views and indexes. */
  List<String> attachments(String name) throws SQLException {
    return dialect.metadata().attachments(connection, name, ownColumns(name));
  }

  /** Describes the attachments for which the table stays when this collection is gone. */
  List<String> reasonsToKeep(Namespace namespace, String name) throws SQLException {
    return dialect.metadata().reasonsToKeep(connection, namespace, name, ownColumns(name));
  }

  /** See {@link UserValues#existIn}. False if the table does not exist. */
  boolean hasUserValues(String name) throws SQLException {
    return dialect.metadata().exists(connection, name)
        && UserValues.existIn(dialect, connection, name, fieldsOf(name));
  }

  /** The columns that store fields; none if the pipeline stores only whole documents. */
  List<FieldColumn> fieldsOf(String name) throws SQLException {
    return fieldColumns(name).orElse(List.of());
  }

  private Collection<String> ownColumns(String name) throws SQLException {
    return typed.isPresent() ? typed.get().ownColumns(name) : List.of();
  }

  /**
   * Whether the table has those of these columns that Millrace chose, with the types it gave them.
   */
  boolean hasUnaltered(String name, List<FieldColumn> columns) throws SQLException {
    Map<String, String> types = dialect.metadata().columnTypes(connection, name);
    return columns.stream()
        .allMatch(it ->
            it.isDeclared()
                || dialect.columnValues().isDeclaredAs(it.type(), types.get(it.name())));
  }
}
