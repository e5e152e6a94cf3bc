package dev.millrace.table.internal;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.PlainJson;
import java.util.Arrays;

/**
 * The value of an object whose fields have cells of their own. Few tables have a column for the
 * whole object too, so it becomes JSON only on demand.
 */
public final class FlattenedObject {
  private final byte[] bson;

  /** Copies the object, so that a batch does not keep the server's whole reply in memory. */
  public FlattenedObject(byte[] bson, int from, int end) {
    this.bson = Arrays.copyOfRange(bson, from, end);
  }

  /** Not a copy, so the caller must not change it. */
  public byte[] bson() {
    return bson;
  }

  /** The memory use, in bytes. */
  public int bytes() {
    return bson.length;
  }

  /** Plain JSON in UTF-8. */
  public byte[] json() {
    JsonBuffer json = new JsonBuffer(2 * bson.length);
    PlainJson.value(BsonBytes.DOCUMENT, bson, 0, json);
    return json.toByteArray();
  }
}
