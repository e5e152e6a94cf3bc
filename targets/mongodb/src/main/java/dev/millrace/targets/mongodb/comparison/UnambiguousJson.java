package dev.millrace.targets.mongodb.comparison;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Canonical Extended JSON in which a field's own leading {@code $} is doubled. Without that, an
 * ObjectId and an object with the field {@code $oid} have the same text.
 *
 * <p>The order of fields matters to MongoDB's queries, but not to a comparison of JSON. So each
 * object gets the field {@code $order}, which lists its names.
 */
final class UnambiguousJson {
  static final byte[] ID = "_id".getBytes(StandardCharsets.US_ASCII);

  private UnambiguousJson() {}

  /** Appends a document. It must come from a server, which limits the depth of the recursion. */
  static void document(byte[] bson, int offset, JsonBuffer out) {
    elements(bson, offset, true, true, out);
  }

  private static void elements(
      byte[] bson, int offset, boolean isRoot, boolean hasNames, JsonBuffer out) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    out.ascii(hasNames ? '{' : '[');
    JsonBuffer order = new JsonBuffer(64);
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
        // MongoDB moves the _id to the front of each document that it stores.
        if (!isRoot || !Arrays.equals(bson, name, value - 1, ID, 0, ID.length)) {
          order.escaped(bson, name, value - 1 - name).ascii("\\u0000");
        }
      }
      if (type == BsonBytes.DOCUMENT || type == BsonBytes.ARRAY) {
        elements(bson, value, false, type == BsonBytes.DOCUMENT, out);
      } else {
        BsonJson.value(type, bson, value, JsonMode.CANONICAL, out);
      }
    }
    if (hasNames) {
      out.ascii(separator).ascii("\"$order\":\"").raw(order.array(), 0, order.size()).ascii('"');
    }
    out.ascii(hasNames ? '}' : ']');
  }
}
