package dev.millrace.sql;

import dev.millrace.table.ColumnType;

/**
 * A column for one top-level field of the documents.
 *
 * @param name the field's, unless that was taken or is none
 * @param isMap whether it holds whole objects that the settings would flatten
 */
public record FieldColumn(String field, String name, ColumnType type, boolean isMap) {
  public FieldColumn(String field, String name, ColumnType type) {
    this(field, name, type, false);
  }

  FieldColumn asMap() {
    return new FieldColumn(field, name, type, true);
  }
}
