package dev.millrace.connect.offsets;

import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.options.IdRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * The collections that are divided among tasks, with the {@code _id} boundaries of their ranges.
 * When a task begins to replicate a range, it stores the boundaries of all divided collections as
 * one Kafka Connect offset. Stored boundaries never change, because each range has its own resume
 * position, which is valid only for the documents in that range.
 */
public record DividedCollections(Map<Namespace, List<BsonValue>> boundaries) {
  public static final DividedCollections NONE = new DividedCollections(Map.of());

  /** The field name in both the source partition and the offset that store the boundaries. */
  static final String DIVIDED = "divided";

  private static final Map<String, String> PARTITION = Map.of(DIVIDED, Pointer.CATCH_ALL);
  private static final String BOUNDARIES = "cuts";

  public DividedCollections {
    boundaries = Map.copyOf(boundaries);
  }

  public Set<Namespace> names() {
    return boundaries.keySet();
  }

  /** Returns all ranges in a reproducible order. */
  public List<CollectionRange> ranges() {
    List<CollectionRange> ranges = new ArrayList<>();
    new TreeMap<>(boundaries)
        .forEach((name, keys) -> {
          int number = 0;
          for (IdRange each : IdRange.between(keys)) {
            ranges.add(new CollectionRange(name, number++, each));
          }
        });
    return ranges;
  }

  /** Returns the union. If both divide the same collection, this object's boundaries win. */
  public DividedCollections and(DividedCollections other) {
    Map<Namespace, List<BsonValue>> all = new TreeMap<>(other.boundaries);
    all.putAll(boundaries);
    return new DividedCollections(all);
  }

  /** Reads the boundaries from the stored offsets. */
  public static DividedCollections read(OffsetStorageReader offsets) {
    Map<String, Object> offset = offsets.offset(PARTITION);
    return offset == null ? NONE : ofJson(Objects.toString(offset.get(DIVIDED)));
  }

  /**
   * Returns the collections that tasks must treat as divided. The result has every collection that
   * the stored offsets list as divided, with its stored boundaries. It also has each other
   * collection of this object that no task has begun to replicate undivided. All current tasks get
   * the same result, whenever they start.
   */
  public DividedCollections effective(OffsetStorageReader offsets) {
    DividedCollections stored = read(offsets);
    Map<Namespace, List<BsonValue>> added = new TreeMap<>(boundaries);
    added.keySet().removeAll(stored.names());
    added.keySet().removeAll(readUndivided(added.keySet(), offsets));
    return stored.and(new DividedCollections(added));
  }

  /**
   * Returns those of {@code names} that, according to the offsets, a task has already begun to
   * follow undivided. They cannot be divided, because their ranges would have no resume positions.
   */
  public static Set<Namespace> readUndivided(Set<Namespace> names, OffsetStorageReader offsets) {
    Set<Namespace> found = new HashSet<>();
    if (names.isEmpty()) {
      return found;
    }
    // A pointer is an offset that a task stores when it begins to follow a collection. The
    // catch-all task follows all collections that are not assigned by name, and has one pointer
    // for them all. If such a collection moves to another task, that pointer is kept in
    // movedPartition(name).
    Pointer.CatchAll catchAll =
        Pointer.parseCatchAll(offsets.offset(Pointer.partition(Pointer.CATCH_ALL)));
    for (Namespace name : names) {
      if ((catchAll != null && catchAll.scope().includes(name))
          || offsets.offset(Pointer.partition(name)) != null
          || offsets.offset(Pointer.movedPartition(name)) != null) {
        found.add(name);
      }
    }
    return found;
  }

  /** Returns the source partition and the offset that store all boundaries. */
  Entry entry() {
    return new Entry(PARTITION, Map.of(DIVIDED, toJson()));
  }

  /**
   * Returns JSON that holds each collection's boundaries as binary BSON, because no text format
   * preserves every type.
   */
  public String toJson() {
    BsonDocument document = new BsonDocument();
    new TreeMap<>(boundaries)
        .forEach((name, keys) -> {
          BsonDocument wrapper = new BsonDocument(BOUNDARIES, new BsonArray(keys));
          document.append(name.toString(), new BsonBinary(RawValue.of(wrapper).copy()));
        });
    return document.toJson();
  }

  public static DividedCollections ofJson(String json) {
    Map<Namespace, List<BsonValue>> boundaries = new TreeMap<>();
    BsonDocument.parse(json)
        .forEach((name, value) -> {
          byte[] bytes = value.asBinary().getData();
          BsonDocument wrapper = ExactBson.document(RawValue.document(bytes, 0, bytes.length));
          boundaries.put(Namespace.parse(name), List.copyOf(wrapper.getArray(BOUNDARIES)));
        });
    return new DividedCollections(boundaries);
  }
}
