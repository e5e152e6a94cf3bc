package dev.millrace.cli.cutover;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of {@code millrace cutover}. */
public final class CutoverCodes implements CodeSection {
  static final String TARGET = "MR-CUTOVER-TARGET";
  static final String WRITES = "MR-CUTOVER-WRITES";
  static final String BEHIND = "MR-CUTOVER-BEHIND";
  static final String INCOMPLETE = "MR-CUTOVER-INCOMPLETE";
  static final String LATE_WRITES = "MR-CUTOVER-LATE-WRITES";
  static final String UNFINISHED = "MR-CUTOVER-UNFINISHED";
  static final String OTHER_MOVE = "MR-CUTOVER-OTHER-MOVE";
  static final String UNCHECKED = "MR-CUTOVER-UNCHECKED";

  @Override
  public String title() {
    return "`cutover`";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            TARGET,
            Reaction.REFUSES,
            "The pipeline's target cannot replace the source.",
            "Compare it with `millrace verify`, then stop the pipeline with `millrace stop`."),
        new Code(
            WRITES,
            Reaction.REFUSES,
            "A program still writes to the source, or has an open transaction. A transaction counts after 5 s, in a sharded cluster also on another database. Deletes of expired documents do not count. The pipeline has not ended.",
            "Stop all writers of the source, then run `millrace cutover` again."),
        new Code(
            BEHIND,
            Reaction.REFUSES,
            "Snapshots or changes were not delivered in time. The pipeline has not ended.",
            "See `millrace status`. Run `millrace cutover` again, if necessary with a longer `--wait`."),
        new Code(
            INCOMPLETE,
            Reaction.REFUSES,
            "The target differs from the source, or cannot get one of its definitions. The pipeline has not ended.",
            "Resolve the listed problems, then run `millrace cutover` again."),
        new Code(
            LATE_WRITES,
            Reaction.STOPS,
            "The source was written to after the cut-over had ended the pipeline, or its oplog no longer shows that it was not. The target lacks such writes.",
            "Stop the writer. Repeat its writes in the target or accept their loss, then add `--ignore-late-writes`. If no application uses the target yet, you can move again with a new pipeline name and empty target databases."),
        new Code(
            OTHER_MOVE,
            Reaction.REFUSES,
            "A cut-over has ended a pipeline of this name that had another source or other settings. Nothing was moved with the present configuration.",
            "Give the new move another pipeline `name`, and start it with `millrace run`. For the earlier move, use its configuration."),
        new Code(
            UNCHECKED,
            Reaction.REFUSES,
            "The cut-over is complete, but Millrace cannot check whether the source was written to since.",
            "Make the source readable, and run `millrace cutover` again. To print the stored result without this check, add `--ignore-late-writes`."),
        new Code(
            UNFINISHED,
            Reaction.STOPS,
            "The pipeline has ended, but the target does not have all definitions of the source yet.",
            "Do not use the target yet. Resolve the listed problems, then run `millrace cutover` again."));
  }
}
