package dev.millrace.targets.mongodb.comparison;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;

/**
 * Canonical Extended JSON in which a field's own leading {@code $} is doubled. Without that, an
 * ObjectId and an object with the field {@code $oid} have the same text.
 */
final class UnambiguousJson {
  private UnambiguousJson() {}

  /** Appends a document. It must come from a server, which limits the depth of the recursion. */
  static void document(byte[] bson, int offset, JsonBuffer out) {
    elements(bson, offset, true, out);
  }

  private static void elements(byte[] bson, int offset, boolean hasNames, JsonBuffer out) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    out.ascii(hasNames ? '{' : '[');
    String separator = "";
    int at = offset + Integer.BYTES;
    while (at < last) {
      byte type = bson[at];
      int name = at + 1;
      int value = BsonBytes.cstringEnd(bson, name, last) + 1;
      at = BsonBytes.skipValue(type, bson, value, last);
      out.ascii(separator);
      separator = ",";
      if (hasNames) {
        out.ascii(bson[name] == '$' ? "\"$" : "\"")
            .escaped(bson, name, value - 1 - name)
            .ascii("\":");
      }
      if (type == BsonBytes.DOCUMENT || type == BsonBytes.ARRAY) {
        elements(bson, value, type == BsonBytes.DOCUMENT, out);
      } else {
        BsonJson.value(type, bson, value, JsonMode.CANONICAL, out);
      }
    }
    out.ascii(hasNames ? '}' : ']');
  }
}
