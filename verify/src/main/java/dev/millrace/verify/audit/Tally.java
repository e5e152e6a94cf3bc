package dev.millrace.verify.audit;

import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import java.util.Map;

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
    Map<String, Long> missingValues) {
  static final Tally NONE = new Tally(0, 0, 0, 0, 0, 0, Map.of());

  Tally plusRead(long moreDocuments, long moreRows) {
    return new Tally(
        documents + moreDocuments,
        rows + moreRows,
        undecided,
        deadLetters,
        unlistedStale,
        unlistedExtra,
        missingValues);
  }

  Tally plusExplained(long moreUndecided, long moreDeadLetters) {
    return new Tally(
        documents,
        rows,
        undecided + moreUndecided,
        deadLetters + moreDeadLetters,
        unlistedStale,
        unlistedExtra,
        missingValues);
  }

  Tally plusUnlisted(long stale, long extra) {
    return new Tally(
        documents,
        rows,
        undecided,
        deadLetters,
        unlistedStale + stale,
        unlistedExtra + extra,
        missingValues);
  }

  Tally plusMissing(Map<String, Long> more) {
    MissingValues sum = new MissingValues();
    sum.addAll(Namespace.NONE, missingValues);
    sum.addAll(Namespace.NONE, more);
    return new Tally(
        documents,
        rows,
        undecided,
        deadLetters,
        unlistedStale,
        unlistedExtra,
        sum.of(Namespace.NONE));
  }
}
