package dev.millrace.targets.sqlite;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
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
        SharedExplanation.FULL.of("MR-SQLITE-FULL"),
        new Code(
            "MR-SQLITE-IO", Reaction.RETRIES, "The disk reported an error.", "Check the disk."),
        SharedExplanation.CLOSED.of("MR-SQLITE-CLOSED"),
        new Code(
            "MR-SQLITE-OPEN",
            Reaction.STOPS_AT_FIRST_START,
            "Millrace cannot open the file.",
            "Create its folder, and give Millrace's user access."),
        new Code(
            "MR-SQLITE-FILE-GONE",
            Reaction.STOPS,
            "The file, its write-ahead log or its folder was deleted, moved or replaced during a run.",
            "Put the right database there, or none for a new snapshot. Then run `millrace restart`."),
        new Code(
            "MR-SQLITE-FOLDER",
            Reaction.REPORTS,
            "The folder is missing, or Millrace may not write to it or to the file.",
            "Create the folder, and give Millrace's user access."),
        new Code(
            "MR-SQLITE-READONLY",
            Reaction.STOPS,
            "The file is not writable.",
            "Give Millrace's user write access to it and its folder."),
        new Code(
            "MR-SQLITE-NOT-A-DATABASE",
            Reaction.STOPS,
            "The file is not a SQLite database.",
            "Correct `sink.file`."),
        SharedExplanation.CORRUPT.of("MR-SQLITE-CORRUPT"),
        SharedExplanation.UNKNOWN_ERROR.of("MR-SQLITE"),
        new Code(
            "MR-SQLITE-NO-WAL",
            Reaction.CONTINUES,
            "Readers wait while Millrace writes, because the file system does not support the write-ahead log.",
            "Move the file to a local disk."));
  }
}
