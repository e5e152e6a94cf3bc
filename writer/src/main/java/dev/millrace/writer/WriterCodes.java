package dev.millrace.writer;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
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
        SharedExplanation.UNKNOWN_TABLE_ERROR.of("MR-TABLES"),
        SharedExplanation.CLOSED.of("MR-TABLES-CLOSED"),
        new Code(
            "MR-TABLES-MISFIT",
            Reaction.REJECTS,
            "A table does not accept a document.",
            "Change the table or the document."),
        SharedExplanation.SUSPENDED.of("MR-TABLES-SUSPENDED"),
        SharedExplanation.TABLE_GONE.of("MR-TABLES-TABLE-GONE"),
        new Code(
            "MR-TABLES-TABLE",
            Reaction.STOPS,
            "Another program's table has a renamed collection's new name.",
            "Rename that table, then run `millrace restart`."),
        SharedExplanation.TABLE_NAME.of("MR-TABLES-TABLE-NAME"),
        new Code(
            "MR-TABLES-RECORD",
            Reaction.STOPS,
            "A table `millrace_…` rejects one of Millrace's own records.",
            "Remove the constraint or limit that the message names."));
  }
}
