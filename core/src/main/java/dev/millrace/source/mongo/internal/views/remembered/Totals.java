package dev.millrace.source.mongo.internal.views.remembered;

import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** What {@link Differences} remembers of a view. It is useless after any exception. */
interface Totals extends AutoCloseable {
  /**
   * The changes between two cluster times.
   *
   * @param roots the ids of the affected root documents, by their {@link CanonicalKey}
   * @param affectsAllRows whether a document has changed that a later stage may join to any row
   */
  record Round(
      TotalQueries former,
      TotalQueries present,
      Map<String, BsonValue> roots,
      boolean affectsAllRows) {}

  /** The remembered rows of the view. */
  interface Rows {
    /**
     * @param groups the keys of the groups whose rows to replace; null for all rows
     * @param query passes each new row to its argument
     */
    void replace(@Nullable List<BsonValue> groups, Consumer<Consumer<RawValue>> query);
  }

  void load(TotalQueries queries);

  /** Returns why MongoDB has read all documents for the round; empty if it has not. */
  String update(Round round, Rows rows);

  /** The number of groups. */
  default long size() {
    return 0;
  }

  @Override
  default void close() {}
}
