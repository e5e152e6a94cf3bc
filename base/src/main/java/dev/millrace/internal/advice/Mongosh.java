package dev.millrace.internal.advice;

import dev.millrace.model.Namespace;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** Commands that messages advise for mongosh. A name in them stays text, whatever it contains. */
public final class Mongosh {
  private Mongosh() {}

  /** Makes a collection store pre-images and post-images. */
  public static String enablingImages(Namespace collection) {
    return "db.getSiblingDB(%s).runCommand({collMod: %s, changeStreamPreAndPostImages: {enabled: true}})"
        .formatted(quoted(collection.database()), quoted(collection.collection()));
  }

  public static String quoted(String name) {
    String json = new BsonDocument("", new BsonString(name)).toJson();
    return Unprintable.escaped(json.substring("{\"\": ".length(), json.length() - 1));
  }
}
