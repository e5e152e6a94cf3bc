package dev.millrace.targets.crate.writing;

import dev.millrace.internal.advice.PrintedSql;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableDefinition;
import dev.millrace.targets.crate.tables.TableNames;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.writer.storage.Blame;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Handles tables that have the name that a collection needs, but lack the required primary key or
 * the column {@code data}. The older Python relay, which {@code millrace cdc-relay} replaces,
 * created such tables.
 */
public final class ForeignTables {
  /** Room for Millrace's own columns and new fields, even if the old table was full. */
  private static final int SPARE_COLUMNS = 200;

  private final CrateClient client;
  private final CrateSettings config;

  public ForeignTables(CrateClient client, CrateSettings config) {
    this.client = client;
    this.config = config;
  }

  /** Whether a table of this name exists and is unsuitable. */
  public boolean exists(String name) {
    return columnsOf(name).filter(it -> !it.canStoreDocuments()).isPresent();
  }

  /**
   * Renames an unsuitable table, to free its name.
   *
   * @throws MillraceException if the settings do not allow that
   */
  void setAside(String name) {
    if (!config.renamesForeignTables()) {
      throw refused(name);
    }
    columnsOf(name)
        .filter(ForeignTables::hasRelayColumns)
        .ifPresent(it -> prepareSuccessor(name, it));
    String aside = freeName(name);
    client.run("renaming", name, rename(name, aside));
    Warning.of(
            "MR-CRATE-SET-ASIDE",
            "Millrace renamed table {table} to {name}, because it does not have the primary key and the columns that Millrace requires, and creates a new table. The old rows are kept",
            quoted(name),
            quoted(aside))
        .advice(
            "When you no longer need them, run: DROP TABLE {};",
            PrintedSql.withPlaceholders(quoted(aside)))
        .log(ForeignTables.class);
  }

  private static boolean hasRelayColumns(TableColumns old) {
    return old.has(TableColumns.DATA)
        && old.data().dimensions() == 0
        && !old.data().children().isEmpty()
        && !old.data().contains(Column::isWrapper);
  }

  /**
   * Creates the table that will take the name, with the old column types, on which queries rely. It
   * precedes the rename, so that a crash cannot lose the types. It is native, because these columns
   * have no wrappers.
   */
  private void prepareSuccessor(String name, TableColumns old) {
    String successor = successorOf(name);
    long limit =
        Math.max(
            new CrateTable(client, config.schema(), name, old, false).maxColumns(),
            old.count() + SPARE_COLUMNS);
    new TableCreator(client, config)
        .create(
            successor,
            TableDefinition.of(client, config.schema(), name).typeOfData(),
            /* isNative= */ true,
            " WITH (\"mapping.total_fields.limit\" = %s)".formatted(limit));
    // Only a row can create a column without a type, and a query fails if its column is missing.
    if (old.data().contains(it -> it.type() == Column.Type.UNDEFINED)) {
      var _ =
          client.tryWrite(
              successor,
              "INSERT INTO %s (oid, data) VALUES ('', ?) ON CONFLICT DO NOTHING"
                  .formatted(quoted(successor)),
              new Request.Json(UntypedColumns.creating(old.data()).json()));
      client.run(
          "deleting from", successor, "DELETE FROM %s WHERE oid = ''".formatted(quoted(successor)));
    }
  }

  /**
   * Renames the table from {@link #prepareSuccessor} to this name. Returns false if there is none.
   *
   * @param review can change the columns of that table, which is still empty
   */
  boolean installSuccessor(String name, Consumer<CrateTable> review) {
    String successor = successorOf(name);
    Optional<TableColumns> columns = columnsOf(successor);
    if (columns.isPresent()) {
      review.accept(new CrateTable(client, config.schema(), successor, columns.get(), false));
      client.run("renaming", successor, rename(successor, name));
    }
    return columns.isPresent();
  }

  private static String successorOf(String name) {
    return TableNames.sanitized("millrace_next_" + name);
  }

  /** Returns the error for an unsuitable table, with the commands that fix it. */
  public MillraceException refused(String name) {
    return Blame.table(
        Failure.fatal(
            "MR-CRATE-TABLE",
            "table %s does not have the primary key `oid` and an OBJECT column `data`. Tables of the Python relay lack the key: in such a table Millrace would store rows twice and lose changes. Run `millrace cdc-relay --replace-table` (in a file: `on_foreign_table: set_aside`), which renames the table and keeps its column types. Or run %s; or DROP TABLE %s; and start again. Millrace then takes a snapshot into a new table"
                .formatted(
                    quoted(name),
                    PrintedSql.withPlaceholders(rename(name, freeName(name))),
                    PrintedSql.withPlaceholders(quoted(name)))));
  }

  private String rename(String from, String to) {
    return CrateTable.renameSql(config.schema(), from, to);
  }

  private String freeName(String name) {
    String free = TableNames.sanitized(name + "_before_millrace");
    for (int i = 2; columnsOf(free).isPresent(); i++) {
      free = TableNames.sanitized(name + "_before_millrace_" + i);
    }
    return free;
  }

  private Optional<TableColumns> columnsOf(String name) {
    return TableColumns.of(client, config.schema(), name);
  }

  private String quoted(String name) {
    return CrateTable.quoted(config.schema(), name);
  }
}
