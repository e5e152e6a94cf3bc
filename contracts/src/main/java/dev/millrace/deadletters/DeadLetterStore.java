package dev.millrace.deadletters;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists and discards a pipeline's dead letters, whether or not the pipeline runs. Not thread-safe.
 * The store is empty if Millrace has not written to the target yet.
 *
 * <p>The sink deletes a dead letter when the target accepts the document, or when the document or
 * its collection is deleted. {@link #discard} deletes only the dead letter: the target still lacks
 * the change.
 */
public interface DeadLetterStore extends AutoCloseable {
  /** The largest page that callers request. */
  int PAGE = 1_000;

  /**
   * Counts the matching dead letters.
   *
   * @throws MillraceException if they cannot be read
   */
  long count(DeadLetterFilter which);

  /**
   * Counts the dead letters of each collection that has some. By default, this reads all pages.
   *
   * @throws MillraceException if they cannot be read
   */
  default Map<Namespace, Long> countByCollection() {
    Map<Namespace, Long> counts = new HashMap<>();
    Optional<DeadLetterId> after = Optional.empty();
    while (true) {
      List<DeadLetter> page = page(DeadLetterFilter.ALL, after, PAGE);
      page.forEach(deadLetter -> counts.merge(deadLetter.namespace(), 1L, Long::sum));
      if (page.size() < PAGE) {
        return counts;
      }
      after = Optional.of(page.getLast().address());
    }
  }

  /**
   * Returns the next page, in an order that new and deleted dead letters do not change.
   *
   * @param after the last one that was seen; empty to begin
   * @param limit the page size, up to {@link #PAGE}
   * @return without their documents
   * @throws MillraceException if they cannot be read
   */
  List<DeadLetter> page(DeadLetterFilter which, Optional<DeadLetterId> after, int limit);

  /**
   * Returns the newest dead letters. A target may return fewer than the limit.
   *
   * @return the newest first, without their documents
   * @throws MillraceException if they cannot be read
   */
  List<DeadLetter> newest(int limit);

  /**
   * Returns a dead letter, with its document if the target stores that.
   *
   * @throws MillraceException if it cannot be read
   */
  Optional<DeadLetter> find(DeadLetterId address);

  /**
   * Returns those of the dead letters that still exist, in this order and without their documents.
   *
   * @param addresses at most {@link #PAGE}
   * @throws MillraceException if they cannot be read
   */
  default List<DeadLetter> findAll(List<DeadLetterId> addresses) {
    return addresses.stream()
        .flatMap(it -> find(it).stream())
        .map(DeadLetter::withoutDocument)
        .toList();
  }

  /**
   * Deletes these dead letters, except those whose version has changed.
   *
   * @return the number of deleted ones
   * @throws MillraceException if that fails
   */
  int discard(List<DeadLetter> deadLetters);

  /** Returns the error for a target that stores no dead letters. */
  static MillraceException none(String pipeline, String kind) {
    return Failure.fatal(
        "MR-LETTERS-NONE",
        "pipeline %s has no dead letters: its target is %s, which does not store them. A rejected document stops the pipeline"
            .formatted(pipeline, kind));
  }

  @Override
  void close();
}
