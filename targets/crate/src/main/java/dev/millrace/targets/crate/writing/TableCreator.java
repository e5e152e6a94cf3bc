package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;

/** Creates the table of a collection, or adds Millrace's columns to one that a user has created. */
final class TableCreator {
  private static final String MISFIT_TYPE = "TEXT INDEX OFF STORAGE WITH (columnstore = false)";
  private static final String DELETED_AT_TYPE = "TIMESTAMP WITH TIME ZONE";

  private final CrateClient client;
  private final CrateSettings config;

  TableCreator(CrateClient client, CrateSettings config) {
    this.client = client;
    this.config = config;
  }

  void create(String name, boolean isNative) {
    create(name, config.indexesFields() ? "OBJECT(DYNAMIC)" : "OBJECT(IGNORED)", isNative, "");
  }

  /**
   * @param settings a WITH clause after a space; may be empty
   */
  void create(String name, String typeOfData, boolean isNative, String settings) {
    client
        .forTable(name)
        .run(
            "creating",
            name,
            "CREATE TABLE IF NOT EXISTS %s (oid TEXT PRIMARY KEY, data %s, version TEXT, data_misfit %s%s%s)%s%s"
                .formatted(
                    quoted(name),
                    typeOfData,
                    MISFIT_TYPE,
                    config.tables().softDeletes() ? ", deleted_at " + DELETED_AT_TYPE : "",
                    isNative ? ", " + TableColumns.NATIVE + " BOOLEAN" : "",
                    config.shards().map(" CLUSTERED INTO %s SHARDS"::formatted).orElse(""),
                    settings));
  }

  /**
   * Adds the columns that Millrace needs, and returns whether any was missing.
   *
   * @param isNative the pipeline's format, which a table without a format takes
   */
  boolean complete(String name, TableColumns columns, boolean isNative) {
    boolean added =
        isNative
            && mayBecomeNative(name, columns)
            && addColumn(columns, name, TableColumns.NATIVE, "BOOLEAN");
    // Add these in the opposite order of CREATE TABLE. That is how CrateUserTables recognizes a
    // table that a user created.
    added |= addColumn(columns, name, TableColumns.MISFIT, MISFIT_TYPE);
    added |= addColumn(columns, name, TableColumns.VERSION, "TEXT");
    if (config.tables().softDeletes()) {
      added |= addColumn(columns, name, TableColumns.DELETED_AT, DELETED_AT_TYPE);
    }
    return added;
  }

  /** Whether the table has neither columns nor rows in the other form. */
  private boolean mayBecomeNative(String name, TableColumns columns) {
    return !columns.isNative()
        && !columns.data().contains(it -> it.isWrapper() || !it.isDeclared())
        && (!columns.has(TableColumns.MISFIT)
            || !CrateUserTables.hasRows(client, config.schema(), name));
  }

  private boolean addColumn(TableColumns columns, String name, String column, String type) {
    if (!columns.has(column)) {
      String sql = "ALTER TABLE %s ADD COLUMN %s %s".formatted(quoted(name), column, type);
      client.forTable(name).run("adding a column to", name, sql);
    }
    return !columns.has(column);
  }

  private String quoted(String name) {
    return CrateTable.quoted(config.schema(), name);
  }
}
