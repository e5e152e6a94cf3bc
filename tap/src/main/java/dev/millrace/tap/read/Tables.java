package dev.millrace.tap.read;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.Subset;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Queries the source for its databases and collections, and reads a collection sorted by a field.
 * "Table" here means a collection of the source. Not thread-safe.
 *
 * <p>Every method throws {@link MillraceException} if the source cannot be reached or denies the
 * request.
 */
public interface Tables extends AutoCloseable {
  /** The server's version, for display. */
  String version();

  /** The id of the replica set or cluster; empty if it cannot be read. */
  String deployment();

  /** Whether this deployment certainly differs from the one with the stored id. */
  default boolean isAnotherThan(String stored) {
    return !stored.isEmpty() && !stored.equals(deployment());
  }

  /**
   * Returns the reason why the server cannot report changes, as an error that includes the remedy.
   * A standalone server has such a reason, and so has one that is older than MongoDB 6.0.
   */
  Optional<Failure> noChanges();

  /**
   * The databases that the user may see.
   *
   * @param login the database that the login settings name; it is the only result if the user may
   *     not list databases
   */
  List<String> databases(Optional<String> login);

  /**
   * Lists a database's collections, sorted by name, without views, system collections and those
   * that the user may not read.
   */
  List<Found> collections(String database);

  /**
   * Passes a sample of a collection to {@code each}: all documents if it has at most 100,000, and
   * otherwise 4,000 random ones. Of a time series, it passes the first 100,000.
   */
  default void sample(Namespace namespace, Consumer<BsonDocument> each) {}

  /** Passes the first 100 documents of a collection to {@code each}. */
  default void first(Namespace namespace, Consumer<BsonDocument> each) {}

  /**
   * Returns the greatest {@code _id} in BSON's order across all types; empty for an empty
   * collection.
   */
  Optional<BsonValue> greatestId(Namespace namespace);

  /**
   * Starts reading a collection, sorted by a field.
   *
   * @param from the inclusive lower bound of the field; null for none
   * @param allTypes whether to include values of BSON types that sort after the type of {@code
   *     from}
   * @param subset the filter and the projection to apply
   */
  Ordered inOrder(
      Namespace namespace, String field, @Nullable BsonValue from, boolean allTypes, Subset subset);

  /**
   * Starts reading all documents in the order that costs least.
   *
   * @param subset the filter and the projection to apply
   */
  default Ordered inAnyOrder(Namespace namespace, Subset subset) {
    return inOrder(namespace, "_id", null, true, subset);
  }

  @Override
  void close();

  /**
   * A collection that {@code collections} has found in the source.
   *
   * @param documents the estimated number of documents; -1 for a time series that is too large to
   *     count quickly
   * @param indexed the fields that have an index of their own
   */
  record Found(Namespace namespace, long documents, List<String> indexed) {}

  /** A sorted read, which holds a cursor on the server. Not thread-safe. */
  interface Ordered extends AutoCloseable {
    /** Whether there is more to {@link #read}. */
    boolean hasNext();

    /**
     * Returns the next documents, possibly none.
     *
     * @throws MillraceException if the read cannot continue
     */
    Iterable<CopySource.Row> read();

    /** Keeps the cursor from timing out while it is not read, as {@code Source.keepAlive} does. */
    void keepAlive();

    @Override
    void close();
  }
}
