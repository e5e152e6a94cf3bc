package dev.millrace.owner;

import dev.millrace.model.Failure;

/** An existing table that has rows, or may have some. */
public sealed interface FilledTable {

  /**
   * @param place names the table for messages, such as {@code table users}
   */
  record Rows(String place, Author author) implements FilledTable {}

  /** Who has filled a table, as far as the table and the settings show. */
  enum Author {
    UNKNOWN,
    /** The table has columns that only Millrace creates. */
    MILLRACE,
    /** A setting says that the pipeline replaces the program that has filled its tables. */
    REPLACED_PROGRAM
  }

  /** The target refuses this table as it is, with advice of its own, or sets it aside. */
  record Unsuitable() implements FilledTable {}

  /**
   * The table itself refuses the question, as without a privilege.
   *
   * @param error the reason for which the collection is suspended
   */
  record Unreadable(Failure.Transient error) implements FilledTable {}
}
