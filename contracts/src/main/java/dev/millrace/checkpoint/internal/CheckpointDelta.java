package dev.millrace.checkpoint.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/**
 * The difference between a checkpoint and an earlier one that is already stored. A checkpoint
 * consists of a small <em>head</em>, with values such as the resume position, and of
 * <em>parts</em>. The scope is one part, and the snapshot progress of each collection ({@code
 * CollectionCopy}) is another. With many collections the parts are large in total, but they seldom
 * change. So a delta has the whole head, but only the changed parts.
 *
 * @param head the checkpoint without any part
 * @param parts the changed parts in their stored form, by {@link #SCOPE} or the collection's full
 *     name. A collection that was removed has BSON null.
 */
public record CheckpointDelta(Checkpoint head, BsonDocument parts) {
  /** The key of the scope among the parts. No collection has this key: full names contain a dot. */
  public static final String SCOPE = "scope";

  /**
   * The format version of a delta. It exceeds {@link Checkpoint#FORMAT}, so that no release
   * mistakes a delta for a whole checkpoint.
   */
  private static final int FORMAT = 3;

  private static final String PARTS = "parts";

  /** Up to this many collections, a whole checkpoint has only a few kilobytes. */
  static final int FEW_COLLECTIONS = 8;

  /** Up to this length, the scope adds too little to a checkpoint to justify deltas. */
  private static final int SHORT_SCOPE_CHARACTERS = 1_000;

  private static final JsonWriterSettings LOSSLESS =
      JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

  /** Whether this checkpoint is so large that it is worth storing deltas instead. */
  public static boolean isLarge(Checkpoint checkpoint) {
    return checkpoint.copy().collections().size() > FEW_COLLECTIONS
        || checkpoint.scope().length() > SHORT_SCOPE_CHARACTERS;
  }

  public static Checkpoint headOf(Checkpoint checkpoint) {
    return withParts(checkpoint, "", Map.of());
  }

  /** Returns the delta that has every part. */
  public static CheckpointDelta all(Checkpoint checkpoint) {
    return new CheckpointDelta(
        headOf(checkpoint),
        collectionsIn(checkpoint.toDocument()).append(SCOPE, new BsonString(checkpoint.scope())));
  }

  public static CheckpointDelta between(Checkpoint base, Checkpoint next) {
    Map<Namespace, CollectionCopy> before = base.copy().collections();
    Map<Namespace, CollectionCopy> after = next.copy().collections();
    BsonDocument parts = new BsonDocument();
    // This comparison is usually cheap, because checkpoints share the map until it changes.
    if (!before.equals(after)) {
      Map<Namespace, CollectionCopy> changed = new HashMap<>(after);
      before.forEach((name, copy) -> {
        if (!changed.remove(name, copy) && !after.containsKey(name)) {
          parts.put(name.toString(), BsonNull.VALUE);
        }
      });
      parts.putAll(collectionsIn(withParts(next, "", changed).toDocument()));
    }
    if (!base.scope().equals(next.scope())) {
      parts.put(SCOPE, new BsonString(next.scope()));
    }
    return new CheckpointDelta(headOf(next), parts);
  }

  /** Returns the whole checkpoint, given the earlier checkpoint that this delta is relative to. */
  public Checkpoint applyTo(Checkpoint base) {
    BsonDocument whole = withParts(head, base.scope(), base.copy().collections()).toDocument();
    BsonDocument collections = collectionsIn(whole);
    parts.forEach((name, value) -> {
      if (name.equals(SCOPE)) {
        whole.put(SCOPE, value);
      } else if (value.isNull()) {
        collections.remove(name);
      } else {
        collections.put(name, value);
      }
    });
    return Checkpoint.of(whole);
  }

  /**
   * Converts the delta to BSON. The values of the head, such as the resume token, are stored under
   * the same field names as in a whole checkpoint.
   */
  public BsonDocument toDocument() {
    return head.toDocument().append("format", new BsonInt32(FORMAT)).append(PARTS, parts);
  }

  public String toJson() {
    return json(toDocument());
  }

  /** Reads what {@link #toDocument} wrote; empty for anything else, such as a whole checkpoint. */
  public static Optional<CheckpointDelta> in(BsonDocument stored) {
    if (!stored.isDocument(PARTS) || !new BsonInt32(FORMAT).equals(stored.get("format"))) {
      return Optional.empty();
    }
    Checkpoint head =
        Checkpoint.of(stored.clone().append("format", new BsonInt32(Checkpoint.FORMAT)));
    return Optional.of(new CheckpointDelta(head, stored.getDocument(PARTS)));
  }

  /** As {@link #in}, for what {@link #toJson} wrote. */
  public static Optional<CheckpointDelta> inJson(String stored) {
    return stored.contains('"' + PARTS + '"') ? in(parse(stored)) : Optional.empty();
  }

  /** Returns the JSON {@code {name: part}}, for a store that keeps each part in its own record. */
  public String partToJson(String name) {
    return json(new BsonDocument(name, parts.get(name)));
  }

  /**
   * Returns a delta with the same head, and with its parts parsed from texts that {@link
   * #partToJson} wrote.
   */
  public CheckpointDelta withPartsOfJson(List<String> texts) {
    BsonDocument read = new BsonDocument();
    texts.forEach(text -> read.putAll(parse(text)));
    return new CheckpointDelta(head, read);
  }

  /** The length of the parts as JSON; 0 if there are none. */
  public int partsLength() {
    return parts.isEmpty() ? 0 : json(parts).length();
  }

  private static String json(BsonDocument document) {
    return document.toJson(LOSSLESS);
  }

  private static BsonDocument parse(String json) {
    try {
      return BsonDocument.parse(json);
    } catch (RuntimeException e) {
      throw Failure.fatal(
          "MR-STATE-UNREADABLE", "Millrace cannot read the stored checkpoint: it is not JSON", e);
    }
  }

  private static BsonDocument collectionsIn(BsonDocument checkpoint) {
    return checkpoint
        .getDocument("copy", new BsonDocument())
        .getDocument("collections", new BsonDocument());
  }

  private static Checkpoint withParts(
      Checkpoint head, String scope, Map<Namespace, CollectionCopy> collections) {
    return head.withScope(scope).with(head.copy().with(collections));
  }
}
