package dev.millrace.sql;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.table.DeclaredColumns;
import dev.millrace.sql.table.DeclaredTables;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the columns for {@code tables upgrade --join}. It moves a field from Millrace's column,
 * such as {@code amount_}, to the unused column that a user has declared for it.
 *
 * <p>Every method works inside the open transaction.
 *
 * @param requested the declared columns, each as {@code TABLE.COLUMN}
 */
record ColumnJoins(DeclaredTables tables, List<String> requested) {
  private Dialect dialect() {
    return tables.dialect();
  }

  /**
   * Returns Millrace's columns in this table that are to be joined, each with the user's column.
   */
  Map<FieldColumn, FieldColumn> in(String table, List<FieldColumn> present, FieldRules rules)
      throws SQLException {
    Map<FieldColumn, FieldColumn> joins = new LinkedHashMap<>();
    if (present.isEmpty() || requested.stream().noneMatch(it -> it.startsWith(table + "."))) {
      return joins;
    }
    for (ColumnDefinition spare : tables.spareColumns(table)) {
      Optional<FieldColumn> twin = DeclaredColumns.twinOf(dialect(), spare.name(), present, rules);
      if (twin.isEmpty() || !requested.contains(table + "." + spare.name())) {
        continue;
      }
      if (tables.hasValues(table, spare)) {
        throw refusal(
            "column %s of table %s has values of its own, which Millrace would overwrite. If you do not need them, run UPDATE %s SET %s = %s, and this command again%s"
                .formatted(
                    spare.name(),
                    table,
                    dialect().printedTable(table),
                    dialect().printed(dialect().quotedColumn(spare.name())),
                    dialect().printed(spare.constantDefault().orElse("NULL")),
                    spare.hasComputedDefault()
                        ? ". If the column is NOT NULL, remove that constraint until the snapshot is complete"
                        : ""));
      }
      joins.put(twin.get(), DeclaredColumns.of(twin.get().field(), spare));
    }
    return joins;
  }

  /** Fails for a requested column that neither can be joined, nor is joined already. */
  void requireKnown(Map<Namespace, String> own, ColumnRules rules) throws SQLException {
    Set<String> unknown = new LinkedHashSet<>(requested);
    for (Map.Entry<Namespace, String> each : own.entrySet()) {
      String table = each.getValue();
      if (unknown.stream().anyMatch(it -> it.startsWith(table + "."))
          && dialect().metadata().exists(tables.connection(), table)) {
        List<FieldColumn> present =
            new ColumnCatalog(dialect(), tables.connection()).present(table);
        Stream.concat(
                present.stream(), in(table, present, rules.of(each.getKey())).values().stream())
            .filter(FieldColumn::isDeclared)
            .forEach(it -> unknown.remove(table + "." + it.name()));
      }
    }
    if (!unknown.isEmpty()) {
      throw refusal(
          "--join %s names no unused column that has the name of a field. Write the table and the column as in the warning %s, such as invoices.amount for the column beside amount_"
              .formatted(unknown.iterator().next(), dialect().code("COLUMN-UNUSED")));
    }
  }

  String dropSql(String table, FieldColumn column) throws SQLException {
    return dialect()
        .ddl()
        .dropColumnSql(tables.connection(), table, column.name())
        .orElseThrow(() ->
            refusal(
                "Millrace cannot drop column %s of table %s, because a view, index, constraint, grant or comment refers to it. Move that to your own column, and run the command again"
                    .formatted(column.name(), table)));
  }

  private MillraceException refusal(String message) {
    return Failure.fatal(dialect().code("COLUMNS"), message);
  }
}
