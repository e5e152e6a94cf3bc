package dev.millrace.targets.postgres.types;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.internal.types.CellValues;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Conversions to the types for single values, apart from {@link Numbers} and {@link Times}. */
final class Scalars {
  private Scalars() {}

  /**
   * {@code text}, {@code varchar} or {@code char}, and others such as {@code citext}.
   *
   * @param maxLength in characters
   * @param isPadded whether trailing spaces mean nothing, as in {@code char}
   */
  record Text(String castType, int maxLength, boolean isPadded) implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.TEXT;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      String text = CellValues.text(cell);
      if (text == null) {
        return null;
      }
      String kept = comparable(text).toString();
      return kept.length() <= maxLength || kept.codePointCount(0, kept.length()) <= maxLength
          ? kept
          : null;
    }

    @Override
    public Object comparable(Object value) {
      String text = value.toString();
      int end = text.length();
      while (isPadded && end > 0 && text.charAt(end - 1) == ' ') {
        end--;
      }
      return text.substring(0, end);
    }
  }

  /** An enum. */
  record Label(String castType, Set<String> labels) implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.TEXT;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      String text = CellValues.text(cell);
      return text != null && labels.contains(text) ? text : null;
    }
  }

  /** {@code boolean}. */
  record Truth() implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.BOOLEAN;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      return CellValues.truth(cell).map(Object::toString).orElse(null);
    }

    /** The elements of an array are printed as t and f. */
    @Override
    public Object comparable(Object value) {
      return Boolean.toString(value.toString().startsWith("t"));
    }

    @Override
    public String castType() {
      return "boolean";
    }
  }

  /** {@code uuid}. */
  record Uuid() implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.UUID;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      return CellValues.uuid(cell);
    }

    @Override
    public String castType() {
      return "uuid";
    }
  }

  /** {@code bytea}. */
  record Bytes() implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.BINARY;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      return cell.type() == ColumnType.BINARY && cell.value() instanceof byte[] bytes
          ? "\\x" + HexFormat.of().formatHex(bytes)
          : null;
    }

    @Override
    public String castType() {
      return "bytea";
    }
  }

  /** {@code jsonb} or {@code json}. */
  record Json() implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.JSON;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      return ColumnType.JSON.fitted(cell) instanceof byte[] json
          ? new String(PostgresJson.escapeNul(json), StandardCharsets.UTF_8)
          : null;
    }

    @Override
    public Object comparable(Object value) {
      return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String castType() {
      return "jsonb";
    }
  }

  /**
   * Any other type, such as {@code inet} or {@code interval}. The server parses the value's text,
   * and prints it in its own notation. So a comparison shows only whether the column has a value.
   */
  record Unknown(String castType, StyledText styled) implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.TEXT;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      String text = cell.type().isBytes() ? null : CellValues.text(cell);
      return text == null || styled.mayBeMisread(text) ? null : text;
    }

    @Override
    public boolean mayBeRejected() {
      return true;
    }

    @Override
    public Object comparable(Object value) {
      return "a value";
    }

    @Override
    public boolean isComparable() {
      return false;
    }
  }
}
