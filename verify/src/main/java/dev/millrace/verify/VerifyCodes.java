package dev.millrace.verify;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of comparing source and target. */
public final class VerifyCodes implements CodeSection {
  @Override
  public String title() {
    return "`verify`";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-VERIFY-LOG",
            Reaction.REFUSES,
            "A log of changes has no current state to compare.",
            "Nothing."),
        new Code(
            "MR-VERIFY-SCOPE",
            Reaction.REFUSES,
            "Collections, operations, filter, projection or private fields have changed since the last run.",
            "Start the pipeline with them first."),
        new Code(
            "MR-VERIFY-REFUSED",
            Reaction.REFUSES,
            "The user lacks a privilege, or the collection's collation matches other documents too.",
            "Grant the privilege that the message names."),
        new Code(
            "MR-VERIFY-ROW-SIZE",
            Reaction.REFUSES,
            "A row with its child rows is too large to compare with this heap.",
            "Set the heap size of the message. If another program wrote the row, you can delete it."),
        new Code(
            "MR-VERIFY-CHANGED",
            Reaction.REFUSES,
            "A collection was dropped or renamed during a read.",
            "Repeat the command. The audit does so by itself."),
        new Code(
            "MR-VERIFY-NOTHING",
            Reaction.REFUSES,
            "The pipeline never ran, has no collection or no target, or does not replicate a name in `--collections`.",
            "Start it once, or correct the file or the name."));
  }
}
