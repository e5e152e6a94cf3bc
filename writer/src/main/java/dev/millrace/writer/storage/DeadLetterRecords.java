package dev.millrace.writer.storage;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.Map;

/**
 * Stores a pipeline's dead letters. {@link DeadLetterStore} lets users list and discard them. This
 * interface adds the methods that Millrace needs when it writes rows or compares them with MongoDB.
 *
 * <p>A document has at most one dead letter, with the version of the rejected change.
 *
 * <p>An implementation of {@link #page} must also accept limits above {@link #PAGE}. Millrace loads
 * all dead letters in larger pages, and regards a page that is not full as the last one.
 */
public interface DeadLetterRecords extends DeadLetterStore {
  /** Maps each of these document keys to the version of its dead letter, if it has one. */
  Map<String, String> versions(Namespace collection, Collection<String> keys);

  /** Stores a dead letter, unless its document has one with a higher version. */
  void put(DeadLetter deadLetter);

  /**
   * Replaces the error code, reason and document of a stored dead letter, and keeps its version.
   * Does nothing if the dead letter is no longer stored.
   */
  void updateReason(DeadLetter deadLetter);

  /** Deletes a dead letter, if it is still stored. */
  void delete(DeadLetterId address);
}
