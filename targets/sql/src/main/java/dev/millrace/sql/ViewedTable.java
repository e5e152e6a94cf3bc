package dev.millrace.sql;

import dev.millrace.model.MissingField;
import dev.millrace.table.RowFields;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.OptionalColumns;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A table that has Millrace's columns, as {@link SqlTableView} has found it.
 *
 * @param fields its columns for fields; empty if it stores only whole documents
 * @param children the readers of its child tables
 */
record ViewedTable(
    String name,
    OptionalColumns columns,
    Layout layout,
    Optional<List<FieldColumn>> fields,
    FieldValues values,
    List<ChildTableView> children,
    MissingParts missing,
    UnreadTextView texts,
    Set<String> acceptingPaths) {
  List<MissingField> roundedNumbers(FieldValues.Fitted values, RowFields row) {
    return RoundedNumbers.in(fields.orElse(List.of()), values, row.cells(), "");
  }

  String notDeletedCondition() {
    return columns.hasDeletedAt() ? "deleted_at IS NULL" : "id IS NOT NULL";
  }

  /** Whether the other is the same table, perhaps with more columns and child tables. */
  boolean isPartOf(ViewedTable other) {
    return name.equals(other.name)
        && columns.equals(other.columns)
        && layout == other.layout
        && acceptingPaths.equals(other.acceptingPaths)
        && other.fields.orElse(List.of()).containsAll(fields.orElse(List.of()))
        && children.stream().allMatch(it -> other.children.stream().anyMatch(it::isPartOf));
  }
}
