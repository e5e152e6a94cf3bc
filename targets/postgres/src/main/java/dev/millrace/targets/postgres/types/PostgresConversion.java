package dev.millrace.targets.postgres.types;

import dev.millrace.table.Cell;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.internal.types.Conversion;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to the text that PostgreSQL parses for a type. {@link #comparable} gets that
 * text, or the column's value {@link #asText}.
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

  /** Returns SQL that turns a result of {@link #stored} into the {@link #castType}. */
  default String cast(String text) {
    return "CAST(%s AS %s)".formatted(neutral(text), castType());
  }

  /**
   * Returns the type that a value passes on its way from and to text, if the text of the column's
   * own type depends on the server's locale.
   */
  default Optional<String> neutralType() {
    return Optional.empty();
  }

  /** Returns SQL for the text of a column's value. */
  default String asText(String value) {
    return "CAST(%s AS TEXT)".formatted(neutral(value));
  }

  /** Returns SQL for the value in its {@link #neutralType}, if it has one. */
  default String neutral(String value) {
    return neutralType().map(it -> "CAST(%s AS %s)".formatted(value, it)).orElse(value);
  }

  /** Whether the type's parser can reject a result of {@link #stored}. */
  default boolean mayBeRejected() {
    return false;
  }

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
