package dev.millrace.writer;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/**
 * Describes the error codes that begin with {@code MR-TABLES}. This module reports them for each
 * target whose storage has not chosen another prefix for its codes.
 *
 * <p>Each entry has the code, the pipeline's reaction, the meaning, and what the user should do.
 */
public final class WriterCodes implements CodeSection {
  @Override
  public String title() {
    return "Targets in plugins";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-TABLES",
            Reaction.RETRIES,
            "The target returned an error. If it persists, the document becomes a dead letter, or the collection is suspended.",
            "If it stays, correct the cause that the message names."),
        new Code(
            "MR-TABLES-CLOSED",
            Reaction.RETRIES,
            "The connection was closed during an operation.",
            "Nothing."),
        new Code(
            "MR-TABLES-MISFIT",
            Reaction.REJECTS,
            "A table does not accept a document.",
            "Change the table or the document."),
        new Code(
            "MR-TABLES-SUSPENDED",
            Reaction.SNAPSHOTS,
            "One table rejects every write. The other collections continue. With `snapshot: never`, the pipeline stops.",
            "Correct the cause that `millrace status` shows."),
        new Code(
            "MR-TABLES-TABLE-GONE",
            Reaction.SNAPSHOTS,
            "Another program dropped a table of the pipeline.",
            "Nothing: the snapshot fills a new table. Only a backup has the rows that it kept for deleted documents."),
        new Code(
            "MR-TABLES-TABLE",
            Reaction.STOPS,
            "A collection was renamed, but another program's table has the new name.",
            "Rename that table, then run `millrace restart`."),
        new Code(
            "MR-TABLES-TABLE-NAME",
            Reaction.STOPS,
            "The collection's rows are in another table than `sink.table` says, or the name is taken.",
            "Set the former name in `sink.table` again, or rename the table as the message says. If the name is taken, choose another one."),
        new Code(
            "MR-TABLES-RECORD",
            Reaction.STOPS,
            "A table `millrace_…` rejects one of Millrace's own records.",
            "Remove the constraint or limit that the message names."));
  }
}
