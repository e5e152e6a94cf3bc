package dev.millrace.sql;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.owner.Owners;
import dev.millrace.sql.catalog.NameChange;
import dev.millrace.sql.catalog.NamePlanner;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.NamingChoice;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.PrivateNotes;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.state.TableNumbers;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade.Part;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Renames tables and columns, and updates their entries in Millrace's own tables. No row is
 * rewritten.
 *
 * <p>Every method works inside the transaction that is open.
 */
final class NameUpgrade {
  /** The prefix of temporary names. All old names are freed first, so that two can be swapped. */
  private static final String INTERIM = "millrace_renaming_";

  private final Dialect dialect;
  private final Connection connection;
  private final List<NameChange> changes;
  private final TableNames names;
  private final ColumnCatalog columns;
  private final RelatedTables related;
  private final PrivateNotes notes;
  private final PostponedChanges postponed;

  NameUpgrade(
      Database database,
      Connection connection,
      TableOptions config,
      StateTable state,
      String pipeline)
      throws SQLException {
    this.dialect = database.dialect();
    Owners owners = new SqlOwnerStore(database, config.name(), pipeline).owners(connection);
    this.connection = connection;
    TableName template =
        new NamingChoice(database, connection, config.name(), pipeline).read(Set.of());
    this.names = new TableNames(dialect, connection, template);
    this.columns = new ColumnCatalog(dialect, connection);
    this.related = new RelatedTables(dialect, connection);
    this.notes = new PrivateNotes(dialect, connection);
    this.postponed = new PostponedChanges(dialect, connection, pipeline);
    Optional<Checkpoint> checkpoint = state.read(connection).flatMap(it -> it.checkpoint());
    this.changes =
        checkpoint.isPresent() && names.exists()
            ? new NamePlanner(dialect, connection, config.named(template), owners)
                .changes(checkpoint.get())
            : List.of();
  }

  /**
   * Returns the pending renames. The listed statements rename directly to the final names, without
   * the intermediate step through temporary names.
   */
  List<Part> left() {
    List<Part> parts = new ArrayList<>();
    for (NameChange change : changes) {
      List<String> statements = new ArrayList<>();
      change
          .columns()
          .forEach((column, name) ->
              statements.add(renamingColumn(change.table(), column.name(), name)));
      if (change.renamesTable()) {
        statements.add(dialect.ddl().renameTableSql(change.table(), change.next()));
      }
      parts.add(new Part(change.namespace(), change.table(), 0, 0, statements));
    }
    return parts;
  }

  void apply() throws SQLException {
    if (changes.isEmpty()) {
      return;
    }
    // The last start may have used a version of Millrace that did not create these tables.
    names.create();
    columns.create();
    notes.create();
    postponed.create();
    Queries.execute(connection, dialect.ddl().followRenamesSql(true));
    try {
      renameAll();
    } finally {
      Queries.execute(connection, dialect.ddl().followRenamesSql(false));
    }
  }

  private void renameAll() throws SQLException {
    for (NameChange change : changes) {
      renameColumns(change);
    }
    List<NameChange> tables = changes.stream().filter(NameChange::renamesTable).toList();
    for (int i = 0; i < tables.size(); i++) {
      renameTable(tables.get(i), tables.get(i).table(), INTERIM + i);
    }
    for (int i = 0; i < tables.size(); i++) {
      renameTable(tables.get(i), INTERIM + i, tables.get(i).next());
    }
  }

  private void renameColumns(NameChange change) throws SQLException {
    String table = change.table();
    List<Map.Entry<FieldColumn, String>> all = List.copyOf(change.columns().entrySet());
    for (int i = 0; i < all.size(); i++) {
      execute(change, renamingColumn(table, all.get(i).getKey().name(), INTERIM + i));
    }
    for (int i = 0; i < all.size(); i++) {
      execute(change, renamingColumn(table, INTERIM + i, all.get(i).getValue()));
      columns.renameColumn(table, all.get(i).getKey().field(), all.get(i).getValue());
    }
  }

  private String renamingColumn(String table, String from, String to) {
    return "ALTER TABLE %s RENAME COLUMN %s TO %s"
        .formatted(dialect.quoted(table), dialect.quotedColumn(from), dialect.quotedColumn(to));
  }

  private void renameTable(NameChange change, String from, String to) throws SQLException {
    execute(change, dialect.ddl().renameTableSql(from, to));
    names.rename(from, to);
    columns.rename(from, to);
    related.rename(from, to);
    postponed.rename(from, to);
    new TableNumbers(dialect, connection).rename(from, to);
    notes.copy(from, to);
    notes.remove(from);
  }

  private void execute(NameChange change, String sql) throws SQLException {
    try {
      Queries.execute(connection, sql);
    } catch (SQLException e) {
      TableError errorKind = dialect.errors().classify(e);
      if (errorKind != TableError.TABLE && errorKind != TableError.UNKNOWN) {
        throw e;
      }
      throw Failure.fatal(
          dialect.code("COLUMNS"),
          "all tables and columns keep their names, because the database refused a change of table %s: %s. Correct that or choose other names, and run the command again"
              .formatted(change.table(), dialect.errors().reason(e)),
          e);
    }
  }
}
