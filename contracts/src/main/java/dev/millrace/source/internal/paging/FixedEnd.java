package dev.millrace.source.internal.paging;

import dev.millrace.model.ClusterTime;
import dev.millrace.source.CollectionEnd;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Gives a fixed end to one <em>pass</em>: the reading of a whole collection in {@code _id} order,
 * one chunk of rows at a time, as for a snapshot. The end is the greatest {@code _id} that the
 * collection had when this class first asked for it. Without an end, the pass would last for as
 * long as an application appends documents. The change stream or the next pass delivers the
 * appended documents. Thread-safe.
 */
public final class FixedEnd {
  /**
   * The greatest {@code _id}; null until it is known, and {@code CollectionEnd.NEVER} if the server
   * cannot find it.
   */
  private volatile @Nullable CollectionEnd end;

  /**
   * Lets the pass continue with a new connection to the source, after the previous one was closed.
   * The end needs a connection because comparing an id with it can take a query. Call this while no
   * read is under way.
   */
  public void moveTo(CopySource source, Chunk chunk) {
    CollectionEnd knownEnd = end;
    if (knownEnd != null && !knownEnd.equals(CollectionEnd.NEVER)) {
      end = source.adopt(knownEnd, chunk).orElse(null);
    }
  }

  /**
   * Returns the outcome of a read, marked as complete if it has reached the end. A collection that
   * fits into one read needs no query for its greatest {@code _id}.
   */
  public Outcome applyTo(Outcome read, Chunk chunk, CopySource source) {
    if (chunk.span().to() != null || !(read instanceof Outcome.Rows rows) || rows.complete()) {
      return read;
    }
    CollectionEnd knownEnd = end;
    if (knownEnd == null) {
      knownEnd = source.end(chunk).orElse(null);
      end = knownEnd;
    }
    BsonValue last = rows.last();
    if (knownEnd == null || last == null || !knownEnd.isReachedBy().test(last)) {
      return read;
    }
    // A document with a greater id may have been deleted between the read of these rows and the
    // query for the greatest id. Report the later of the two times, so that the snapshot waits for
    // that delete event before it counts as complete.
    long readAt = ClusterTime.later(rows.readAt(), knownEnd.readAt());
    return new Outcome.Rows(
        rows.rows(), rows.count(), last, true, readAt, rows.bytes(), rows.sharedIds());
  }
}
