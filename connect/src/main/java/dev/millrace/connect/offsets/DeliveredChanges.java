package dev.millrace.connect.offsets;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The positions up to which earlier tasks delivered each collection. A task that takes over
 * collections from several tasks starts at their oldest position, and skips the changes that were
 * already delivered.
 *
 * @param start the start position if it was inherited from earlier tasks or a replaced connector;
 *     otherwise null. This task's change stream may lack the event at that position
 * @param each the position of each collection that had a task, even if it equals the start position
 * @param others the position of all collections not in {@code each}; null if they had no task
 */
public record DeliveredChanges(
    @Nullable Position start, Map<Namespace, Position> each, @Nullable Position others) {
  public static final DeliveredChanges NONE = new DeliveredChanges(null, Map.of(), null);

  /** This JSON key cannot collide with a namespace, which always has a dot. */
  private static final String START = "start";

  private static final String OTHERS = "others";

  public DeliveredChanges {
    each = Map.copyOf(each);
  }

  /** Returns the latest position, after which no change is skipped; null if there is none. */
  public @Nullable Position end() {
    Position end = others;
    for (Position position : each.values()) {
      end = end == null || position.compareTo(end) > 0 ? position : end;
    }
    return end;
  }

  /** Returns the position up to which a collection was delivered; null if it had no task. */
  public @Nullable Position of(Namespace namespace) {
    return each.getOrDefault(namespace, others);
  }

  /**
   * Whether an earlier task delivered this change. A database drop counts as delivered if any task
   * has passed it, because each collection has its own, earlier drop event. A rename counts if it
   * was delivered for both names, or for the only one that had a task.
   */
  public boolean has(Change.Streamed change) {
    long time = change.event().clusterTime();
    return switch (change) {
      case Change.DatabaseDropped it -> {
        Position end = end();
        yield end != null && isAtOrBefore(it, time, end);
      }
      case Change.Renamed it -> {
        Position from = of(it.namespace());
        Position to = of(it.to());
        yield (from != null || to != null)
            && (from == null || isAtOrBefore(it, time, from))
            && (to == null || isAtOrBefore(it, time, to));
      }
      default -> isAtOrBefore(change, time, of(change.namespace()));
    };
  }

  private static boolean isAtOrBefore(
      Change.Streamed change, long time, @Nullable Position through) {
    // Compare cluster times first: that is cheap, and decides nearly all cases.
    return through != null
        && !ClusterTime.isAfter(time, through.clusterTime())
        && change.event().position().compareTo(through) <= 0;
  }

  String toJson() {
    BsonDocument document = new BsonDocument();
    new TreeMap<>(each)
        .forEach(
            (name, position) -> document.append(name.toString(), new BsonString(position.data())));
    if (start != null) {
      document.append(START, new BsonString(start.data()));
    }
    if (others != null) {
      document.append(OTHERS, new BsonString(others.data()));
    }
    return PackedJson.ifLarge(document.toJson());
  }

  static DeliveredChanges ofJson(String json) {
    BsonDocument document = BsonDocument.parse(PackedJson.unpack(json));
    Position start = position(document.remove(START));
    Position others = position(document.remove(OTHERS));
    Map<Namespace, Position> each = new HashMap<>();
    document.forEach((name, position) ->
        each.put(Namespace.parse(name), Position.of(position.asString().getValue())));
    return new DeliveredChanges(start, each, others);
  }

  private static @Nullable Position position(@Nullable BsonValue value) {
    return value == null ? null : Position.of(value.asString().getValue());
  }
}
