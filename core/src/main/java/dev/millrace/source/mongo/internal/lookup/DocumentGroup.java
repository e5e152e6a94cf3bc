package dev.millrace.source.mongo.internal.lookup;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import dev.millrace.source.mongo.internal.protocol.ReplyOffsets;
import dev.millrace.source.mongo.internal.protocol.ReplyRows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Documents of one collection that are looked up together by their {@code _id}s. */
final class DocumentGroup {
  /** By canonical key. */
  private final Map<String, BsonValue> ids = new HashMap<>();

  /** The documents by canonical key; null until they were read. */
  private @Nullable Map<String, RawValue> found;

  /** Further documents with an {@code _id} that was found: different shards can have the same. */
  private final Map<String, List<RawValue>> others = new HashMap<>();

  /** Whether an {@code _id} that was not found has no document. */
  private boolean isComplete;

  void add(RawValue id) {
    ids.computeIfAbsent(CanonicalKey.of(id), any -> id.toValue());
  }

  boolean includes(String id) {
    return ids.containsKey(id);
  }

  int size() {
    return ids.size();
  }

  List<BsonValue> ids() {
    return List.copyOf(ids.values());
  }

  boolean isRead() {
    return found != null;
  }

  /** Stores the documents of a reply, and returns their number. */
  int read(RawReply reply) {
    found = HashMap.newHashMap(ids.size());
    isComplete = reply.cursorId == 0;
    int count = 0;
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); count++) {
      Row row = ReplyRows.row(reply.bytes, at.next());
      String id = CanonicalKey.of(row.id());
      if (found.putIfAbsent(id, row.document()) != null) {
        others.computeIfAbsent(id, any -> new ArrayList<>()).add(row.document());
      }
      // With a collation, "a" is found by "A", too.
      isComplete &= ids.containsKey(id);
    }
    return count;
  }

  /** Whether the reply shows for certain if this document exists. */
  boolean isCertain(String id) {
    return found != null && (isComplete || found.containsKey(id));
  }

  /** Whether several shards have a document with this {@code _id}. */
  boolean isShared(String id) {
    return others.containsKey(id);
  }

  /**
   * The document with this {@code _id}, whatever its shard key is by now; null if there is none.
   *
   * @param key of several documents, the one with this key is preferred
   */
  @Nullable RawValue document(String id, RawValue key) {
    for (RawValue other : others.getOrDefault(id, List.of())) {
      if (hasShardKey(other, key)) {
        return other;
      }
    }
    return found == null ? null : found.get(id);
  }

  /** Whether a document has the values of an event's {@code documentKey}. */
  static boolean hasShardKey(RawValue document, RawValue key) {
    byte[] bytes = key.bytes();
    for (int at = key.offset() + 4; bytes[at] != 0; ) {
      int value = BsonBytes.cstringEnd(bytes, at + 1, bytes.length) + 1;
      int end = BsonBytes.skipValue(bytes[at], bytes, value);
      String path = new String(bytes, at + 1, value - at - 2, StandardCharsets.UTF_8);
      if (!path.equals("_id")
          && !isAt(document, path, new RawValue(bytes[at], bytes, value, end - value))) {
        return false;
      }
      at = end;
    }
    return true;
  }

  private static boolean isAt(RawValue document, String path, RawValue expected) {
    RawValue value = document;
    for (String name : path.split("\\.")) {
      byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
      int field =
          value.type() == BsonBytes.DOCUMENT
              ? BsonBytes.findField(value.bytes(), value.offset(), utf8)
              : -1;
      if (field < 0) {
        return false;
      }
      int from = field + utf8.length + 2;
      byte type = value.bytes()[field];
      int end = BsonBytes.skipValue(type, value.bytes(), from);
      value = new RawValue(type, value.bytes(), from, end - from);
    }
    return CanonicalKey.of(value).equals(CanonicalKey.of(expected));
  }
}
