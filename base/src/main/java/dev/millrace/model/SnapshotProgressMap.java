package dev.millrace.model;

import java.lang.ref.WeakReference;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * An unmodifiable map of the snapshot progress of each collection in a {@link CopyState}, which
 * also converts it to and from BSON. A checkpoint can have thousands of entries, and they seldom
 * change. So checkpoints share this map, and it caches their JSON and whether any snapshot is
 * pending. Thread-safe.
 */
final class SnapshotProgressMap extends AbstractMap<Namespace, CollectionCopy> {
  /**
   * The instance that was last written as JSON. A store usually reads the same text back, which
   * then needs no parsing.
   */
  private static volatile WeakReference<SnapshotProgressMap> recent = new WeakReference<>(null);

  private final Map<Namespace, CollectionCopy> copies;
  private final boolean anyPending;
  private volatile @Nullable String json;

  private SnapshotProgressMap(Map<Namespace, CollectionCopy> copies) {
    this.copies = Collections.unmodifiableMap(new TreeMap<>(copies));
    this.anyPending = copies.values().stream().anyMatch(CollectionCopy::isPending);
  }

  static SnapshotProgressMap of(Map<Namespace, CollectionCopy> copies) {
    return copies instanceof SnapshotProgressMap same ? same : new SnapshotProgressMap(copies);
  }

  @Override
  public Set<Map.Entry<Namespace, CollectionCopy>> entrySet() {
    return copies.entrySet();
  }

  @Override
  public @Nullable CollectionCopy get(Object name) {
    return copies.get(name);
  }

  @Override
  public boolean containsKey(Object name) {
    return copies.containsKey(name);
  }

  boolean isAnyPending() {
    return anyPending;
  }

  BsonDocument toDocument() {
    BsonDocument names = new BsonDocument();
    copies.forEach((name, copy) -> names.append(name.toString(), document(copy)));
    return names;
  }

  static SnapshotProgressMap ofDocument(BsonDocument names) {
    Map<Namespace, CollectionCopy> copies = new TreeMap<>();
    names.forEach((name, copy) -> copies.put(Namespace.parse(name), copy(copy.asDocument())));
    return new SnapshotProgressMap(copies);
  }

  String toJson() {
    String text = json;
    if (text == null) {
      text = toDocument().toJson(CheckpointJson.LOSSLESS);
      json = text;
      recent = new WeakReference<>(this);
    }
    return text;
  }

  /**
   * Returns the instance that was last converted to JSON, if {@code text} contains that JSON at
   * index {@code start}; otherwise null.
   */
  static @Nullable SnapshotProgressMap recentAt(String text, int start) {
    SnapshotProgressMap known = recent.get();
    return known != null && text.startsWith(known.toJson(), start) ? known : null;
  }

  /** Uses short field names and omits defaults, because every batch stores the checkpoint. */
  private static BsonDocument document(CollectionCopy copy) {
    BsonDocument document =
        new BsonDocument("s", new BsonString(word(copy.status())))
            .append("g", new BsonString(copy.generation().id()))
            .append("t", new BsonTimestamp(copy.generation().since()));
    if (copy.uuid() != null) {
      document.append("u", new BsonBinary(copy.uuid()));
    }
    if (copy.replaces()) {
      document.append("replaces", BsonBoolean.TRUE);
    }
    if (!copy.reason().isEmpty()) {
      document.append("reason", new BsonString(copy.reason().encoded()));
    }
    if (copy.copied() != 0) {
      document.append("n", new BsonInt64(copy.copied()));
    }
    if (copy.estimated() != 0) {
      document.append("of", new BsonInt64(copy.estimated()));
    }
    copy.recovery().writeTo(document);
    if (!copy.ranges().isEmpty()) {
      BsonArray ranges = new BsonArray();
      copy.ranges().forEach(range -> ranges.add(document(range)));
      document.append("r", ranges);
    }
    return document;
  }

  /** Returns the stored name of a status, which must not change if the constant is renamed. */
  private static String word(CollectionCopy.Status status) {
    return switch (status) {
      case PENDING -> "PENDING";
      // The reason tells these apart.
      case UNREADABLE, FILTER_HELD, PRIVATE_HELD, REPLACED -> "UNREADABLE";
      case DONE -> "DONE";
      case NOT_COPYABLE -> "NOT_COPYABLE";
      case LEFT -> "LEFT";
    };
  }

  private static CollectionCopy.Status status(String word, Reason reason) {
    for (CollectionCopy.Status status : CollectionCopy.Status.values()) {
      if (word(status).equals(word)) {
        return status.isBlocked() ? CollectionCopy.Status.blockedBy(reason) : status;
      }
    }
    throw new IllegalArgumentException("no status of a collection: " + word);
  }

  private static BsonDocument document(KeyRange range) {
    BsonDocument document = new BsonDocument();
    key("a", range.from(), document);
    key("z", range.to(), document);
    key("d", range.done(), document);
    if (range.complete()) {
      document.append("c", BsonBoolean.TRUE);
    }
    return document;
  }

  /** Stores a key as BSON bytes, because no text format preserves every type. */
  private static void key(String name, @Nullable BsonValue key, BsonDocument document) {
    if (key != null) {
      byte[] bytes = RawValue.of(new BsonDocument("k", key)).copy();
      document.append(name, new BsonBinary(bytes));
    }
  }

  private static CollectionCopy copy(BsonDocument document) {
    List<KeyRange> ranges = new ArrayList<>();
    for (BsonValue range : document.getArray("r", new BsonArray())) {
      BsonDocument it = range.asDocument();
      ranges.add(new KeyRange(key(it, "a"), key(it, "z"), key(it, "d"), it.containsKey("c")));
    }
    UUID uuid = document.containsKey("u") ? document.getBinary("u").asUuid() : null;
    Reason reason = Reason.decode(document.getString("reason", new BsonString("")).getValue());
    return new CollectionCopy(
        uuid,
        new Generation(document.getString("g").getValue(), document.getTimestamp("t").getValue()),
        status(document.getString("s").getValue(), reason),
        document.containsKey("replaces"),
        reason,
        ranges,
        document.getNumber("n", new BsonInt64(0)).longValue(),
        document.getNumber("of", new BsonInt64(0)).longValue(),
        Recovery.in(document));
  }

  private static @Nullable BsonValue key(BsonDocument range, String name) {
    BsonValue encoded = range.get(name);
    if (encoded == null) {
      return null;
    }
    byte[] bytes = encoded.asBinary().getData();
    return ExactBson.document(RawValue.document(bytes, 0, bytes.length)).get("k");
  }
}
