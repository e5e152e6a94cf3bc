package dev.millrace.sql;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnNumbers;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.DocumentRewrite;
import dev.millrace.sql.table.RowSizes;
import dev.millrace.sql.table.TableRows;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.writer.columns.ColumnEntry;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts a pipeline's tables to the setting {@code document}, for {@code millrace tables
 * upgrade}. Each row gives its whole document at any time, so an interrupted conversion can
 * continue in either direction. Every method works inside the open transaction.
 */
final class RestUpgrade {
  /** The number of rows from which the size of a table is estimated. */
  private static final int SAMPLE_ROWS = 100;

  private final Database database;
  private final Dialect dialect;
  private final TableOptions config;
  private final StateTable state;
  private final boolean toRest;

  RestUpgrade(Database database, TableOptions config, StateTable state) {
    this.database = database;
    this.dialect = database.dialect();
    this.config = config;
    this.state = state;
    this.toRest = config.columns().storesRest();
  }

  /** Stops a pipeline whose tables differ from the setting {@code document}. */
  static void requireConverted(Database database, TableOptions config, Layout layout) {
    if (isNeeded(database, config, layout)) {
      throw refusal(
          database,
          switch (layout) {
            case REST ->
                "the pipeline's tables were written with `document: rest`, which is not set. Set it, or run `millrace tables upgrade` to store whole documents";
            case PARTLY_REST ->
                "`millrace tables upgrade` was interrupted while it converted the column `document`. Run it again";
            default ->
                "`document: rest` is set, but the pipeline's tables have whole documents. To convert them, run `millrace tables upgrade`; to leave them as they are, remove the setting";
          });
    }
  }

  private static boolean isNeeded(Database database, TableOptions config, Layout layout) {
    if (!config.columns().storesRest()) {
      return layout.hasRest();
    }
    if (layout != Layout.TYPED && !layout.hasRest()) {
      throw refusal(
          database,
          "`document: rest` is set, but the pipeline began without columns for fields, and columns do not keep the types of its Extended JSON. Remove the setting, or start a pipeline with another name and other tables");
    }
    return layout != Layout.REST;
  }

  private static MillraceException refusal(Database database, String message) {
    return Failure.fatal(database.dialect().code("COLUMNS"), database.name() + ": " + message);
  }

  /**
   * @param own the tables of the collections that the pipeline replicates
   */
  List<TableUpgrade.Part> left(Connection connection, Map<Namespace, String> own)
      throws SQLException {
    if (state.readHead(connection, false).isEmpty()
        || !isNeeded(database, config, state.layout(connection))) {
      return List.of();
    }
    List<TableUpgrade.Part> parts = new ArrayList<>();
    for (Map.Entry<Namespace, String> each :
        (toRest ? own : withKept(connection, own)).entrySet()) {
      if (canHaveRest(connection, each.getValue())
          && !(toRest && config.columns().rules().of(each.getKey()).history())) {
        if (!toRest && own.containsKey(each.getKey())) {
          requireNoUnnoticedLoss(connection, each.getValue());
        }
        parts.add(part(connection, each.getKey(), each.getValue()));
      }
    }
    // Even without rows to convert, the stored layout must change.
    return parts.isEmpty()
        ? List.of(new TableUpgrade.Part(new Namespace("*", "*"), "millrace_state", 0, 0, List.of()))
        : parts;
  }

  /** Describes users' objects that may miss values once these tables are converted. */
  List<String> documentReaders(Connection connection, List<TableUpgrade.Part> parts)
      throws SQLException {
    List<String> found = new ArrayList<>();
    if (toRest) {
      for (TableUpgrade.Part part : parts) {
        List<String> readers = dialect.metadata().documentReaders(connection, part.table());
        if (!readers.isEmpty()) {
          found.add("table %s: %s".formatted(part.table(), String.join(", ", readers)));
        }
      }
    }
    return found;
  }

  /** Adds the tables that this pipeline no longer writes, such as those of dropped collections. */
  private Map<Namespace, String> withKept(Connection connection, Map<Namespace, String> own)
      throws SQLException {
    Map<Namespace, String> tables = new TableNames(dialect, connection, config.name()).known();
    tables
        .keySet()
        .removeIf(
            new SqlOwnerStore(database, config.name(), state.pipeline()).owners(connection)
                ::isForeign);
    tables.putAll(own);
    return tables;
  }

