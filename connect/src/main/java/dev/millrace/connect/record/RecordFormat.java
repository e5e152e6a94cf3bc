package dev.millrace.connect.record;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.IdRange;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Decides which records a change becomes: their topics, keys and values. One task uses it on one
 * thread.
 */
public interface RecordFormat {
  /**
   * Limits this format to one range of a divided collection. Called at most once, before {@code
   * begin}. Only one of the ranges may write the changes that affect the whole collection.
   */
  default void limit(IdRange range) {
    throw new ConnectException(
        "this connector has divided a collection among its tasks, which its new format does not support. Give the connector another name, or delete its offsets.");
  }

  /**
   * Called once, before any change is written.
   *
   * @param follows whether a collection belongs to this task
   */
  default void begin(SchemaStore schemas, Predicate<Namespace> follows) {}

  /**
   * Emits the records of one change, in order. A change may have none.
   *
   * @throws dev.millrace.model.MillraceException if the change cannot be written in this format
   */
  void write(Change change, Consumer<OutgoingRecord> records);

  /**
   * Whether snapshots must keep the order of documents; see {@link
   * dev.millrace.sink.SinkTraits.Flag#NEEDS_ORDERED_SNAPSHOTS}.
   */
  default boolean needsOrderedSnapshots() {
    return false;
  }

  /** The opposite of {@link dev.millrace.sink.SinkTraits.Flag#STREAMS_DURING_LATER_SNAPSHOTS}. */
  default boolean awaitsLaterSnapshots() {
    return true;
  }

  /** The topic of a collection's records, before transforms. */
  String topic(Namespace collection);
}
