package dev.millrace.views.remembered;

import dev.millrace.model.RawValue;
import dev.millrace.views.plan.Input;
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
   * @param roots the affected root documents
   * @param joinedLater the ids of the changed documents that only later stages read
   */
  record Round(
      TotalQueries former,
      TotalQueries present,
      AffectedIds roots,
      Map<Input, List<BsonValue>> joinedLater) {}

  /** Reads rows of the view. */
  interface Query {
    void run(Consumer<RawValue> each);
  }

  /** The remembered rows of the view. */
  interface Rows {
    /**
     * @param groups the keys of the groups whose rows to replace; null for all rows
     */
    void replace(@Nullable List<BsonValue> groups, Query query);

    /** Whether the remembered rows equal the query's, within the tolerances of {@code verify}. */
    boolean areResultOf(Query query);
  }

  void load(TotalQueries queries);

  /** Returns why MongoDB has read all documents for the round; empty if it has not. */
  String update(Round round, Rows rows);

  /**
   * Whether the rows that are computed from these totals equal the remembered ones. The totals, the
   * rows and the queries must all be of the same cluster time.
   */
  boolean give(Rows rows, TotalQueries queries);

  /** For totals that give other rows than the view: whether only a choice among ties differs. */
  default boolean differOnlyInTies(TotalQueries queries) {
    return false;
  }

  /** The number of documents that a load must download. */
  default long documents() {
    return 0;
  }

  /** See {@link ScratchFile#beginIdling}. */
  default void beginIdling() {}

  @Override
  default void close() {}
}
