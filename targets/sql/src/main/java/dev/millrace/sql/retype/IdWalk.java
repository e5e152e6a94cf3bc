package dev.millrace.sql.retype;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlDml;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A position in one pass through the ids of a collection's table. The pass can begin at any id, and
 * then continues with the lower ones.
 *
 * @param first where the pass has begun; null for the lowest id
 * @param after the last id that is done in this half of the pass
 * @param size how many ids the next page has at most
 */
record IdWalk(
    @Nullable String first,
    boolean isInLowerHalf,
    @Nullable String after,
    int size,
    boolean isAtEnd) {
  private static final int MAX_SIZE = 1_024;

  /** A small first page makes a check cheap that ends at its first row. */
  private static final int FIRST_SIZE = 16;

  static IdWalk from(@Nullable String first) {
    return new IdWalk(first, first == null, null, FIRST_SIZE, false);
  }

  /** The bounds are literals for the reason that {@link KeyRanges} gives. */
  List<String> page(StoredColumn column) throws SQLException {
    SqlDml dml = column.dialect().dml();
    String bounds = after == null ? "id IS NOT NULL" : "id > " + dml.literal(after);
    if (first != null) {
      bounds += (isInLowerHalf ? " AND id < " : " AND id >= ") + dml.literal(first);
    }
    return Queries.texts(
        column.connection(),
        "SELECT id FROM %s WHERE %s ORDER BY id LIMIT %s"
            .formatted(column.dialect().quoted(column.owner().parent()), bounds, size));
  }

  /**
   * @param done the first ids of the page; empty only if the page was
   */
  IdWalk beyond(List<String> done) {
    return done.isEmpty()
        ? new IdWalk(first, true, null, size, isInLowerHalf)
        : new IdWalk(first, isInLowerHalf, done.getLast(), Math.min(MAX_SIZE, 4 * size), false);
  }

  IdWalk withLargerPages() {
    return new IdWalk(first, isInLowerHalf, after, Math.min(MAX_SIZE, 4 * size), isAtEnd);
  }

  IdWalk withSmallerPages() {
    return new IdWalk(first, isInLowerHalf, after, Math.max(1, size / 8), isAtEnd);
  }
}
