package dev.millrace.tap.singer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.IsoTime;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.Numbers;
import dev.millrace.json.PlainJson;
import java.util.Arrays;
import java.util.UUID;
import org.bson.types.Decimal128;
import org.jspecify.annotations.Nullable;

/**
 * Converts BSON bytes to the JSON of a Singer record, and adds their types to a schema.
 *
 * <p>Values have the format of tap-mongodb 3.3.0, which existing targets expect: ids, UUIDs and
 * times as text (times in UTC with microseconds), decimals as numbers with all their digits, binary
 * data as Base64. docs/reference/tap.md lists the output for values on which that tap fails or
 * writes invalid JSON.
 */
public final class SingerJson {

  private static final byte[] NULL = "null".getBytes(US_ASCII);
  static final byte[] ID = "_id".getBytes(US_ASCII);
  private static final byte[] REFERENCE = "$ref".getBytes(US_ASCII);
  private static final byte[] REFERENCE_ID = "$id".getBytes(US_ASCII);
  private static final byte[] REFERENCE_DATABASE = "$db".getBytes(US_ASCII);
  private static final byte[] MICROS = "000Z\"".getBytes(US_ASCII);

  private static final byte UUID_LEGACY = 0x03;
  private static final byte UUID = 0x04;
  private static final int UUID_BYTES = 16;

  /**
   * The options of a regular expression, in the order of Python's flag values: I is 2, L 4, M 8, S
   * 16, U 32, X 64.
   */
  private static final String REGEX_OPTIONS = "ilmsux";

  private SingerJson() {}

  /**
   * Appends the document at {@code offset} as a record.
   *
   * @return the first position after the document
   * @throws MalformedBsonException for bytes that are not BSON, or nested beyond 500 levels; part
   *     of it may be written then
   */
  public static int document(byte[] bson, int offset, SingerSchema schema, JsonBuffer out) {
    SingerColumns columns = schema.columns();
    return fields(
        bson, offset, bson.length, columns == null ? schema.root() : null, columns, out, 1);
  }

  private static int value(
      byte type,
      byte[] bson,
      int offset,
      int limit,
      SingerColumns.@Nullable Column column,
      JsonBuffer out) {
    if (column != null && column.type().isWrittenAsText() && (column.isKey() || !isText(type))) {
      text(type, bson, offset, limit, 1, out);
      return BsonBytes.skipValue(type, bson, offset, limit);
    }
    return value(type, bson, offset, limit, null, out, 1);
  }

  /**
   * Whether this is a common BSON type whose JSON is a string or null, and so needs no conversion
   * for a text column.
   */
  private static boolean isText(byte type) {
    return switch (type) {
      case BsonBytes.STRING,
          BsonBytes.OBJECT_ID,
          BsonBytes.DATE_TIME,
          BsonBytes.NULL,
          BsonBytes.UNDEFINED ->
          true;
      default -> false;
    };
  }

  private static boolean isMinOrMaxKey(byte type) {
    return type == BsonBytes.MIN_KEY || type == BsonBytes.MAX_KEY;
  }

  /** Appends an {@code _id} of this BSON type, in the same format as in a record. */
  public static void key(byte type, byte[] bson, int offset, SingerSchema schema, JsonBuffer out) {
    SingerColumns columns = schema.columns();
    if (columns == null) {
      value(type, bson, offset, out);
    } else {
      value(type, bson, offset, bson.length, columns.ofKey(type, bson, offset), out);
    }
  }

  /** Appends one value of this BSON type as in a record. */
  public static void value(byte type, byte[] bson, int offset, JsonBuffer out) {
    value(type, bson, offset, bson.length, null, out, 0);
  }

  /**
   * Appends a time as a JSON string, in UTC with microseconds. A time outside the years 1 to 9999
   * becomes the nearest time within them.
   */
  public static void time(long millis, JsonBuffer out) {
    out.ascii('"');
    long inRange = Math.clamp(millis, IsoTime.FIRST_MILLIS, IsoTime.LAST_MILLIS);
    int fraction = IsoTime.append(inRange, out);
    out.ascii('.').paddedNumber(fraction, 3);
    out.raw(MICROS);
  }

