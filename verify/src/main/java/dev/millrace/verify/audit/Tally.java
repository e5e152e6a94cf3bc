package dev.millrace.verify.audit;

/**
 * What one pass over a collection has counted.
 *
 * @param documents the documents that were compared with their rows
 * @param rows the rows whose documents were looked for
 * @param undecided rows that kept changing, or whose {@code _id} cannot be queried
 * @param deadLetters rows that differ because the target rejected their documents
 * @param unlistedStale missing and different rows for which the list of differences had no room
 * @param unlistedExtra rows without a document for which it had no room
 */
public record Tally(
    long documents,
    long rows,
    long undecided,
    long deadLetters,
    long unlistedStale,
    long unlistedExtra) {
  static final Tally NONE = new Tally(0, 0, 0, 0, 0, 0);

  Tally plusRead(long moreDocuments, long moreRows) {
    return new Tally(
        documents + moreDocuments,
        rows + moreRows,
        undecided,
        deadLetters,
        unlistedStale,
        unlistedExtra);
  }

  Tally plusExplained(long moreUndecided, long moreDeadLetters) {
    return new Tally(
        documents,
        rows,
        undecided + moreUndecided,
        deadLetters + moreDeadLetters,
        unlistedStale,
        unlistedExtra);
  }

  Tally plusUnlisted(long stale, long extra) {
    return new Tally(
        documents, rows, undecided, deadLetters, unlistedStale + stale, unlistedExtra + extra);
  }
}
