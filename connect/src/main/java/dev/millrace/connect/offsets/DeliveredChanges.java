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
 * How far each collection of a task came under earlier tasks. A task that got collections from
 * several others starts at the oldest of their positions, and leaves out what each one already has.
 *
 * @param start where the run began, if another one stored this position: the stream of this task
 *     may not have its event
 * @param each of all collections that had a task, also of those at the start position
 * @param others of all collections that are not in {@code each}; null if they had no task
 */
public record DeliveredChanges(
    @Nullable Position start, Map<Namespace, Position> each, @Nullable Position others) {
  public static final DeliveredChanges NONE = new DeliveredChanges(null, Map.of(), null);

  /** No name of a collection: those have a dot. */
  private static final String START = "start";

  private static final String OTHERS = "others";

  public DeliveredChanges {
    each = Map.copyOf(each);
  }

  /** Where the last of them came to: after it, nothing is left out. Null if there are none. */
  public @Nullable Position end() {
    Position end = others;
    for (Position position : each.values()) {
      end = end == null || position.compareTo(end) > 0 ? position : end;
    }
    return end;
  }

  /** How far a collection came; null if it was no task's. */
  public @Nullable Position of(Namespace namespace) {
    return each.getOrDefault(namespace, others);
  }

  /**
   * Whether a change reached Kafka under an earlier task. The events of a drop of a database come
   * after those of its collections, so they say nothing that a collection lacks.
   */
  public boolean has(Change.Streamed change) {
    long time = change.event().clusterTime();
    return switch (change) {
      case Change.DatabaseDropped it -> {
        Position end = end();
        yield end != null && isAt(it, time, end);
      }
      case Change.Renamed it -> {
        Position from = of(it.namespace());
        Position to = of(it.to());
        yield (from != null || to != null)
            && (from == null || isAt(it, time, from))
            && (to == null || isAt(it, time, to));
      }
      default -> isAt(change, time, of(change.namespace()));
    };
  }

  private static boolean isAt(Change.Streamed change, long time, @Nullable Position through) {
    // The cheap comparison decides for nearly all.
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