  private boolean canHaveRest(Connection connection, String table) throws SQLException {
    return dialect
            .metadata()
            .optionalColumns(connection, table)
            .filter(it -> it.versioned() || !toRest)
            .isPresent()
        && dialect.metadata().hasColumn(connection, table, TableShape.MISMATCHES);
  }

  /** After the conversion, a dropped column would no longer cause the snapshot that it needs. */
  private void requireNoUnnoticedLoss(Connection connection, String table) throws SQLException {
    Map<String, String> types = dialect.metadata().columnTypes(connection, table);
    List<ColumnEntry> entries = new ColumnCatalog(dialect, connection).entries(table);
    boolean isLost =
        entries.isEmpty()
            ? ColumnOrder.of(types.keySet()).filter(it -> !it.original().isEmpty()).isPresent()
            : entries.stream()
                .anyMatch(it ->
                    !it.isMissing()
                        && !it.column().isDeclared()
                        && !dialect
                            .columnValues()
                            .isDeclaredAs(it.column().type(), types.get(it.column().name())));
    ColumnNumbers numbers = new ColumnNumbers(dialect, connection);
    if (isLost || (numbers.exist() && numbers.isAnyReplaced(table))) {
      throw refusal(
          database,
          "the documents of table %s would lack values, because another program has changed its columns or their records. Run the pipeline with `document: rest` until its snapshot is complete, then run this command again"
              .formatted(table));
    }
  }

  private TableUpgrade.Part part(Connection connection, Namespace collection, String table)
      throws SQLException {
    long rows = new KeyRanges(connection, dialect, table).count(TableRows.ALL, Long.MAX_VALUE);
    List<String> sample =
        Queries.texts(
            connection,
            "SELECT id FROM %s WHERE %s LIMIT %s"
                .formatted(dialect.quoted(table), TableRows.ALL, SAMPLE_ROWS));
    RowSizes sizes = new RowSizes(connection, dialect, sample);
    sizes.add(
        table,
        "id",
        "CAST(document AS TEXT)",
        new ColumnCatalog(dialect, connection).present(table));
    long bytes = sizes.bytes().values().stream().mapToLong(Long::longValue).sum();
    return new TableUpgrade.Part(
        collection,
        table,
        rows,
        bytes / Math.max(1, sample.size()) * rows,
        List.of(
            "UPDATE %s SET document = /* %s */ ? WHERE id = ?"
                .formatted(dialect.quoted(table), toRest ? "the rest" : "the whole document")));
  }

  /** Converts the next rows after this id, and returns their ids in order; none at the end. */
  List<String> step(Connection connection, String table, @Nullable String after)
      throws SQLException {
    state.setLayout(connection, Layout.PARTLY_REST);
    if (!canHaveRest(connection, table)) {
      return List.of();
    }
    DocumentRewrite rewrite =
        toRest
            ? DocumentRewrite.toRest(dialect, connection, table)
            : DocumentRewrite.toWhole(dialect, connection, table);
    if (toRest && after == null) {
      recordColumnNumbers(connection, table);
    }
    List<String> ids = rewrite.page(TableRows.ALL, after);
    if (!toRest && ids.isEmpty()) {
      // A pipeline with whole documents does not keep these numbers current.
      new ColumnNumbers(dialect, connection).forget(table);
    }
    return ids;
  }

  /** Lets the next start notice a column that a user drops and adds again before it. */
  private void recordColumnNumbers(Connection connection, String table) throws SQLException {
    ColumnNumbers numbers = new ColumnNumbers(dialect, connection);
    numbers.create();
    // New numbers would hide a column that was replaced after an interrupted conversion.
    if (!numbers.isAnyReplaced(table)) {
      numbers.record(table, new ColumnCatalog(dialect, connection).present(table));
    }
  }

  void complete(Connection connection) throws SQLException {
    if (state.layout(connection) == Layout.PARTLY_REST) {
      state.setLayout(connection, toRest ? Layout.REST : Layout.TYPED);
    }
  }
}
