package dev.millrace.source.mongo.protocol;

import org.bson.BsonDocument;
import org.bson.BsonString;

/** Reads the entries of {@code listIndexes}. */
public final class Indexes {
  private Indexes() {}

  /**
   * Whether an index compares texts other than by their bytes. Most servers omit the simple
   * collation, but MongoDB 9.0 can list it (SERVER-89953).
   */
  public static boolean hasCollation(BsonDocument index) {
    return index.get("collation") instanceof BsonDocument collation
        && !new BsonString("simple").equals(collation.get("locale"));
  }
}
