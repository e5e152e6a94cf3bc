package dev.millrace.table;

import dev.millrace.json.JsonBuffer;
import dev.millrace.settings.Words;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a column for one field of the documents holds. The names are stored in targets. */
public enum ColumnType {
  /** Any number, NaN and infinities among them. */
  NUMBER,
  TEXT,
  /** As {@link #TEXT}; made for ObjectIds, by whose 24 digits tables are joined. */
  OBJECT_ID,
  BOOLEAN,
  TIMESTAMP,
  UUID,
  BINARY,
  /** Objects, arrays, and values that no other type is for. */
  JSON;

  /** The name that a target stores. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * @throws IllegalArgumentException where no type has this name
   */
  public static ColumnType of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** What {@link #named} accepts, for messages. */
  public static final String EXPECTED = Words.of(ColumnType.class).expected();

  /** As a person writes it, also as databases call it. */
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

  /** Whether values are {@code byte[]}: of JSON, in UTF-8. Else they have text ({@link Cell}). */
  public boolean isBytes() {
    return this == BINARY || this == JSON;
  }

  private boolean isText() {
    return this == TEXT || this == OBJECT_ID;
  }

  /**
   * The cell's value as a column of this type has it: text has room for all that is text in JSON,
   * numbers and booleans; JSON for everything. Text is never read as another type.
   *
   * @return null where it does not fit
   */
  public @Nullable Object fitted(Cell cell) {
    Object value = cell.value();
    if (value == null || cell.type() == this) {
      return value;
    }
    if (isText()) {
      return cell.type().isBytes() ? null : value;
    }
    return this == JSON ? json(cell.type(), value) : null;
  }

  /** Whether a column of this type has room for values of another one, as in {@link #fitted}. */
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
