package dev.millrace.targets.iceberg.table;

import dev.millrace.table.ColumnType;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;

/**
 * A column gets another name, another type or other labels.
 *
 * @param column as it is
 * @param next as it will be, but with its present id
 * @param readsTexts whether the column gets its {@link UnreadTexts}
 */
public record ColumnChange(
    RowFormat.Column column, RowFormat.Column next, String name, Type type, boolean readsTexts) {
  /** Whether the rows must be written again. */
  public boolean changesValues(Schema schema) {
    return readsTexts || column.type() != next.type() || !type.equals(schema.findType(column.id()));
  }

  /**
   * The type that the value of a row probably had in MongoDB; see {@link StoredDocument#cell}.
   *
   * @param isInColumn whether the present column has the value
   */
  ColumnType likelyType(boolean isInColumn) {
    ColumnType present = column.type();
    if (isInColumn) {
      return present.accepts(next.type()) ? next.type() : present;
    }
    return present != next.type() && present.accepts(next.type()) ? ColumnType.TEXT : next.type();
  }
}
