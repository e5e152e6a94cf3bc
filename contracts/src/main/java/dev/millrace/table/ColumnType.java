package dev.millrace.table;

import dev.millrace.json.JsonBuffer;
import dev.millrace.settings.Words;
import dev.millrace.table.internal.NullValue;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The type of a field's column. Targets store the names of these constants. */
public enum ColumnType {
  /** Any number, including NaN and the infinities. */
  NUMBER,
  TEXT,
  /**
   * A {@link #TEXT} column for ObjectIds. It holds their 24 hex digits, on which tables can be
   * joined.
   */
  OBJECT_ID,
  BOOLEAN,
  TIMESTAMP,
  UUID,
  BINARY,
  /** Objects, arrays, and values that fit no other type. */
  JSON;

  /** The name that a target stores. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * @throws IllegalArgumentException if no type has this name
   */
  public static ColumnType of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** Lists the valid type names, for error messages. */
  public static final String EXPECTED = Words.of(ColumnType.class).expected();

  /**
   * Parses a type name from the user. It also accepts common database names, such as {@code jsonb}.
   */
  public static Optional<ColumnType> named(String word) {
    return switch (Words.plain(word)) {
      case "numeric" -> Optional.of(NUMBER);
      case "string" -> Optional.of(TEXT);
      case "bool" -> Optional.of(BOOLEAN);
      case "date", "timestamptz" -> Optional.of(TIMESTAMP);
      case "bytea", "blob" -> Optional.of(BINARY);
      case "jsonb" -> Optional.of(JSON);
      default -> Words.of(ColumnType.class).named(word);
    };
  }

  /**
   * Whether a {@link Cell} of this type holds a {@code byte[]} rather than text. JSON is held as
   * UTF-8.
   */
  public boolean isBytes() {
    return this == BINARY || this == JSON;
  }

  private boolean isText() {
    return this == TEXT || this == OBJECT_ID;
  }

  /**
   * Converts a cell's value for a column of this type. A text column accepts every type except
   * binary data and JSON. A JSON column accepts every type. This method parses no text.
   *
   * @return null if the value does not fit
   */
  public @Nullable Object fitted(Cell cell) {
    Object value = cell.value() instanceof NullValue ? null : cell.value();
    if (value == null || cell.type() == this) {
      return value;
    }
    if (isText()) {
      return cell.type().isBytes() ? null : value;
    }
    return this == JSON ? json(cell.type(), value) : null;
  }

  /** Whether a column of this type can hold values of another type, as in {@link #fitted}. */
  public boolean accepts(ColumnType other) {
    return other == this || this == JSON || (isText() && !other.isBytes());
  }

  private static byte[] json(ColumnType type, Object value) {
    if (value instanceof byte[] bytes) {
      return new JsonBuffer().quoted(Base64.getEncoder().encodeToString(bytes)).toByteArray();
    }
    String text = value.toString();
    boolean isBare =
        type == BOOLEAN || (type == NUMBER && !Character.isLetter(text.charAt(text.length() - 1)));
    return isBare
        ? text.getBytes(StandardCharsets.US_ASCII)
        : new JsonBuffer().quoted(text).toByteArray();
  }
}
