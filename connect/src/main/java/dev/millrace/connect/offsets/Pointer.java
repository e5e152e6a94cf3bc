package dev.millrace.connect.offsets;

import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.Scope;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Which run has the position of some collections. A task writes it once, when its run begins.
 *
 * @param run its id; empty if a user asks for a new snapshot
 * @param since the cluster time at which the run began, as the server's 64 bits: of two pointers
 *     for a collection, the later one holds
 */
public record Pointer(String run, long since) {
  /** The name of all collections that have no task of their own. */
  public static final String OTHERS = "*";

  static final String COLLECTION = "collection";
  static final String MOVED = "moved";
  static final String RUN = "run";
  static final String SNAPSHOT = "snapshot";
  static final String SINCE = "since";
  private static final String SCOPE = "scope";

  /** What a user stores for a collection to have it copied again; newer than every run. */
  static final Pointer SNAPSHOT_AGAIN = new Pointer("", Long.MAX_VALUE);

  /** Of a run that followed whatever no other task had. */
  public record OfOthers(Pointer pointer, Scope scope) {
    /** The collections that had a task of their own. */
    public Set<Namespace> separate() {
      String database = scope.database();
      return scope.removed().stream()
          .map(name -> database == null ? Namespace.parse(name) : new Namespace(database, name))
          .collect(Collectors.toSet());
    }

    public Map<String, String> offset() {
      BsonDocument document = new BsonDocument("patterns", texts(scope.patterns()));
      document.append("without", texts(new TreeSet<>(scope.removed())));
      if (scope.database() != null) {
        document.append("database", new BsonString(scope.database()));
      }
      Map<String, String> offset = new HashMap<>(pointer.offset());
      offset.put(SCOPE, PackedJson.ifLarge(document.toJson()));
      return offset;
    }
  }

  /** Under which it is stored. */
  public static Map<String, String> partition(String collection) {
    return Map.of(COLLECTION, collection);
  }

  public static Map<String, String> partition(Namespace namespace) {
    return partition(namespace.toString());
  }

  /**
   * Under which the task that follows others stores where a collection was when it got a task of
   * its own. That task may end before it has stored anything.
   */
  public static Map<String, String> partitionOfLeft(Namespace namespace) {
    return Map.of(MOVED, namespace.toString());
  }

  /** The one that holds; null if there is none. */
  public static @Nullable Pointer later(@Nullable Pointer one, @Nullable Pointer other) {
    return one == null || (other != null && other.since > one.since) ? other : one;
  }

  public Map<String, String> offset() {
    return Map.of(RUN, run, SINCE, Long.toUnsignedString(since));
  }

  /** Null if nothing is stored. */
  public static @Nullable Pointer of(@Nullable Map<String, ?> offset) {
    if (offset == null) {
      return null;
    }
    if (offset.containsKey(SNAPSHOT)) {
      return SNAPSHOT_AGAIN;
    }
    return new Pointer(
        Objects.toString(offset.get(RUN)),
        Long.parseUnsignedLong(Objects.toString(offset.get(SINCE))));
  }

  /** Null if nothing is stored. */
  public static @Nullable OfOthers ofOthers(@Nullable Map<String, ?> offset) {
    Pointer pointer = of(offset);
    if (offset == null || pointer == null || pointer.equals(SNAPSHOT_AGAIN)) {
      return null;
    }
    BsonDocument scope = BsonDocument.parse(PackedJson.unpack(Objects.toString(offset.get(SCOPE))));
    return new OfOthers(
        pointer,
        new Scope(
            scope.containsKey("database") ? scope.getString("database").getValue() : null,
            scope.getArray("patterns").stream().map(Pointer::text).toList(),
            Set.of(),
            scope.getArray("without").stream().map(Pointer::text).collect(Collectors.toSet())));
  }

  private static BsonArray texts(Iterable<String> texts) {
    BsonArray array = new BsonArray();
    texts.forEach(text -> array.add(new BsonString(text)));
    return array;
  }

  private static String text(BsonValue value) {
    return value.asString().getValue();
  }
}