  /** With {@code columns}, each field gets the name and the type of its column. */
  private static int fields(
      byte[] bson,
      int offset,
      int limit,
      SingerSchema.@Nullable Properties properties,
      @Nullable SingerColumns columns,
      JsonBuffer out,
      int depth) {
    BsonBytes.checkDepth(depth, offset);
    int end = BsonBytes.documentEnd(bson, offset, limit);
    int last = end - 1;
    int at = offset + 4;
    int start = out.ascii('{').size();
    while (at < last) {
      byte type = bson[at++];
      // MinKey and MaxKey are left out, except as the _id, which every record needs.
      if (isMinOrMaxKey(type) && !(depth == 1 && isNamed(ID, bson, at))) {
        at = BsonBytes.cstringEnd(bson, at, last) + 1;
        continue;
      }
      if (out.size() > start) {
        out.comma();
      }
      if (columns != null) {
        int value = BsonBytes.cstringEnd(bson, at, last) + 1;
        SingerColumns.Column column = columns.of(type, bson, at, value, last);
        if (column != null) {
          at = value(type, bson, value, last, column, out.raw(column.quotedName()));
          continue;
        }
      }
      int name = at;
      at = out.name(bson, at, last);
      SingerSchema.AnyOf types =
          properties != null && needsSchemaEntry(type, bson, at)
              ? properties.of(bson, name, at - 1)
              : null;
      at = value(type, bson, at, last, types, out, depth);
    }
    out.ascii('}');
    return end;
  }

  static boolean isNamed(byte[] wanted, byte[] bson, int name) {
    int end = name + wanted.length;
    return end < bson.length
        && bson[end] == 0
        && Arrays.equals(bson, name, end, wanted, 0, wanted.length);
  }

  private static boolean needsSchemaEntry(byte type, byte[] bson, int value) {
    return switch (type) {
      case BsonBytes.DOCUMENT -> !isReference(bson, value);
      case BsonBytes.DOUBLE,
          BsonBytes.ARRAY,
          BsonBytes.DATE_TIME,
          BsonBytes.TIMESTAMP,
          BsonBytes.DECIMAL128 ->
          true;
      default -> false;
    };
  }

  private static int array(
      byte[] bson,
      int offset,
      int limit,
      SingerSchema.@Nullable AnyOf items,
      JsonBuffer out,
      int depth) {
    BsonBytes.checkDepth(depth, offset);
    int end = BsonBytes.documentEnd(bson, offset, limit);
    int last = end - 1;
    int at = offset + 4;
    int start = out.ascii('[').size();
    while (at < last) {
      byte type = bson[at];
      if (out.size() > start) {
        out.comma();
      }
      at = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      at = value(type, bson, at, last, items, out, depth);
    }
    out.ascii(']');
    return end;
  }

  private static int value(
      byte type,
      byte[] bson,
      int offset,
      int limit,
      SingerSchema.@Nullable AnyOf types,
      JsonBuffer out,
      int depth) {
    return switch (type) {
      case BsonBytes.STRING,
          BsonBytes.INT32,
          BsonBytes.INT64,
          BsonBytes.OBJECT_ID,
          BsonBytes.BOOLEAN,
          BsonBytes.NULL,
          BsonBytes.UNDEFINED,
          BsonBytes.JAVASCRIPT,
          BsonBytes.SYMBOL ->
          PlainJson.value(type, bson, offset, limit, out, depth);
      case BsonBytes.DOUBLE -> {
        float64(Double.longBitsToDouble(BsonBytes.readInt64(bson, offset, limit)), types, out);
        yield offset + 8;
      }
      case BsonBytes.DOCUMENT -> object(bson, offset, limit, types, out, depth + 1);
      case BsonBytes.ARRAY ->
          array(bson, offset, limit, types == null ? null : types.items(), out, depth + 1);
      case BsonBytes.DATE_TIME -> {
        if (types != null) {
          types.time();
        }
        time(BsonBytes.readInt64(bson, offset, limit), out);
        yield offset + 8;
      }
      default -> rareValue(type, bson, offset, limit, types, out, depth);
    };
  }

  /** A separate method, so that the code for common types is small enough for the JIT to inline. */
  private static int rareValue(
      byte type,
      byte[] bson,
      int offset,
      int limit,
      SingerSchema.@Nullable AnyOf types,
      JsonBuffer out,
      int depth) {
    // skipValue also validates the value, except for nested documents.
    int end = BsonBytes.skipValue(type, bson, offset, limit);
    switch (type) {
      case BsonBytes.DECIMAL128 -> decimal(bson, offset, limit, types, out);
      case BsonBytes.BINARY -> binary(bson, offset, end, out);
      case BsonBytes.TIMESTAMP -> {
        if (types != null) {
          types.time();
        }
        time(1_000 * (BsonBytes.readInt64(bson, offset, limit) >>> 32), out);
      }
      case BsonBytes.REGULAR_EXPRESSION -> {
        int patternEnd = BsonBytes.cstringEnd(bson, offset, limit);
        out.ascii("{\"pattern\": ").quoted(bson, offset, patternEnd - offset);
        out.ascii(", \"flags\": ").number(flags(bson, patternEnd + 1, end - 1)).ascii('}');
      }
      case BsonBytes.DB_POINTER -> {
        out.ascii("{\"id\": ");
        PlainJson.objectId(bson, end - 12, out);
        out.ascii(", \"collection\": ").quoted(bson, offset + 4, end - 12 - offset - 5);
        out.ascii(", \"database\": null}");
      }
      case BsonBytes.JAVASCRIPT_WITH_SCOPE -> {
        int codeEnd = BsonBytes.stringEnd(bson, offset + 4, end);
        out.ascii("{\"value\": ").quoted(bson, offset + 8, codeEnd - offset - 9);
        JsonBuffer scope = new JsonBuffer();
        fields(bson, codeEnd, end, null, null, scope, depth + 1);
        out.ascii(", \"scope\": ").quoted(scope.array(), 0, scope.size()).ascii('}');
      }
      case BsonBytes.MIN_KEY -> out.ascii(depth <= 1 ? "\"MinKey\"" : "null");
      case BsonBytes.MAX_KEY -> out.ascii(depth <= 1 ? "\"MaxKey\"" : "null");
      default -> throw BsonBytes.unknownType(type, bson, offset);
    }
    return end;
  }

