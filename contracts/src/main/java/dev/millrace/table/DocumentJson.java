package dev.millrace.table;

import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.PlainJson;

/** The JSON format in which a table stores documents. */
@FunctionalInterface
public interface DocumentJson {
  /** Plain JSON, without the type wrappers of Extended JSON. */
  DocumentJson PLAIN = PlainJson::document;

  /**
   * Appends the document at {@code offset}.
   *
   * @throws dev.millrace.json.MalformedBsonException for bytes that are not BSON
   */
  void write(byte[] bson, int offset, JsonBuffer out);

  /**
   * Whether the target converts only some fields to plain JSON, from {@link RowFields#document}.
   */
  default boolean isDeferred() {
    return false;
  }

  /**
   * Whether rows also carry their BSON in {@link RowFields#document}, which has the types that JSON
   * loses.
   */
  default boolean keepsBson() {
    return false;
  }

  static DocumentJson extended(JsonMode mode) {
    return (bson, offset, out) -> BsonJson.document(bson, offset, mode, out);
  }
}
