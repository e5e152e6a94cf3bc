package dev.millrace.source;

import dev.millrace.model.ClusterTime;
import java.util.function.Predicate;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The place of a collection's greatest {@code _id}.
 *
 * @param readAt the collection had no greater id at some moment up to this time
 * @param isReachedBy true only for an id at or after that place. It may ask the server, whose
 *     collation orders the ids.
 * @param greatest that id; null if no other source can adopt this end
 */
public record CollectionEnd(
    long readAt, Predicate<BsonValue> isReachedBy, @Nullable BsonValue greatest) {
  /** For a collection whose greatest id the server will not find, however often it is asked. */
  public static final CollectionEnd NEVER = new CollectionEnd(ClusterTime.NONE, id -> false);

  public CollectionEnd(long readAt, Predicate<BsonValue> isReachedBy) {
    this(readAt, isReachedBy, null);
  }
}
