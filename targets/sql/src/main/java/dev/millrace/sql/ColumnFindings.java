package dev.millrace.sql;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.table.DeclaredTables;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.UserType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Describes the columns that a trial run has chosen, for {@code millrace check}. */
record ColumnFindings(DeclaredTables tables) {
  /**
   * @param isOfCollection false for a child table or a history
   * @param added the columns that got their fields in the trial
   */
  List<Finding> of(String table, boolean isOfCollection, List<FieldColumn> added)
      throws SQLException {
    List<Finding> findings = new ArrayList<>();
    Connection connection = tables.connection();
    if (!tables.dialect().metadata().exists(connection, table)) {
      return findings;
    }
    boolean isUsers = isOfCollection && tables.isUsers(table);
    List<String> created = new ArrayList<>();
    List<String> declared = new ArrayList<>();
    for (FieldColumn column : new ColumnCatalog(tables.dialect(), connection).present(table)) {
      UserType type = column.userType();
      String shown =
          "%s (%s)".formatted(column.name(), type == null ? column.type().word() : type.sql());
      if (isUsers && column.isDeclared()) {
        declared.add(shownField(column) + " to " + shown);
      } else if (added.stream().anyMatch(it -> it.field().equals(column.field()))) {
        created.add(shown);
      }
    }
    add(findings, "table " + table + " gets fields in its declared columns", declared);
    add(findings, "table " + table + " will get columns", created);
    if (isUsers) {
      addUnfilled(findings, table);
    }
    return findings;
  }

  private static String shownField(FieldColumn column) {
    return column.field().equals(FieldRules.ID_AS_TEXT) ? FieldRules.ID : column.field();
  }

  /** Names the columns of a user's table that no field fills. */
  private void addUnfilled(List<Finding> findings, String table) throws SQLException {
    List<String> optional = new ArrayList<>();
    for (ColumnDefinition column : tables.spareColumns(table)) {
      if (column.isRequired()) {
        findings.add(
            Warning.of(
                    tables.dialect().code("COLUMN-UNUSED"),
                    "table {table} will reject every document, unless a trigger fills column {column}: it needs a value, and no field of the sampled documents goes to it",
                    table,
                    column.name())
                .advice(
                    "If the field has another name, set `rename` or `snake_case`. Otherwise give the column a default, or allow NULL")
                .risk(Warning.Risk.MISSES_VALUES)
                .finding());
      } else {
        optional.add(column.name());
      }
    }
    add(
        findings,
        "table " + table + " has columns that no field of the sampled documents goes to",
        optional);
  }

  private static void add(List<Finding> findings, String heading, List<String> columns) {
    if (!columns.isEmpty()) {
      findings.add(Finding.ok(heading + ": " + String.join(", ", columns)));
    }
  }
}
