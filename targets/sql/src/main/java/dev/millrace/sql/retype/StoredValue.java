package dev.millrace.sql.retype;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.PlaceholderTexts;
import dev.millrace.writer.columns.TextValues;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The value of one field in one row, as the row's document has it.
 *
 * @param key the row's {@code id}; in a child table, its {@code parent_id} and {@code position}
 * @param isHeld whether the column has a value
 * @param isLive false for a soft-deleted row
 * @param mismatches the fields that the row lists in {@code _mismatches}
 * @param reading returns the value as it was if it had the given type in MongoDB. If it cannot have
 *     had that type, the cell has another. Empty if the document lacks the value of the column
 */
record StoredValue(
    List<Object> key,
    boolean isHeld,
    boolean isLive,
    List<String> mismatches,
    Function<ColumnType, Optional<Cell>> reading) {

  /** The id of the row's document. */
  String id() {
    return (String) key.getFirst();
  }

  Optional<Cell> as(ColumnType type) {
    return reading.apply(type);
  }

  /** Whether the value can have had this type. Plain JSON shows several types as text. */
  boolean mayBe(ColumnType type) {
    return type == ColumnType.OBJECT_ID
        ? is(type) || text().filter(TextValues::mayBeObjectId).isPresent()
        : is(type);
  }

  private boolean is(ColumnType type) {
    return as(type).filter(it -> it.type() == type).isPresent();
  }

  Optional<String> text() {
    return as(ColumnType.TEXT)
        .filter(it -> it.type() == ColumnType.TEXT)
        .map(Cell::value)
        .map(Object::toString);
  }

  /** False for the NaN of a number column. */
  boolean isPlaceholder() {
    return text().filter(PlaceholderTexts::isOne).isPresent() && !is(ColumnType.NUMBER);
  }

  /** Returns what the only column of the converter would store. */
  FieldValues.Fitted in(FieldValues converter, ColumnType type) {
    return converter.of(as(type).stream().toList());
  }
}
