package dev.millrace.source.internal;

import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import java.util.Optional;
import java.util.UUID;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads collections page by page for the Singer tap, without a cursor that could time out. Each
 * method throws {@code MillraceException} if its request fails. Thread-safe.
 */
public interface PagedReads extends AutoCloseable {
  /** What a name stands for. */
  sealed interface Kind {}

  /** A collection that can be read in pages. */
  record Paged(UUID uuid) implements Kind {}

  /** The kinds that {@link #read} cannot read. */
  enum Unpaged implements Kind {
    ABSENT,
    VIEW,
    TIME_SERIES,
    /** A name that the user cannot find in the list. Only a read shows whether it has documents. */
    UNLISTED,
    /**
     * A collection that the user may not list, or one of a product without MongoDB's index bounds.
     */
    OTHER
  }

  /**
   * @param time every later read sees all writes up to this cluster time
   * @param isLastWrite whether the oplog may end at that time, so that a change stream cannot pass
   *     it
   */
  record Present(long time, boolean isLastWrite) {}

  /**
   * Returns the present; its time is {@code ClusterTime.NONE} on a server without change streams.
   */
  Present now(Namespace readable);

  Kind kindOf(Namespace name);

  /**
   * Reads the next page of a span with an upper bound.
   *
   * @param projection as {@code find} accepts it, also with expressions
   */
  CopySource.Outcome read(CopySource.Chunk chunk, BsonDocument projection);

  /** Returns the document with exactly this {@code _id}, as it is at a cluster time or later. */
  Optional<CopySource.Row> find(Namespace name, BsonValue id, long time, BsonDocument projection);

  /**
   * @param database null for all databases
   */
  boolean mayWatch(@Nullable String database);

  /** Returns the server's reason if it would reject a read with this projection. */
  Optional<String> rejectionOf(Namespace name, BsonDocument projection);

  @Override
  void close();
}
