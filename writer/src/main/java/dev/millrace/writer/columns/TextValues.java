package dev.millrace.writer.columns;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Utf8Text;
import dev.millrace.table.internal.ExactValue;
import dev.millrace.table.internal.NullValue;
import dev.millrace.writer.columns.internal.types.CellValues;
import dev.millrace.writer.columns.internal.types.IsoTimes;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/**
 * Reads text for Millrace's own number and time columns. They accept only text that has one
 * meaning: a JSON number without an exponent, or a full date with an optional time. The column
 * {@code document} keeps the text itself.
 */
public final class TextValues {
  /**
   * Stricter than a user's column, because nobody has said that the field has numbers. A text such
   * as 01234, +4930 or 12E4 is more likely a code.
   */
  private static final Pattern PLAIN_NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?");

  /**
   * Numbers and times are shorter than this. Decoding a huge text to test it would double its
   * memory.
   */
  private static final int LONGEST_BYTES = 2_000;

  private TextValues() {}

  /**
   * Whether the column is a number or time column of Millrace's own that reads text. Those of the
   * {@code _id} do not, because the ids 7 and "7" belong to different documents.
   */
  public static boolean areReadBy(FieldColumn column) {
    return (column.type() == ColumnType.NUMBER || column.type() == ColumnType.TIMESTAMP)
        && column.userType() == null
        && !column.field().equals(FieldRules.ID)
        && !column.field().startsWith(FieldRules.ID + ".");
  }

  /** Whether the cell is text that reads as this type. Only numbers and times are read. */
  public static boolean readsAs(Cell cell, ColumnType type) {
    return read(cell, type) != null;
  }

  /** As {@link ColumnType#fitted}, but it also reads text if the column does. */
  public static @Nullable Object fitted(FieldColumn column, Cell cell) {
    Object value = column.type().fitted(cell);
    return value == null && areReadBy(column) ? read(cell, column.type()) : value;
  }

  /**
   * Returns the value that a cell of this type would have: a {@link Long} or an {@link ExactValue}.
   * Null if the cell is no text, or does not read as the type.
   */
  public static @Nullable Object read(Cell cell, ColumnType type) {
    if (cell.type() != ColumnType.TEXT || cell.value() instanceof NullValue) {
      return null;
    }
    if (cell.value() instanceof Utf8Text text && text.bytes().length > LONGEST_BYTES) {
      return null;
    }
    return switch (type) {
      case NUMBER -> number(cell);
      case TIMESTAMP -> time(cell);
      case TEXT, OBJECT_ID, BOOLEAN, UUID, BINARY, JSON -> null;
    };
  }

  /**
   * Whether a string of plain JSON may have been an ObjectId, whose hex digits can all be decimal.
   * Code that fills a column from such JSON must not read it as a number.
   */
  public static boolean mayBeObjectId(String text) {
    return ObjectId.isValid(text);
  }

  private static @Nullable Object number(Cell cell) {
    BigDecimal number =
        PLAIN_NUMBER.matcher(String.valueOf(cell.value())).matches()
            ? CellValues.number(cell)
            : null;
    if (number == null) {
      return null;
    }
    Long whole = number.scale() == 0 ? CellValues.whole(number) : null;
    return whole != null ? whole : new ExactValue(number, number.toPlainString());
  }

  private static @Nullable Object time(Cell cell) {
    LocalDateTime time = CellValues.time(cell);
    return time == null
        ? null
        : new ExactValue(time.toInstant(ZoneOffset.UTC), IsoTimes.format(time));
  }
}
