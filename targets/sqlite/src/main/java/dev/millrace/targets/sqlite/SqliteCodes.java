package dev.millrace.targets.sqlite;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.sql.ColumnCodes;
import java.util.List;

/** Documents the error codes of the SQLite target, each with its cause and remedy. */
public final class SqliteCodes implements CodeSection {
  @Override
  public String title() {
    return "SQLite";
  }

  @Override
  public List<Code> codes() {
    return ColumnCodes.after(
        "MR-SQLITE-",
        new Code(
            "MR-SQLITE-BUSY",
            Reaction.RETRIES,
            "Another process held the write lock for 10 s.",
            "End its transaction."),
        new Code(
            "MR-SQLITE-FULL",
            Reaction.RETRIES,
            "The disk is full.",
            "Free space. Millrace continues by itself."),
        new Code(
            "MR-SQLITE-IO", Reaction.RETRIES, "The disk reported an error.", "Check the disk."),
        new Code(
            "MR-SQLITE-CLOSED",
            Reaction.RETRIES,
            "The file was closed during a write.",
            "Nothing."),
        new Code(
            "MR-SQLITE-OPEN",
            Reaction.STOPS_AT_FIRST_START,
            "The file cannot be opened, or its folder does not exist.",
            "Create the folder, and give Millrace's user access to it."),
        new Code(
            "MR-SQLITE-FILE-GONE",
            Reaction.STOPS,
            "The file, its write-ahead log or its folder was deleted, moved or replaced while the pipeline ran.",
            "Put the database that you want in its place, or no file for a new snapshot. Then run `millrace restart`."),
        new Code(
            "MR-SQLITE-FOLDER",
            Reaction.REPORTS,
            "The folder does not exist, or Millrace's user may not write to the folder "
                + "or the file.",
            "Create the folder, and give Millrace's user access to it."),
        new Code(
            "MR-SQLITE-READONLY",
            Reaction.STOPS,
            "The file may not be written.",
            "Give Millrace's user write access to the file and to its folder."),
        new Code(
            "MR-SQLITE-NOT-A-DATABASE",
            Reaction.STOPS,
            "The file is not a SQLite database.",
            "Name another file in `sink.file`."),
        new Code(
            "MR-SQLITE-CORRUPT",
            Reaction.STOPS,
            "The file is damaged.",
            "Restore it from a backup."),
        new Code(
            "MR-SQLITE-OVER",
            Reaction.CONTINUES,
            "A table contains rows that the pipeline did not write. A snapshot deletes "
                + "those without a document in MongoDB, and saves rows of other programs in "
                + "table `NAME_before_millrace`.",
            "To keep the table, stop the pipeline and choose other names with " + "`sink.table`."),
        new Code(
            "MR-SQLITE-TABLE-GONE",
            Reaction.SNAPSHOTS,
            "Another program dropped a table of the pipeline.",
            "Nothing, or restore the table."),
        new Code(
            "MR-SQLITE-TABLE-SUSPENDED",
            Reaction.SNAPSHOTS,
            "One table rejects all writes, for example because a column is missing or a"
                + " session locks it. All others continue.",
            "Do what the message says. Millrace then delivers the missed changes, or takes a new snapshot if they are not enough."),
        new Code(
            "MR-SQLITE-TABLE-ALTERED",
            Reaction.RETRIES,
            "Another program changed a table while the pipeline ran.",
            "Nothing."),
        new Code(
            "MR-SQLITE-MISFIT",
            Reaction.REJECTS,
            "The table rejects a document, because of a constraint or a trigger.",
            "Change the table or the document. Millrace sends it again by itself; "
                + "`millrace deadletters replay --all` does so at once."),
        new Code(
            "MR-SQLITE-COLUMNS",
            Reaction.STOPS,
            "`columns` does not match the pipeline's tables, or `tables upgrade` cannot change a type or name for the reason in the message.",
            "To add columns, stop the pipeline and run `millrace tables upgrade`. To leave the tables"
                + " as they are, remove the setting."),
        new Code(
            "MR-SQLITE-FIELDS",
            Reaction.CONTINUES,
            "Documents have more different fields than `max_columns`, or a name above 2,000 bytes. These get no columns; all"
                + " fields are in `document`.",
            "Usually nothing. Such documents often have ids as names of fields."),
        new Code(
            "MR-SQLITE-TABLE",
            Reaction.STOPS,
            "The only collection needs a table whose name another program's table has, "
                + "without the columns `id` (unique) and `document`. Millrace has not changed"
                + " it. Or Millrace lost its records, and a column has values that fit no field.",
            "For a column, follow the message. Otherwise rename that table, or name another `sink.file`. Then run `millrace restart`."),
        new Code(
            "MR-SQLITE",
            Reaction.RETRIES,
            "SQLite returned an error that Millrace does not know. The message has it.",
            "Correct that cause."));
  }
}
