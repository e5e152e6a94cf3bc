package dev.millrace.views.query;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.bson.BsonDouble;

/**
 * Identifies a row that has nothing but its content. The hash ignores what MongoDB can return
 * differently each time: the order of fields and elements, and the last digits of fractions. Rows
 * that differ only in that share an id, and get numbers. Targets store these ids, so the hash must
 * never change.
 */
public final class ContentHash {
  private ContentHash() {}

  public static String of(RawValue document) {
    return UUID.nameUUIDFromBytes(text(document).getBytes(StandardCharsets.UTF_8)).toString();
  }

  private static String text(RawValue value) {
    byte[] bytes = value.bytes();
    if (value.type() == BsonBytes.DOUBLE) {
      double number = Double.longBitsToDouble(BsonBytes.readInt64(bytes, value.offset()));
      return CanonicalKey.of(new BsonDouble(number == Math.rint(number) ? number : (float) number));
    }
    if (value.type() != BsonBytes.DOCUMENT && value.type() != BsonBytes.ARRAY) {
      return CanonicalKey.of(value);
    }
    List<String> parts = new ArrayList<>();
    for (int at = value.offset() + Integer.BYTES; bytes[at] != 0; ) {
      int from = BsonBytes.cstringEnd(bytes, at + 1, bytes.length) + 1;
      int end = BsonBytes.skipValue(bytes[at], bytes, from);
      int nameLength = value.type() == BsonBytes.ARRAY ? 0 : from - at - 1;
      parts.add(
          new String(bytes, at + 1, nameLength, StandardCharsets.UTF_8)
              + text(new RawValue(bytes[at], bytes, from, end - from)));
      at = end;
    }
    return parts.stream().sorted().collect(Collectors.joining(",", "{", "}"));
  }
}
