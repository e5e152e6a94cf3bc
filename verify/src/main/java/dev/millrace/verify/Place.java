package dev.millrace.verify;

import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Where the comparison of a collection continues. It reads all documents, then all rows' keys. */
public sealed interface Place {
  /**
   * @param after the last compared {@code _id}; null at the beginning
   */
  record Documents(@Nullable BsonValue after) implements Place {}

  /**
   * @param after the last key whose document was looked for; null at the beginning
   */
  record Rows(@Nullable String after) implements Place {}
}
