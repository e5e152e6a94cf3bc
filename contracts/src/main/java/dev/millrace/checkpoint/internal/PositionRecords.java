package dev.millrace.checkpoint.internal;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;

/**
 * The records in which {@link TargetPositions} keeps its state. Each is a flat document with the
 * field {@code term}, and is written apart from the batches of changes.
 */
public interface PositionRecords extends AutoCloseable {
  /** Names the place for messages, such as {@code index millrace_state}. */
  String name();

  /** Creates the place, unless it exists. */
  void create();

  /** Sees every confirmed write, and creates nothing. */
  Optional<BsonDocument> find(String key);

  /** Returns the records whose keys begin with the prefix, and creates nothing. */
  List<BsonDocument> findAll(String prefix);

  /**
   * Replaces a record by compare-and-set.
   *
   * @param replacement gets the stored record, again after each conflict, and returns empty to
   *     leave it as it is
   */
  void change(String key, Function<Optional<BsonDocument>, Optional<BsonDocument>> replacement);

  void delete(String key);

  @Override
  void close();
}
