package dev.millrace.connect.offsets;

import dev.millrace.model.Namespace;
import dev.millrace.source.internal.NameExpressions;
import dev.millrace.source.mongo.options.Scope;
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
 * A Kafka Connect offset that records where the resume position of a collection is stored. The
 * collections of a {@link Run} share one resume position under the run's id. When a run begins, its
 * task writes a pointer with that id for its collections. A task that later takes over a collection
 * follows the pointer to find the position.
 *
 * @param run the run's id; empty if there is none, as in a request for a new snapshot
 * @param since the 64-bit cluster time at which the run began. If a collection has two pointers,
 *     the later one applies
 */
public record Pointer(String run, long since) {
  /** The name that represents all collections that are not assigned to a task by name. */
  public static final String CATCH_ALL = "*";

  static final String COLLECTION = "collection";
  static final String MOVED = "moved";
  static final String COPY = "copy_of";
  static final String RUN = "run";
  static final String SNAPSHOT = "snapshot";
  static final String SINCE = "since";
  private static final String SCOPE = "scope";
  private static final String EXPRESSIONS = "expressions";

  /**
   * The user's request for a new snapshot of a collection. It has the highest {@code since}, so it
   * takes precedence over every other pointer.
   */
  static final Pointer SNAPSHOT_AGAIN = new Pointer("", Long.MAX_VALUE);

  /**
   * The pointer of the catch-all task.
   *
   * @param scope the collections to which the pointer applies, as name patterns and excluded names
   */
  public record CatchAll(Pointer pointer, Scope scope) {
    /** Returns the collections that this scope excludes, such as those assigned to other tasks. */
    public Set<Namespace> excluded() {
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
      if (!scope.expressions().isAll()) {
        document.append(EXPRESSIONS, scope.expressions().toDocument());
      }
      Map<String, String> offset = new HashMap<>(pointer.offset());
      offset.put(SCOPE, PackedJson.ifLarge(document.toJson()));
      return offset;
    }
  }

  /** Returns the source partition of a collection's pointer. */
  public static Map<String, String> partition(String collection) {
    return Map.of(COLLECTION, collection);
  }

  public static Map<String, String> partition(Namespace namespace) {
    return partition(namespace.toString());
  }

  /**
   * Returns the source partition for a collection that has moved from the catch-all task to another
   * task. The catch-all task stores a copy of its previous pointer there, because its new pointer
   * excludes the collection. The copy preserves the collection's resume position if the other task
   * stops before it has stored a pointer of its own.
   */
  public static Map<String, String> movedPartition(Namespace namespace) {
    return Map.of(MOVED, namespace.toString());
  }

  /**
   * Returns the source partition with a copy of a collection's pointer. A request for a snapshot
   * overwrites the original, but the task still needs the position, because a snapshot has no
   * deletes.
   */
  public static Map<String, String> copyPartition(Namespace namespace) {
    return Map.of(COPY, namespace.toString());
  }

  /** Returns the later pointer; null if both are null. */
  public static @Nullable Pointer later(@Nullable Pointer one, @Nullable Pointer other) {
    return one == null || (other != null && other.since > one.since) ? other : one;
  }

  public Map<String, String> offset() {
    return Map.of(RUN, run, SINCE, Long.toUnsignedString(since));
  }

  /**
   * Parses the offset of a pointer. Returns null if {@code offset} is null, and {@code
   * SNAPSHOT_AGAIN} if it is the user's request for a new snapshot.
   */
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

  /**
   * Parses the pointer and scope of the catch-all task. Returns null if {@code offset} is null or
   * is a request for a new snapshot.
   */
  public static @Nullable CatchAll parseCatchAll(@Nullable Map<String, ?> offset) {
    Pointer pointer = of(offset);
    if (offset == null || pointer == null || pointer.equals(SNAPSHOT_AGAIN)) {
      return null;
    }
    BsonDocument scope = BsonDocument.parse(PackedJson.unpack(Objects.toString(offset.get(SCOPE))));
    return new CatchAll(
        pointer,
        new Scope(
                scope.containsKey("database") ? scope.getString("database").getValue() : null,
                scope.getArray("patterns").stream().map(Pointer::text).toList(),
                Set.of(),
                scope.getArray("without").stream().map(Pointer::text).collect(Collectors.toSet()))
            .selecting(
                scope.get(EXPRESSIONS) instanceof BsonDocument it
                    ? NameExpressions.of(it)
                    : NameExpressions.ALL));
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
