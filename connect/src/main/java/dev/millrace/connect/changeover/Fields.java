package dev.millrace.connect.changeover;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Gives access to the fields of a raw BSON document without copying their values. */
public final class Fields {
  private static final int LENGTH_PREFIX_BYTES = 4;

  private Fields() {}

  /** Returns the top-level fields by name, in one pass. */
  public static Map<String, RawValue> of(RawValue document) {
    byte[] bytes = document.bytes();
    Map<String, RawValue> fields = new HashMap<>();
    int at = document.offset() + LENGTH_PREFIX_BYTES;
    while (bytes[at] != 0) {
      int nameEnd = BsonBytes.cstringEnd(bytes, at + 1, bytes.length);
      int next = BsonBytes.skipValue(bytes[at], bytes, nameEnd + 1);
      fields.put(
          new String(bytes, at + 1, nameEnd - at - 1, StandardCharsets.UTF_8),
          new RawValue(bytes[at], bytes, nameEnd + 1, next - nameEnd - 1));
      at = next;
    }
    return fields;
  }
}
