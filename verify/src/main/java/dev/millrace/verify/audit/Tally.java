package dev.millrace.verify.audit;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one pass over a collection has counted.
 *
 * @param documents the documents that were compared with their rows
 * @param rows the rows whose documents were looked for
 * @param undecided rows that kept changing, or whose {@code _id} cannot be queried
 * @param deadLetters rows that differ because the target rejected their documents
 * @param unlistedStale missing and different rows for which the list of differences had no room
 * @param unlistedExtra rows without a document for which it had no room
 * @param missingValues the values that columns cannot hold, by field
 */
public record Tally(
    long documents,
    long rows,
    long undecided,
    long deadLetters,
    long unlistedStale,
    long unlistedExtra,
    Map<MissingField, Long> missingValues,
    NotedRows noted) {
  static final Tally NONE = new Tally(0, 0, 0, 0, 0, 0, Map.of());

  /** Creates a tally that has noted no rows. */
  public Tally(
      long documents,
      long rows,
      long undecided,
      long deadLetters,
      long unlistedStale,
      long unlistedExtra,
      Map<MissingField, Long> missingValues) {
    this(
        documents,
        rows,
        undecided,
        deadLetters,
        unlistedStale,
        unlistedExtra,
        missingValues,
        new NotedRows(List.of(), List.of(), missingValues.isEmpty()));
  }

  Tally plusRead(long moreDocuments, long moreRows) {
    return new Tally(
        documents + moreDocuments,
        rows + moreRows,
        undecided,
        deadLetters,
        unlistedStale,
        unlistedExtra,
        missingValues,
        noted);
  }

  Tally plusUndecided(long more) {
    return new Tally(
        documents,
        rows,
        undecided + more,
        deadLetters,
        unlistedStale,
        unlistedExtra,
        missingValues,
        noted);
  }

  Tally plusDeadLetters(Collection<String> keys) {
    return with(deadLetters + keys.size(), missingValues, noted.plusRejected(keys));
  }

  Tally minusDeadLetters(Set<String> keys) {
    return with(deadLetters - keys.size(), missingValues, noted.minusRejected(keys));
  }

  Tally plusUnlisted(long stale, long extra) {
    return new Tally(
        documents,
        rows,
        undecided,
        deadLetters,
        unlistedStale + stale,
        unlistedExtra + extra,
        missingValues,
        noted);
  }

  /**
   * @param keys the rows that lack these values
   */
  Tally plusMissing(Map<MissingField, Long> more, Collection<String> keys) {
    MissingValues sum = new MissingValues();
    sum.addAll(Namespace.NONE, missingValues);
    sum.addAll(Namespace.NONE, more);
    return with(deadLetters, sum.of(Namespace.NONE), noted.plusLacking(keys));
  }

  Tally withMissing(Map<MissingField, Long> counts) {
    return with(deadLetters, counts, noted);
  }

  Tally withoutMissing() {
    return with(deadLetters, Map.of(), noted.withoutLacking());
  }

  Tally with(NotedRows next) {
    return with(deadLetters, missingValues, next);
  }

  private Tally with(long rejected, Map<MissingField, Long> missing, NotedRows keys) {
    return new Tally(
        documents, rows, undecided, rejected, unlistedStale, unlistedExtra, missing, keys);
  }
}
