package dev.millrace.targets.postgres.types;

import dev.millrace.table.Cell;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.Conversion;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to the text that PostgreSQL parses for a type. {@link #comparable} gets that
 * text, or the column's value cast to text.
 */
public interface PostgresConversion extends Conversion {
  @Override
  @Nullable String stored(Cell cell);

  /**
   * Returns the type to cast the text to. It has neither a length nor a precision, because such a
   * cast would cut a text in silence. The assignment to the column applies both, and a domain's
   * constraints.
   */
  String castType();

  /** Whether the column can keep less than a value has, such as fewer digits. */
  default boolean mayRound() {
    return false;
  }

  /** Returns SQL that a column of the {@linkplain #valueType value type} accepts for this value. */
  default String asValueType(String value) {
    return value;
  }

  /** Returns the conversion of a column that has a user's type; empty for any other column. */
  static Optional<PostgresConversion> of(FieldColumn column) {
    return Optional.ofNullable(column.userType()).map(it -> (PostgresConversion) it.conversion());
  }
}
