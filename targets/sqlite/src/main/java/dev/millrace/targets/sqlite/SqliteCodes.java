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
            Reaction.AWAITS_PERSON,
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
            "MR-SQLITE",
            Reaction.RETRIES,
            "SQLite returned an error that Millrace does not know. The message has it.",
            "Correct the cause that SQLite names in the message."),
        new Code(
            "MR-SQLITE-NO-WAL",
            Reaction.CONTINUES,
            "The file system does not support the write-ahead log, so readers wait while Millrace writes.",
            "Move the file to a local disk."));
  }
}
