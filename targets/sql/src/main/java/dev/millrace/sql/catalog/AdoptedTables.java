package dev.millrace.sql.catalog;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.PrivateRows;
import dev.millrace.sql.table.TableRows;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tables that another program filled. Saves their rows before Millrace deletes them. */
public final class AdoptedTables {
  /** The code suffix of the warning that Millrace will delete rows of another writer. */
  public static final String OVERWRITE_CODE = "OVER";

  /** The name suffix of the table that keeps the rows which Millrace did not write. */
  private static final String BACKUP_SUFFIX = "_before_millrace";

  /** The tables with rows of another program that Millrace has adopted since this start. */
  private final Set<String> foreign = new HashSet<>();

  /** The adopted tables whose rows the open transaction has saved and deleted. */
  private final Map<Namespace, String> emptied = new HashMap<>();

  private final String database;
  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;
  private final TableNames names;
  private final PrivateRows privateRows;

  AdoptedTables(CatalogParts parts) {
    this.database = parts.database();
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.config = parts.config();
    this.names = parts.names();
    this.privateRows = parts.privateRows();
  }

  /** Takes over a table that has rows, and warns of what a snapshot does to them. */
  void add(Namespace namespace, String name) throws SQLException {
    foreign.add(name);
    privateRows.takenOver(name);
    if (names.kindOf(name).isPresent()) {
      Warning.of(
              dialect.code(OVERWRITE_CODE),
              "{}: table {table} contains rows of an earlier pipeline. A snapshot of collection {collection} {} every row whose document does not exist in MongoDB",
              database,
              name,
              namespace,
              effect(config))
          .advice(
              "To keep the table as it is, stop the pipeline now and choose other table names with `sink.table`")
          .risk(Warning.Risk.DELETES)
          .log(AdoptedTables.class);
      return;
    }
    Warning.of(
            dialect.code(OVERWRITE_CODE),
            "{}: table {table} contains rows that Millrace did not write. A snapshot of collection {collection} {} every row whose document does not exist in MongoDB, and save it in table {table}",
            database,
            name,
            namespace,
            effect(config),
            names.unused(name + BACKUP_SUFFIX))
        .advice(
            "To keep the table as it is, stop the pipeline now and choose other table names with `sink.table`")
        .risk(Warning.Risk.DELETES)
        .log(AdoptedTables.class);
  }

  /** Call it before a table is emptied. Saves the rows only the first time after its adoption. */
  void saveAll(Namespace namespace, TableShape table) throws SQLException {
    if (foreign.remove(table.name())) {
      emptied.put(namespace, table.name());
      save(table, TableRows.ALL);
    }
  }

  /** Copies the matching rows to a backup table, unless soft deletes keep them anyway. */
  void save(TableShape table, String condition) throws SQLException {
    KeyRanges ranges = new KeyRanges(connection, dialect, table.name());
    if (!table.softDeletes() && ranges.hasRowWhere(condition)) {
      String copy = names.unused(table.name() + BACKUP_SUFFIX);
      dialect.ddl().createPrivateCopy(connection, table.name(), copy, "1 = 0");
      ranges.execute(
          "INSERT INTO %s SELECT * FROM %s WHERE %s"
              .formatted(dialect.quoted(copy), dialect.quoted(table.name()), condition));
      Warning.of(
              dialect.code(OVERWRITE_CODE),
              "{}: Millrace deletes rows of table {table} whose documents do not exist in MongoDB. Because they have no `version` of Millrace, another program may need them: they are saved in table {table}",
              database,
              table.name(),
              copy)
          .risk(Warning.Risk.DELETES)
          .log(AdoptedTables.class);
    }
  }

  /** The collections whose tables the open transaction has emptied. */
  Set<Namespace> emptied() {
    return emptied.keySet();
  }

  void committed() {
    emptied.clear();
  }

  void rolledBack(Namespace namespace) {
    Optional.ofNullable(emptied.remove(namespace)).ifPresent(foreign::add);
  }

  /** Call it at a savepoint, and run the result after a rollback to it. */
  Runnable prepareUndo() {
    Map<Namespace, String> wereEmptied = Map.copyOf(emptied);
    return () -> {
      emptied.putAll(wereEmptied);
      foreign.removeAll(wereEmptied.values());
    };
  }

  /** Returns the words that complete the warning "a snapshot … every row without a document". */
  public static String effect(TableOptions config) {
    return config.keepsRows()
        ? "will REPLACE rows with the same id. The others stay, but `millrace snapshot --overwrite` would DELETE"
        : "will DELETE";
  }
}
