package dev.millrace.sql;

/**
 * Which of the columns that not every table of ours has a table has. All have {@code id} and {@code
 * document}.
 *
 * @param versioned whether it has {@code version}. One of an older storage format has not: nothing
 *     says there which of two states of a document is the newer.
 * @param marking whether it has {@code deleted_at}, for rows that stay when their document is gone
 * @param documentType the type of {@code document}, as the database calls it
 * @param hasUniqueId false for a table that is partitioned by another column than {@code id}
 */
public record OptionalColumns(
    boolean versioned, boolean marking, String documentType, boolean hasUniqueId) {
  public OptionalColumns(boolean versioned, boolean marking, String documentType) {
    this(versioned, marking, documentType, true);
  }

  OptionalColumns withMarks() {
    return new OptionalColumns(versioned, true, documentType, hasUniqueId);
  }
}
