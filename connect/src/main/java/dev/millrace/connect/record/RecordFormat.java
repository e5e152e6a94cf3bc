package dev.millrace.connect.record;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.IdRange;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Decides which records a change becomes: their topics, keys and values. One task uses it on one
 * thread.
 */
public interface RecordFormat {
  /**
   * Called once, and first, if other tasks write the changes of the same collection whose documents
   * are not in this range. Of the changes of the collection as a whole, one of them has the
   * records.
   */
  default void limit(IdRange range) {
    throw new ConnectException(
        "this connector has divided a collection among its tasks, which its new format does not support. Give the connector another name, or delete its offsets.");
  }

  /**
   * Called once, before any change is written.
   *
   * @param follows whether a collection is the task's
   */
  default void begin(SchemaStore schemas, Predicate<Namespace> follows) {}

  /**
   * Gives the records of one change in their order; none if this format has no record for it.
   *
   * @throws dev.millrace.model.MillraceException if the change cannot be written in this format
   */
  void write(Change change, Consumer<OutgoingRecord> records);

  /** As {@link dev.millrace.sink.Sink#needsOrderedSnapshots}. */
  default boolean needsOrderedSnapshots() {
    return false;
  }

  /** The topic of a collection's records, before transforms. */
  String topic(Namespace collection);
}
