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
            "The target is a log of changes and has no current state to compare.",
            "Nothing."),
        new Code(
            "MR-VERIFY-SCOPE",
            Reaction.REFUSES,
            "Collections, operations, filter, projection or private fields were changed "
                + "since the pipeline last ran.",
            "Start the pipeline with the new configuration first."),
        new Code(
            "MR-VERIFY-REFUSED",
            Reaction.REFUSES,
            "MongoDB does not return the documents: a privilege is missing, or the "
                + "collection's collation matches others too.",
            "Grant the privilege that the message names."),
        new Code(
            "MR-VERIFY-ROW-SIZE",
            Reaction.REFUSES,
            "One row, with its child rows, is too large to compare with this heap. Delivery continues.",
            "Set the heap size that the message names. If another program wrote the row, you can delete it instead."),
        new Code(
            "MR-VERIFY-CHANGED",
            Reaction.REFUSES,
            "A collection was dropped or renamed in the middle of a read.",
            "Run the command again. The audit tries again by itself."),
        new Code(
            "MR-VERIFY-NOTHING",
            Reaction.REFUSES,
            "The pipeline never ran, has no collection, or its target does not exist. Or `--collections` names a collection that the pipeline does not replicate.",
            "Start the pipeline once, pass the right configuration file, or correct the name."));
  }
}