  private static int object(
      byte[] bson,
      int offset,
      int limit,
      SingerSchema.@Nullable AnyOf types,
      JsonBuffer out,
      int depth) {
    int end = BsonBytes.documentEnd(bson, offset, limit);
    int id = isReference(bson, offset) ? BsonBytes.findField(bson, offset, REFERENCE_ID) : -1;
    if (id < 0) {
      SingerSchema.Properties inside = types == null ? null : types.object();
      return fields(bson, offset, limit, inside, null, out, depth);
    }
    out.ascii("{\"id\": ");
    text(bson, id, end, depth, out);
    out.ascii(", \"collection\": ");
    text(bson, offset + 4, end, depth, out);
    out.ascii(", \"database\": ");
    int database = BsonBytes.findField(bson, offset, REFERENCE_DATABASE);
    if (database < 0) {
      out.raw(NULL);
    } else {
      text(bson, database, end, depth, out);
    }
    out.ascii('}');
    return end;
  }

  static boolean isReference(byte[] bson, int offset) {
    return bson[offset + 4] == BsonBytes.STRING && isNamed(REFERENCE, bson, offset + 5);
  }

  /** Appends a field's value as a JSON string. {@code field} is the position of its type byte. */
  private static void text(byte[] bson, int field, int limit, int depth, JsonBuffer out) {
    int at = BsonBytes.cstringEnd(bson, field + 1, limit) + 1;
    text(bson[field], bson, at, limit, depth, out);
  }

  private static void text(byte type, byte[] bson, int at, int limit, int depth, JsonBuffer out) {
    JsonBuffer json = new JsonBuffer(64);
    value(type, bson, at, limit, null, json, depth);
    if (json.array()[0] == '"') {
      out.raw(json.array(), 0, json.size());
    } else {
      out.quoted(json.array(), 0, json.size());
    }
  }

  private static void float64(double value, SingerSchema.@Nullable AnyOf types, JsonBuffer out) {
    if (types != null) {
      types.fraction();
    }
    if (Double.isFinite(value)) {
      Numbers.append(value, out);
    } else {
      // JSON has no NaN and no infinity, so write them as text.
      out.ascii('"').ascii(Double.toString(value)).ascii('"');
    }
  }

  private static void decimal(
      byte[] bson, int offset, int limit, SingerSchema.@Nullable AnyOf types, JsonBuffer out) {
    if (types != null) {
      types.fraction();
    }
    long low = BsonBytes.readInt64(bson, offset, limit);
    long high = BsonBytes.readInt64(bson, offset + 8, limit);
    if (Numbers.isDecimalNaN(high) || Numbers.isDecimalInfinite(high)) {
      out.ascii('"').ascii(Decimal128.fromIEEE754BIDEncoding(high, low).toString()).ascii('"');
    } else if (!Numbers.appendShortDecimal(high, low, out)) {
      out.ascii(Decimal128.fromIEEE754BIDEncoding(high, low).toString());
    }
  }

  /** Writes subtypes 3 and 4 as a UUID, in the stored byte order, and other data as Base64. */
  private static void binary(byte[] bson, int offset, int end, JsonBuffer out) {
    byte subType = bson[offset + 4];
    out.ascii('"');
    if ((subType == UUID || subType == UUID_LEGACY) && end - offset - 5 == UUID_BYTES) {
      PlainJson.uuid(bson, offset, out);
    } else {
      int from = PlainJson.binaryStart(bson, offset);
      out.base64(bson, from, end - from);
    }
    out.ascii('"');
  }

  private static int flags(byte[] bson, int from, int end) {
    int flags = 0;
    for (int i = from; i < end; i++) {
      int index = REGEX_OPTIONS.indexOf(bson[i]);
      flags |= index < 0 ? 0 : 2 << index;
    }
    return flags;
  }
}
