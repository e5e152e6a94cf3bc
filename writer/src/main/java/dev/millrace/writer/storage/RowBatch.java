package dev.millrace.writer.storage;

import dev.millrace.internal.Internal;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The rows that a {@code TableStorage} must write to one table, with methods by which the storage
 * reports the documents and values that it cannot store.
 *
 * <p>Each row has the {@linkplain TableStorage version} of its change.
 */
public interface RowBatch {
  /** The collection whose documents these are. */
  Namespace collection();

  /**
   * The last state of each changed document, by key: a {@link Row.Put}, or a {@link Row.Gone} for a
   * delete. With soft deletes, it can also be a {@link Row.Marked}: the storage must store the
   * document that it carries, and mark the row as deleted.
   */
  Map<String, Row> rows();

  /**
   * Whether a document was read from MongoDB again, at the request of a user or to retry its dead
   * letter. Such a document replaces its row even if the row has a higher version.
   */
  boolean isRefreshed(String key);

  /**
   * Whether this batch's row must replace the stored row. If not, the batch's row is an old change
   * that has arrived again.
   */
  default boolean replaces(String key, String storedVersion) {
    return isRefreshed(key)
        || Objects.requireNonNull(rows().get(key)).version().compareTo(storedVersion) >= 0;
  }

  /**
   * Reports a document that the table can never accept. It becomes a dead letter after {@link
   * TableStorage#writeRows} has returned.
   */
  void reject(String key, String reason);

  /**
   * Like {@code reject}, but stores the dead letter at once. Use it before deleting the rejected
   * document's old row, so that a crash cannot leave the document with neither a row nor a dead
   * letter. This method calls back into the storage, so the caller must hold no lock and no open
   * transaction.
   *
   * @return the dead letter's version. That is the rejected row's version, except when Millrace
   *     automatically retries an existing dead letter, which keeps its earlier version
   * @throws dev.millrace.model.MillraceException if a rejected document must stop the pipeline (the
   *     setting {@code on_misfit: stop})
   */
  String rejectNow(String key, String reason);

  /**
   * Reports the fields of a written document whose values queries will not find, for example
   * because they do not fit their columns. Pass an empty list if there are none, which clears an
   * earlier report for this document.
   *
   * @return the fields that are reported for the first time in this collection. The storage should
   *     log a warning about them
   */
  List<String> reportMissingValues(String key, List<String> fields);

  /** As {@link #reportMissingValues}, for a storage that knows why the values are missing. */
  @Internal
  List<MissingField> reportMissingFields(String key, List<MissingField> fields);
}
