package dev.millrace.connect.offsets;

import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.IdRange;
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
 * The collections whose documents are divided among tasks, with the {@code _id}s at which they are
 * cut. Each task stores all of them with the first record of a range: from then on they stay as
 * they are, as each range has a position of its own.
 */
public record DividedCollections(Map<Namespace, List<BsonValue>> cuts) {
  public static final DividedCollections NONE = new DividedCollections(Map.of());

  static final String DIVIDED = "divided";
  private static final Map<String, String> PARTITION = Map.of(DIVIDED, Pointer.OTHERS);
  private static final String CUTS = "cuts";

  public DividedCollections {
    cuts = Map.copyOf(cuts);
  }

  public Set<Namespace> names() {
    return cuts.keySet();
  }

  /** All ranges, in an order that depends on nothing else. */
  public List<CollectionRange> ranges() {
    List<CollectionRange> ranges = new ArrayList<>();
    new TreeMap<>(cuts)
        .forEach((name, keys) -> {
          int number = 0;
          for (IdRange each : IdRange.between(keys)) {
            ranges.add(new CollectionRange(name, number++, each));
          }
        });
    return ranges;
  }

  /** These, and for other collections those. */
  public DividedCollections and(DividedCollections others) {
    Map<Namespace, List<BsonValue>> all = new TreeMap<>(others.cuts);
    all.putAll(cuts);
    return new DividedCollections(all);
  }

  /** Those that are stored. */
  public static DividedCollections read(OffsetStorageReader offsets) {
    Map<String, Object> offset = offsets.offset(PARTITION);
    return offset == null ? NONE : ofJson(Objects.toString(offset.get(DIVIDED)));
  }

  /**
   * Those that hold for tasks that are to divide these. What the tasks themselves store changes
   * nothing in it, so that all get the same, whenever they ask.
   */
  public DividedCollections holding(OffsetStorageReader offsets) {
    DividedCollections stored = read(offsets);
    Map<Namespace, List<BsonValue>> added = new TreeMap<>(cuts);
    added.keySet().removeAll(stored.names());
    added.keySet().removeAll(withTask(added.keySet(), offsets));
    return stored.and(new DividedCollections(added));
  }

  /** Those of which a task had all documents: its position is of no range. */
  public static Set<Namespace> withTask(Set<Namespace> names, OffsetStorageReader offsets) {
    Set<Namespace> found = new HashSet<>();
    if (names.isEmpty()) {
      return found;
    }
    Pointer.OfOthers others = Pointer.ofOthers(offsets.offset(Pointer.partition(Pointer.OTHERS)));
    for (Namespace name : names) {
      if ((others != null && others.scope().includes(name))
          || offsets.offset(Pointer.partition(name)) != null
          || offsets.offset(Pointer.partitionOfLeft(name)) != null) {
        found.add(name);
      }
    }
    return found;
  }

  Entry entry() {
    return new Entry(PARTITION, Map.of(DIVIDED, toJson()));
  }

  /** With the keys as BSON bytes: no text form brings every type back as it was. */
  public String toJson() {
    BsonDocument document = new BsonDocument();
    new TreeMap<>(cuts)
        .forEach((name, keys) -> {
          BsonDocument held = new BsonDocument(CUTS, new BsonArray(keys));
          document.append(name.toString(), new BsonBinary(RawValue.of(held).copy()));
        });
    return document.toJson();
  }

  public static DividedCollections ofJson(String json) {
    Map<Namespace, List<BsonValue>> cuts = new TreeMap<>();
    BsonDocument.parse(json)
        .forEach((name, value) -> {
          byte[] bytes = value.asBinary().getData();
          BsonDocument held = ExactBson.document(RawValue.document(bytes, 0, bytes.length));
          cuts.put(Namespace.parse(name), List.copyOf(held.getArray(CUTS)));
        });
    return new DividedCollections(cuts);
  }
}
