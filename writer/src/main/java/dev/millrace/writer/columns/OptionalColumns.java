package dev.millrace.writer.columns;

/**
 * Describes how Millrace's own columns vary between tables: which optional columns a table has, and
 * how {@code id} and {@code document}, which every table has, are defined.
 *
 * @param versioned whether the table has the column {@code version}, which shows which of two
 *     states of a document is newer. Tables in an older format lack this column
 * @param hasDeletedAt whether the table has the column {@code deleted_at}, for soft deletes
 * @param documentType the SQL type of {@code document}
 * @param hasUniqueId whether {@code id} alone is a unique key, as {@code ON CONFLICT (id)}
 *     requires. False for a table that is partitioned by a column other than {@code id}
 */
public record OptionalColumns(
    boolean versioned, boolean hasDeletedAt, String documentType, boolean hasUniqueId) {
  public OptionalColumns(boolean versioned, boolean hasDeletedAt, String documentType) {
    this(versioned, hasDeletedAt, documentType, true);
  }

  public OptionalColumns withDeletedAt() {
    return new OptionalColumns(versioned, true, documentType, hasUniqueId);
  }
}
