package dev.millrace.owner;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * The record of who owns one table. It outlives a drop of the collection, so that no other pipeline
 * gets the table while an import or a restore replaces the collection.
 *
 * @param pipelines the owner. There are several only if they already shared a table when the target
 *     began to record owners
 * @param collection the source's collection or view whose documents the table has
 * @param uuid that collection's UUID; null if unknown
 */
public record Claim(
    List<String> pipelines, Namespace collection, @Nullable UUID uuid, State state) {
  /** What the owner does with the table. */
  public enum State {
    /** The owner replicates the collection. */
    FOLLOWED,
    /** The owner's settings no longer include the collection. */
    LEFT,
    /** The owner has taken the table from another source, and must still remove those rows. */
    SEIZED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Claim {
    pipelines = pipelines.stream().sorted().toList();
  }

  /**
   * Reads the texts that {@link #pipelinesText}, {@link #uuidText} and {@link State#word} return.
   */
  public static Claim ofTexts(String pipelines, Namespace collection, String uuid, String state) {
    return new Claim(
        Stream.of(pipelines.split(","))
            .map(it -> it.replace("%2C", ",").replace("%25", "%"))
            .toList(),
        collection,
        uuid.isEmpty() ? null : UUID.fromString(uuid),
        State.valueOf(state.toUpperCase(Locale.ROOT)));
  }

  /** Escapes commas, because the name of a relay's pipeline contains that of its collection. */
  public String pipelinesText() {
    return pipelines.stream()
        .map(it -> it.replace("%", "%25").replace(",", "%2C"))
        .collect(Collectors.joining(","));
  }

  public String uuidText() {
    return uuid == null ? "" : uuid.toString();
  }

  public boolean includes(String pipeline) {
    return pipelines.contains(pipeline);
  }

  public boolean isShared() {
    return pipelines.size() > 1;
  }

  List<String> othersThan(String pipeline) {
    return pipelines.stream().filter(it -> !it.equals(pipeline)).toList();
  }

  Claim joinedBy(String pipeline) {
    return new Claim(
        Stream.concat(pipelines.stream(), Stream.of(pipeline)).distinct().toList(),
        collection,
        uuid,
        State.FOLLOWED);
  }

  Claim without(String pipeline) {
    return new Claim(othersThan(pipeline), collection, uuid, state);
  }

  Claim with(State next) {
    return new Claim(pipelines, collection, uuid, next);
  }

  /** Converts the record for targets that store documents. */
  public BsonDocument toDocument() {
    return new BsonDocument("pipeline", new BsonString(pipelinesText()))
        .append("collection", new BsonString(collection.toString()))
        .append("uuid", new BsonString(uuidText()))
        .append("state", new BsonString(state.word()));
  }

  /** Reads what {@link #toDocument} wrote. */
  public static Claim of(BsonDocument stored) {
    return ofTexts(
        stored.getString("pipeline").getValue(),
        Namespace.parse(stored.getString("collection").getValue()),
        stored.getString("uuid").getValue(),
        stored.getString("state").getValue());
  }
}
