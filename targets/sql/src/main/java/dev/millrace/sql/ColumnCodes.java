package dev.millrace.sql;

import dev.millrace.codes.Code;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
import java.util.List;
import java.util.stream.Stream;

/** The codes about tables and columns that mean the same in each database. */
public final class ColumnCodes {
  private ColumnCodes() {}

  /**
   * Returns a database's own codes, followed by the shared ones.
   *
   * @param prefix the start of each code, such as {@code MR-SQLITE-}
   */
  public static List<Code> after(String prefix, Code... own) {
    return Stream.concat(
            Stream.of(own),
            Stream.of(
                new Code(
                    prefix + "COLUMNS",
                    Reaction.STOPS,
                    "`columns` or `document` does not match the existing tables, or `tables upgrade` cannot change a type or name.",
                    "Undo the change of the setting. Or convert the tables: run `millrace stop`, then `millrace tables upgrade`."),
                SharedExplanation.FIELDS.of(prefix + "FIELDS"),
                new Code(
                    prefix + "TABLE",
                    Reaction.STOPS,
                    "Another program's table has the name that the only collection needs. It lacks `id` (unique) or `document`, or its `id` or `version` is not text. Or Millrace lost its records, and a column's values fit no field. Or a lock keeps Millrace from altering a table.",
                    "For a column or a lock, follow the message. Otherwise adapt or rename the table, or set `sink.table`. Then run `millrace restart`."),
                SharedExplanation.TABLE_GONE.of(prefix + "TABLE-GONE"),
                SharedExplanation.SUSPENDED.of(prefix + "TABLE-SUSPENDED"),
                new Code(
                    prefix + "TABLE-ALTERED",
                    Reaction.RETRIES,
                    "Another program changed a table's columns, and Millrace adapts to them.",
                    "Nothing."),
                new Code(
                    prefix + "MISFIT",
                    Reaction.REJECTS,
                    "A constraint or trigger rejects a document, the database cannot store a value, or a trigger or rule skips the write.",
                    "Change the table or the document."),
                new Code(
                    prefix + "MISMATCH",
                    Reaction.CONTINUES,
                    "A column is NULL, or has numbers as text; `document` has the values. They have another type, as the hashes of a private number do, or do not convert to your chosen type. Or the row has no room.",
                    "If a column does not follow its field's new type, run `millrace tables upgrade --retype COLLECTION.FIELD`. For a chosen type, correct it or the documents."),
                new Code(
                    prefix + "RETYPED",
                    Reaction.CONTINUES,
                    "A column has a new type, because all its values have one, or because of `tables upgrade`. Or Millrace has abandoned such a change.",
                    "Adapt queries, and load incremental models from scratch. To keep a type, name it in `types`."),
                new Code(
                    prefix + "COLUMN-STALE",
                    Reaction.CONTINUES,
                    "A column or table no longer follows the documents: the settings or the table changed, or the tables `millrace_…` were lost.",
                    "Undo the change, or drop what no query needs. After a change of `types`, run `millrace tables upgrade`."),
                new Code(
                    prefix + "COLUMN-UNUSED",
                    Reaction.CONTINUES,
                    "A column that you declared gets no values. Its field is in another column, such as `amount_`, or `check` found no field for a required column.",
                    "To move the field, run `millrace stop`, then `millrace tables upgrade --join TABLE.COLUMN`. For a field of another name, set `rename` or `snake_case`."),
                new Code(
                    prefix + "TABLE-REPLACED",
                    Reaction.CONTINUES,
                    "Millrace replaces an empty table of yours that has only Millrace's columns, and nothing attached.",
                    "To keep yours, make `id` and `version` text, and declare a column for a field."),
                new Code(
                    prefix + "COLUMN-UNFILLED",
                    Reaction.CONTINUES,
                    "Older rows can lack values of some columns. Millrace takes a new snapshot, except with `snapshot: never`, a table without `version`, or `tables upgrade`.",
                    "In those cases, run `millrace snapshot`. It deletes rows without documents."),
                new Code(
                    prefix + "POSTPONED",
                    Reaction.CONTINUES,
                    "Millrace cannot yet add, fill or retype a column, or drop a table, as during a long query or a dump. Rows keep arriving, `document` has all values, and Millrace completes the change later. The message can also announce that older rows get numbers or dates from text.",
                    "Wait for the other session, or follow the message. If older rows get values, load incremental models in full afterwards."),
                new Code(
                    prefix + "FRESHNESS",
                    Reaction.CONTINUES,
                    "Millrace cannot create or write `millrace_freshness`, so its times are missing or outdated. It tries again with a later batch.",
                    "Remove the cause. If you have altered the table, drop it: Millrace creates it again."),
                SharedExplanation.JOIN.of(prefix + "JOIN"),
                new Code(
                    prefix + "HISTORY-IMAGES",
                    Reaction.CONTINUES,
                    "A history can lack states, and show later ones too early, because updates arrive without post-images.",
                    "Run the message's `collMod`. With `snapshot: never`, also set `full_document: post_image_when_available`."),
                new Code(
                    prefix + "HISTORY-OWNER",
                    Reaction.CONTINUES,
                    "A collection continues the history of a dropped collection whose database is unknown.",
                    "If that was another database, run `millrace stop`, and rename the history table."),
                new Code(
                    prefix + "PRIVATE-HISTORY",
                    Reaction.CONTINUES,
                    "A history has states from before a field became private.",
                    "To delete them, run the message's statement."),
                new Code(
                    prefix + "PRIVATE-KEPT",
                    Reaction.CONTINUES,
                    "A table can have clear values of private fields that no snapshot has replaced, as in the history or kept table of a dropped collection.",
                    "Let a snapshot complete, or run the message's statement."),
                new Code(
                    prefix + "PRIVATE-DELETED",
                    Reaction.CONTINUES,
                    "With `soft_deletes`, rows that were deleted before a field became private keep its value.",
                    "To remove them, run the message's statement.")))
        .toList();
  }
}
