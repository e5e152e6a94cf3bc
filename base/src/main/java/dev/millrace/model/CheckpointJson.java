package dev.millrace.model;

import java.util.Map;
import org.bson.BsonDocument;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/**
 * Converts a checkpoint to and from JSON. The snapshot progress of its collections is converted
 * separately and cached until it changes.
 */
final class CheckpointJson {
  static final JsonWriterSettings LOSSLESS =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  /** Precedes the collections. It cannot occur inside a JSON string, whose quotes are escaped. */
  private static final String COLLECTIONS = ", \"collections\": {";

  private static final String NONE = "{}";

  private CheckpointJson() {}

  static String write(Checkpoint checkpoint) {
    CopyState copy = checkpoint.copy();
    String rest = checkpoint.with(copy.with(Map.of())).toDocument().toJson(LOSSLESS);
    int start = startOfCollections(rest);
    return start < 0
        ? rest
        : rest.substring(0, start)
            + SnapshotProgressMap.of(copy.collections()).toJson()
            + rest.substring(start + NONE.length());
  }

  static Checkpoint read(String json) {
    int start = startOfCollections(json);
    SnapshotProgressMap collections = start < 0 ? null : SnapshotProgressMap.recentAt(json, start);
    if (collections == null) {
      return Checkpoint.of(parse(json));
    }
    int end = start + collections.toJson().length();
    Checkpoint rest = Checkpoint.of(parse(json.substring(0, start) + NONE + json.substring(end)));
    return rest.copy().active() ? rest.with(rest.copy().with(collections)) : rest;
  }

  private static BsonDocument parse(String json) {
    try {
      return BsonDocument.parse(json);
    } catch (RuntimeException e) {
      throw Checkpoint.unreadable("it is not JSON", e);
    }
  }

  /** Returns the index of the opening brace of the collections; -1 if there is none. */
  private static int startOfCollections(String json) {
    int name = json.indexOf(COLLECTIONS);
    return name < 0 ? -1 : name + COLLECTIONS.length() - 1;
  }
}
