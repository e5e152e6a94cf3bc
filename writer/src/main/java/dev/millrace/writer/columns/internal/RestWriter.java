package dev.millrace.writer.columns.internal;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.RowFields;
import dev.millrace.writer.columns.ColumnStorage;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the column {@code document} of a row. Usually that is the whole document. With the setting
 * {@code document: rest}, it is only the <em>rest</em>: the fields that the row's other columns do
 * not hold exactly, as plain JSON. The fields that are left out are not converted to JSON at all.
 * Not thread-safe.
 */
public final class RestWriter {
  /**
   * Dates outside the years 1 to 9999 stay in {@code document}, because a column would return them
   * in another notation than plain JSON uses.
   */
  private static final long FIRST_MILLIS = Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();

  private static final long LAST_MILLIS = Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

  /**
   * Doubles of at least this magnitude stay in {@code document}. A column may return such a value
   * as an integer whose digits differ from those in the JSON.
   */
  private static final double LARGE_DOUBLE = 1e15;

  private static final int NO_COLUMN = -1;

  private final ColumnStorage storage;
  private final List<FieldColumn> columns;
  private final boolean storesRest;
  private final Field root = new Field();
  private final Field id = root.add(FieldRules.ID);
  private long rowNumber;

  /** A field that has a column, or contains such a field. */
  private static final class Field {
    /** The fields inside this one, by their names in UTF-8. */
    private final Map<ByteBuffer, Field> inner = new HashMap<>();

    private int column = NO_COLUMN;

    /** The {@code rowNumber} of the last row that had this field, to detect a repeated name. */
    private long lastSeenInRow;

    Field add(String name) {
      return inner.computeIfAbsent(
          ByteBuffer.wrap(name.getBytes(StandardCharsets.UTF_8)), any -> new Field());
    }
  }

  public RestWriter(ColumnStorage storage, TableShape table) {
    this.storage = storage;
    this.storesRest = table.storesRest();
    this.columns = storesRest ? table.fields().orElseThrow() : List.of();
    for (int i = 0; i < columns.size(); i++) {
      if (!columns.get(i).field().equals(FieldRules.ID_AS_TEXT) && !columns.get(i).isUsers()) {
        Field field = root;
        for (String name : FieldRules.steps(columns.get(i).field())) {
          field = field.add(name);
        }
        field.column = i;
      }
    }
  }

  /** Returns the JSON of a row's whole document. */
  public static byte[] whole(byte[] json, RowFields fields) {
    RawValue document = fields.document();
    if (document == null) {
      return json;
    }
    JsonBuffer out = new JsonBuffer(2 * document.length());
    PlainJson.document(document.bytes(), document.offset(), out);
    return out.toByteArray();
  }

  /**
   * Returns the size of a row's whole document: that of its BSON if the row carries BSON, and
   * otherwise that of its JSON.
   */
  public static int wholeBytes(byte[] json, RowFields fields) {
    RawValue document = fields.document();
    return document == null ? json.length : document.length();
  }

  /**
   * Returns what the table stores in {@code document}.
   *
   * @param values what the table stores in the row's other columns
   */
  public byte[] document(String key, byte[] json, RowFields fields, FieldValues.Fitted values) {
    RawValue document = fields.document();
    if (document == null || !storesRest) {
      return whole(json, fields);
    }
    rowNumber++;
    Rest rest = new Rest(key, document.bytes(), values.stored());
    rest.object(root, document.offset());
    // BSON allows two fields with the same name, but a column holds only one value. Store such a
    // document whole.
    return rest.hasRepeatedName ? whole(json, fields) : rest.out.toByteArray();
  }

  /** The rest of one document. */
  private final class Rest {
    private final String key;
    private final byte[] bson;
    private final @Nullable Object[] stored;
    private final JsonBuffer out = new JsonBuffer(64);
    private boolean hasRepeatedName;

    Rest(String key, byte[] bson, @Nullable Object[] stored) {
      this.key = key;
      this.bson = bson;
      this.stored = stored;
    }

    /**
     * Appends the rest of an object. Returns true if the object is not empty and columns hold all
     * its fields, so that the caller can leave it out.
     */
    boolean object(Field object, int offset) {
      int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
      int start = out.ascii('{').size();
      for (int at = offset + 4; at < last; ) {
        byte type = bson[at];
        int name = at + 1;
        int value = BsonBytes.cstringEnd(bson, name, last) + 1;
        at = BsonBytes.skipValue(type, bson, value, last);
        Field field = object.inner.get(ByteBuffer.wrap(bson, name, value - 1 - name));
        if (field != null) {
          hasRepeatedName |= field.lastSeenInRow == rowNumber;
          field.lastSeenInRow = rowNumber;
          if (isInColumn(field, type, value) || (field.equals(id) && isKey(type, value, at))) {
            continue;
          }
        }
        int before = out.size();
        out.ascii(before == start ? "" : ", ").quoted(bson, name, value - 1 - name).ascii(": ");
        if (field == null || type != BsonBytes.DOCUMENT) {
          PlainJson.value(type, bson, value, out);
        } else if (object(field, value)) {
          out.truncate(before);
        }
      }
      boolean isAllInColumns = out.size() == start && last > offset + 4;
      out.ascii('}');
      return isAllInColumns;
    }

    /** Whether this {@code _id} can be restored from the row's key. */
    private boolean isKey(byte type, int value, int end) {
      return type == BsonBytes.OBJECT_ID
          || (type == BsonBytes.STRING
              && key.equals(new String(bson, value + 4, end - value - 5, StandardCharsets.UTF_8)));
    }

    /** Whether the value's plain JSON can be restored exactly from the field's column. */
    private boolean isInColumn(Field field, byte type, int value) {
      Object columnValue = field.column == NO_COLUMN ? null : stored[field.column];
      if (columnValue == null) {
        return false;
      }
      ColumnType column = columns.get(field.column).type();
      return switch (type) {
        case BsonBytes.DATE_TIME -> {
          long millis = BsonBytes.readInt64(bson, value);
          yield millis >= FIRST_MILLIS && millis <= LAST_MILLIS;
        }
        case BsonBytes.INT32, BsonBytes.INT64, BsonBytes.DOUBLE, BsonBytes.DECIMAL128 ->
            column == ColumnType.JSON
                || (column == ColumnType.NUMBER && hasAllDigits(columnValue, type, value));
        case BsonBytes.BOOLEAN -> column == ColumnType.JSON || column == ColumnType.BOOLEAN;
        // A number or time column does not show that it has read its value from text.
        default -> column != ColumnType.NUMBER && column != ColumnType.TIMESTAMP;
      };
    }

    private boolean hasAllDigits(Object columnValue, byte type, int value) {
      if (!(columnValue instanceof Double number)) {
        return true;
      }
      if (type == BsonBytes.DOUBLE) {
        return Math.abs(number) < LARGE_DOUBLE && !number.equals(-0.0);
      }
      JsonBuffer digits = new JsonBuffer(64);
      PlainJson.value(type, bson, value, digits);
      return digits.toString().equals(storage.comparable(columnValue).toString());
    }
  }
}
