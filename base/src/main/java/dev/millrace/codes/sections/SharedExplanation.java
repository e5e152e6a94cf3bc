package dev.millrace.codes.sections;

import dev.millrace.codes.Code;
import dev.millrace.codes.Reaction;

/** The problems that several targets have, each under a code of its own. */
public enum SharedExplanation {
  CLOSED(
      Reaction.RETRIES,
      "The connection or file was closed during an operation, as when the pipeline stops.",
      "Nothing."),
  LOGIN(
      Reaction.STOPS_AT_FIRST_START,
      "The target rejects the user or the password, or requires a password and gets none.",
      "Correct the login, then run `millrace restart`. During a password change, wait."),
  FULL(Reaction.AWAITS_PERSON, "The target's disk is full.", "Free or add space."),
  CORRUPT(Reaction.STOPS, "The database is damaged.", "Restore it from a backup."),
  UNKNOWN_ERROR(
      Reaction.RETRIES,
      "The database returned an error that Millrace does not know.",
      "Correct the cause that the message names."),
  UNKNOWN_TABLE_ERROR(
      Reaction.RETRIES,
      "The target returned an error. If it lasts, the document becomes a dead letter, or the collection is suspended.",
      "Correct the cause that the message names."),
  SUSPENDED(
      Reaction.SNAPSHOTS,
      "The target rejects all writes of one collection, for example because of a lock, or a missing column or privilege. The other collections continue.",
      "Correct the cause that `millrace status` shows. Millrace then delivers the missed changes, or takes a new snapshot if they are not enough."),
  TABLE_GONE(
      Reaction.SNAPSHOTS,
      "Another program dropped or replaced a table or collection in the target.",
      "Let the snapshot fill it. Only a backup has the rows that it kept for deleted documents."),
  TABLE_NAME(
      Reaction.STOPS,
      "A collection is in another table or index than `sink.table` names, or that name is taken.",
      "Set the former name again, or move the data as the message says. If the name is taken, choose another."),
  FIELDS(
      Reaction.CONTINUES,
      "Fields beyond `max_columns`, or with names above 2,000 bytes, get no columns. Often their names are ids.",
      "Read them from `document`, or raise `max_columns`."),
  JOIN(
      Reaction.CONTINUES,
      "A join with `id` misses rows, such as those whose `_id` is text of digits.",
      "Run `millrace snapshot`, and join by the column that the message names.");

  private final Reaction reaction;
  private final String meaning;
  private final String action;

  SharedExplanation(Reaction reaction, String meaning, String action) {
    this.reaction = reaction;
    this.meaning = meaning;
    this.action = action;
  }

  /** Returns the code of this name, with this explanation. */
  public Code of(String name) {
    return new Code(name, reaction, meaning, action);
  }
}
