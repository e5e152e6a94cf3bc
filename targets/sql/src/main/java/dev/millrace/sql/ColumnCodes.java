package dev.millrace.sql;

import dev.millrace.codes.Code;
import dev.millrace.codes.Reaction;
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
                    "`columns` or `document` does not match the pipeline's tables, or `tables upgrade` cannot change a type or name for the reason in the message.",
                    "To convert the tables, stop the pipeline with `millrace stop`, and run `millrace tables upgrade`. To leave the tables as they are, undo the change of the setting."),
                new Code(
                    prefix + "FIELDS",
                    Reaction.CONTINUES,
                    "Documents have more different fields than `max_columns`, or a name above 2,000 bytes. These get no columns; all fields are in `document`.",
                    "Usually nothing. Such documents often have ids as names of fields."),
                new Code(
                    prefix + "TABLE",
                    Reaction.STOPS,
                    "The only collection needs a table whose name another program's table has, without the columns `id` (unique) and `document`. Or its `id` or `version` is not text. Millrace has not changed it. Or Millrace lost its records, and a column has values that fit no field.",
                    "For a column, follow the message. If the table is meant for this collection, add the missing columns. Otherwise rename it, or choose other names with `sink.table`. Then run `millrace restart`."),
                new Code(
                    prefix + "TABLE-GONE",
                    Reaction.SNAPSHOTS,
                    "Another program dropped a table of the pipeline.",
                    "Nothing: the snapshot fills a new table. Only a backup has the rows that it kept for deleted documents."),
                new Code(
                    prefix + "TABLE-SUSPENDED",
                    Reaction.SNAPSHOTS,
                    "One table rejects all writes, for example because a column is missing or a session locks it. All others continue.",
                    "Do what the message says. Millrace then delivers the missed changes, or takes a new snapshot if they are not enough."),
                new Code(
                    prefix + "TABLE-ALTERED",
                    Reaction.RETRIES,
                    "Another program changed a table's columns while the pipeline ran.",
                    "Nothing."),
                new Code(
                    prefix + "MISFIT",
                    Reaction.REJECTS,
                    "The table rejects a document, because of a constraint, a trigger or a value that the database cannot store. Or a trigger or rule skips the write.",
                    "Change the table or the document."),
                new Code(
                    prefix + "MISMATCH",
                    Reaction.CONTINUES,
                    "Values have another type than their column, for example the hashes of a number that became private. Or they cannot be converted to a type that you chose, or the row has no room for them. The column is NULL, or has numbers as text. `document` has the values.",
                    "If the field has a new type and the column does not follow by itself, run `millrace tables upgrade --retype COLLECTION.FIELD`. For a type that you chose, correct the documents or the type."),
                new Code(
                    prefix + "RETYPED",
                    Reaction.CONTINUES,
                    "A column has changed its type, because all values of its field have another one, or because of `tables upgrade`. Or Millrace has abandoned such a change, and the column is as before.",
                    "Adapt the queries that need the old type, and load incremental models from scratch. To keep a type for good, name it in `types`."),
                new Code(
                    prefix + "COLUMN-STALE",
                    Reaction.CONTINUES,
                    "A column or table does not follow the documents, because the settings or the table changed, or the tables `millrace_…` were lost.",
                    "Undo the change, or drop what no query needs. After a change of `types`, run `millrace tables upgrade`."),
                new Code(
                    prefix + "COLUMN-UNUSED",
                    Reaction.CONTINUES,
                    "A column that you declared does not get its field. Either its field is in another column, such as `amount_` beside `amount`, or `check` found no field for a column that needs a value.",
                    "To move the field, stop the pipeline with `millrace stop`, and run `millrace tables upgrade --join TABLE.COLUMN`. To give a column a field of another name, set `rename` or `snake_case`."),
                new Code(
                    prefix + "TABLE-REPLACED",
                    Reaction.CONTINUES,
                    "You created an empty table with no other columns than Millrace needs, and with nothing attached. Millrace replaces it by its own table.",
                    "Nothing. To keep your table, give `id` and `version` a text type, and declare at least one column for a field."),
                new Code(
                    prefix + "COLUMN-UNFILLED",
                    Reaction.CONTINUES,
                    "Older rows can lack the values of some columns. Millrace takes a new snapshot, except with `snapshot: never`, a table without `version`, and in `tables upgrade`.",
                    "In those cases, run `millrace snapshot`. It deletes the rows whose documents no longer exist."),
                new Code(
                    prefix + "POSTPONED",
                    Reaction.CONTINUES,
                    "Millrace cannot add, fill or retype a column, or drop a table, for example during a long query or a dump. Rows keep arriving, and `document` has all values. Millrace completes the change by itself. After an upgrade, the message can also say that older rows get numbers or dates from text.",
                    "Nothing, if another session uses the table. Otherwise remove the cause, or run the statement in the message. If older rows get values, load incremental models in full afterwards."),
                new Code(
                    prefix + "FRESHNESS",
                    Reaction.CONTINUES,
                    "Millrace cannot create or write the table `millrace_freshness`, so its times are missing or outdated. Rows keep arriving, and Millrace tries again with a later batch.",
                    "Remove the cause that the message names. If you have altered the table, drop it: Millrace creates it again."),
                new Code(
                    prefix + "JOIN",
                    Reaction.CONTINUES,
                    "A join with `id` misses rows, such as those whose `_id` is text of digits, and the table has no other column for these ids.",
                    "Run `millrace snapshot`, and join by the column that the message names."),
                new Code(
                    prefix + "HISTORY-IMAGES",
                    Reaction.CONTINUES,
                    "A history can lack states, and show later ones too early, because updates arrive without post-images.",
                    "Run the `collMod` of the message. With `snapshot: never`, also set `full_document: post_image_when_available`."),
                new Code(
                    prefix + "HISTORY-OWNER",
                    Reaction.CONTINUES,
                    "A collection continues the history of a dropped collection whose database is unknown.",
                    "If the older states belong to another database, stop the pipeline with `millrace stop`, and rename the history table."),
                new Code(
                    prefix + "PRIVATE-HISTORY",
                    Reaction.CONTINUES,
                    "A history has states from before a field became private.",
                    "Run the statement in the message. It deletes these states."),
                new Code(
                    prefix + "PRIVATE-KEPT",
                    Reaction.CONTINUES,
                    "A table can have clear values of private fields, because no snapshot has replaced them. Examples are the history of a dropped collection, and its table with `on_drop: keep`.",
                    "Follow the message: let a snapshot complete, or run the statement that removes the values."),
                new Code(
                    prefix + "PRIVATE-DELETED",
                    Reaction.CONTINUES,
                    "The collection has private fields, and `soft_deletes` keeps rows that a snapshot cannot write again.",
                    "If a field became private after rows were deleted, run the statement in the message.")))
        .toList();
  }
}
