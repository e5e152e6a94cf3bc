package dev.millrace.model;

import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * A half-open range of {@code _id}s in MongoDB's sort order, with the progress of its snapshot.
 * Rows are delivered in key order, so one key describes the progress: a restart reads only the rows
 * after {@code done}.
 *
 * @param from the inclusive lower bound; null for none
 * @param to the exclusive upper bound; null for none
 * @param done the last {@code _id} that was delivered; null before the first chunk
 * @param complete whether the whole range was delivered
 */
public record KeyRange(
    @Nullable BsonValue from, @Nullable BsonValue to, @Nullable BsonValue done, boolean complete) {
  /** The range of all {@code _id}s. */
  public static final KeyRange ALL = new KeyRange(null, null, null, false);

  /** Returns this range, delivered up to this {@code _id}; null leaves {@code done} unchanged. */
  public KeyRange through(@Nullable BsonValue last, boolean isComplete) {
    return new KeyRange(from, to, last == null ? done : last, isComplete);
  }
}
