package dev.millrace.source.mongo.lookup;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.ReplyRows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Documents of one collection that are looked up together by their {@code _id}s. */
final class DocumentGroup {
  /**
   * The requested ids, by canonical key: a text that is equal for equal {@code _id}s. The methods
   * of this class take ids in that form.
   */
  private final Map<String, BsonValue> ids = new HashMap<>();

  /** The documents by canonical key. */
  private final Map<String, RawValue> found = new HashMap<>();

  /**
   * If several shards have a document with the same {@code _id}, all but the one in {@code found}.
   */
  private final Map<String, List<RawValue>> others = new HashMap<>();

  private final Set<String> absent = new HashSet<>();

  /** The sizes of documents that exceeded the limit of their query, and were not read since. */
  private final Map<String, Integer> sizes = new HashMap<>();

  private long bytes;

  /** Returns whether the {@code _id} is new. */
  boolean add(String id, RawValue value) {
    return !ids.containsKey(id) && ids.put(id, ExactBson.value(value)) == null;
  }

  int size() {
    return ids.size();
  }

  List<String> ids() {
    return List.copyOf(ids.keySet());
  }

  List<BsonValue> values(List<String> some) {
    return some.stream().map(ids::get).toList();
  }

  /**
   * Stores the documents of a reply.
   *
   * @param limited whether the query had a {@linkplain IdQuery#maxBytes size limit}, so that the
   *     reply has only the size of each larger document
   * @return the unanswered ids, if the reply is complete and has an id that was not requested;
   *     otherwise none. A collation may have matched them in another spelling, so the caller asks
   *     for them again in smaller groups.
   */
  List<String> read(List<String> asked, RawReply reply, boolean limited) {
    bytes += reply.bytes.length;
    Set<String> open = new HashSet<>(asked);
    Set<String> answered = HashSet.newHashSet(asked.size());
    asked.forEach(sizes::remove);
    boolean hasUnasked = false;
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      Row row = ReplyRows.row(reply.bytes, at.next());
      // With a collation, a query for "A" also finds "a". If only one id was requested, the row
      // therefore answers that id, whatever its spelling.
      String id = asked.size() == 1 ? asked.getFirst() : CanonicalKey.of(row.id());
      if (open.contains(id)) {
        answered.add(id);
        store(id, limited ? IdQuery.documentOrSize(row.document()) : row.document());
      } else {
        hasUnasked = true;
      }
    }
    // Several shards can have the same _id. If one of those documents was too large to be read,
    // discard the others too, so that the incomplete result is not used.
    found.keySet().removeAll(sizes.keySet());
    others.keySet().removeAll(sizes.keySet());
    open.removeAll(answered);
    if (reply.cursorId != 0) {
      return List.of();
    }
    if (hasUnasked) {
      return List.copyOf(open);
    }
    absent.addAll(open);
    return List.of();
  }

  private void store(String id, RawValue documentOrSize) {
    if (documentOrSize.type() != BsonBytes.DOCUMENT) {
      sizes.merge(
          id, BsonBytes.readInt32(documentOrSize.bytes(), documentOrSize.offset()), Integer::sum);
    } else if (found.putIfAbsent(id, documentOrSize) != null) {
      others.computeIfAbsent(id, any -> new ArrayList<>()).add(documentOrSize);
    }
  }

  /** Whether the replies show for certain if this document exists. */
  boolean isCertain(String id) {
    return found.containsKey(id) || absent.contains(id);
  }

  boolean isAbsent(String id) {
    return absent.contains(id);
  }

  /** The size of a document that was too large to be read. */
  OptionalInt sizeOf(String id) {
    Integer size = sizes.get(id);
    return size == null ? OptionalInt.empty() : OptionalInt.of(size);
  }

  /** The size of all replies. */
  long bytes() {
    return bytes;
  }

  /** The average size of the documents, read or not; 0 without any. */
  long averageBytes() {
    long unread = sizes.values().stream().mapToLong(Integer::longValue).sum();
    int count = found.size() + sizes.size();
    return count == 0 ? 0 : (bytes + unread) / count;
  }

  /** One of the documents; null if none was read. */
  @Nullable RawValue any() {
    return found.values().stream().findAny().orElse(null);
  }

  /** Whether several shards have a document with this {@code _id}. */
  boolean isShared(String id) {
    return others.containsKey(id);
  }

  /**
   * The document with this {@code _id}, whatever its shard key is by now; null if there is none.
   *
   * @param key the event's {@code documentKey}. If several shards have the {@code _id}, the
   *     document with this shard key is preferred.
   */
  @Nullable RawValue document(String id, RawValue key) {
    for (RawValue other : others.getOrDefault(id, List.of())) {
      if (hasShardKey(other, key)) {
        return other;
      }
    }
    return found.get(id);
  }

  /**
   * Whether the document has the shard key in {@code key}, an event's {@code documentKey}. The
   * {@code _id} is not compared.
   */
  static boolean hasShardKey(RawValue document, RawValue key) {
    byte[] bytes = key.bytes();
    for (int at = key.offset() + 4; bytes[at] != 0; ) {
      int value = BsonBytes.cstringEnd(bytes, at + 1, bytes.length) + 1;
      int end = BsonBytes.skipValue(bytes[at], bytes, value);
      String path = new String(bytes, at + 1, value - at - 2, StandardCharsets.UTF_8);
      if (!path.equals("_id")
          && !hasValueAt(document, path, new RawValue(bytes[at], bytes, value, end - value))) {
        return false;
      }
      at = end;
    }
    return true;
  }

  private static boolean hasValueAt(RawValue document, String path, RawValue expected) {
    RawValue value = BsonBytes.valueAt(document, path);
    return value != null && CanonicalKey.of(value).equals(CanonicalKey.of(expected));
  }
}
