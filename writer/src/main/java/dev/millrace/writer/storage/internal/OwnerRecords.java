package dev.millrace.writer.storage.internal;

import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.bson.BsonDocument;

/**
 * The documents in which all pipelines of a storage record who owns which table. The reading
 * methods create nothing, and also work if no pipeline has ever run.
 */
public interface OwnerRecords {
  /** The id of the record whose revision grows after each change of owners. */
  String CHANGES = "changes";

  /**
   * @param revision 1 for a new record, and one more for each replacement
   */
  record Entry(String id, long revision, BsonDocument content) {}

  List<Entry> readAll();

  default List<Entry> read(Set<String> ids) {
    return readAll().stream().filter(it -> ids.contains(it.id())).toList();
  }

  /**
   * Stores each record, unless the stored one has a higher revision. Of two with the same revision,
   * the first stays if the storage can ensure that.
   */
  void write(List<Entry> entries);

  void delete(String id);

  /**
   * Makes each later check of the term also read the revision of {@link #CHANGES}, in the same
   * request. The watcher gets it, or 0 if the record is missing, and may throw to prevent the
   * write.
   */
  void watch(LongConsumer watcher);

  /** Marks another pipeline's commit point as inconsistent. */
  void withdrawCommitPoint(String pipeline, String reason);

  /** The pipelines whose checkpoints the storage may have. */
  default Set<String> pipelines() {
    return Set.of();
  }
}
