package dev.millrace.connect.changeover;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.bson.BsonValue;

/**
 * Writes common BSON types as JSON directly from their bytes, several times as fast as the driver.
 * The driver writes all other types.
 */
final class FastJson {
  private static final byte[] COLON = ": ".getBytes(StandardCharsets.US_ASCII);
  private static final int LENGTH_PREFIX_BYTES = 4;

  private final boolean strict;
  private final String comma;
  private final Function<BsonValue, String> driver;

  /**
   * @param strict whether to write the driver's legacy strict mode instead of relaxed Extended JSON
   * @param comma the separator between fields
   * @param driver writes a value of any type
   */
  FastJson(boolean strict, String comma, Function<BsonValue, String> driver) {
    this.strict = strict;
    this.comma = comma;
    this.driver = driver;
  }

  String of(RawValue value) {
    JsonBuffer out = new JsonBuffer(value.length() * 2);
    write(value.type(), value.bytes(), value.offset(), out);
    return out.toString();
  }

  /** Writes the value that starts at {@code bson[at]}, and returns the index after it. */
  private int write(byte type, byte[] bson, int at, JsonBuffer out) {
    switch (type) {
      case BsonBytes.DOCUMENT -> {
        return writeContainer(bson, at, false, out);
      }
      case BsonBytes.ARRAY -> {
        return writeContainer(bson, at, true, out);
      }
      case BsonBytes.DOUBLE -> {
        return number(Double.longBitsToDouble(BsonBytes.readInt64(bson, at)), at, out);
      }
      case BsonBytes.INT64 -> {
        if (strict) {
          out.ascii("{\"$numberLong\": \"").number(BsonBytes.readInt64(bson, at)).ascii("\"}");
          return at + Long.BYTES;
        }
      }
      case BsonBytes.DATE_TIME -> {
        if (strict) {
          out.ascii("{\"$date\": ").number(BsonBytes.readInt64(bson, at)).ascii('}');
          return at + Long.BYTES;
        }
      }
      case BsonBytes.STRING,
          BsonBytes.INT32,
          BsonBytes.BOOLEAN,
          BsonBytes.NULL,
          BsonBytes.OBJECT_ID -> {
        // Strict and relaxed mode write these types the same way.
      }
      default -> {
        int end = BsonBytes.skipValue(type, bson, at);
        byte[] text =
            driver
                .apply(new RawValue(type, bson, at, end - at).toValue())
                .getBytes(StandardCharsets.UTF_8);
        out.raw(text);
        return end;
      }
    }
    return BsonJson.value(type, bson, at, JsonMode.RELAXED, out);
  }

  private int writeContainer(byte[] bson, int offset, boolean isArray, JsonBuffer out) {
    out.ascii(isArray ? '[' : '{');
    int at = offset + LENGTH_PREFIX_BYTES;
    while (bson[at] != 0) {
      if (at > offset + LENGTH_PREFIX_BYTES) {
        out.ascii(comma);
      }
      int nameEnd = BsonBytes.cstringEnd(bson, at + 1, bson.length);
      if (!isArray) {
        out.quoted(bson, at + 1, nameEnd - at - 1).raw(COLON);
      }
      at = write(bson[at], bson, nameEnd + 1, out);
    }
    out.ascii(isArray ? ']' : '}');
    return at + 1;
  }

  /**
   * Writes a double as Java and MongoDB drivers before 5.7 do: 1.0E22, not 1.0E+22. Returns the
   * index after the double, which starts at {@code at} in the BSON.
   */
  private int number(double value, int at, JsonBuffer out) {
    if (strict || Double.isFinite(value)) {
      out.ascii(Double.toString(value));
    } else {
      out.ascii("{\"$numberDouble\": \"").ascii(Double.toString(value)).ascii("\"}");
    }
    return at + Double.BYTES;
  }
}
