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
            "This kind of target cannot replace the source.",
            "Use `millrace verify`, then `millrace stop`."),
        new Code(
            WRITES,
            Reaction.REFUSES,
            "A program still writes to the source, or has a transaction open for over 5 s. In a sharded cluster, transactions of other databases count too. Deletes of expired documents do not count.",
            "Stop all writers of the source, then run `millrace cutover` again."),
        new Code(
            BEHIND,
            Reaction.REFUSES,
            "Snapshots or changes were not delivered in time.",
            "See `millrace status`. Repeat `millrace cutover`, if necessary with a longer `--wait`."),
        new Code(
            INCOMPLETE,
            Reaction.REFUSES,
            "The target differs from the source, or cannot get one of its definitions.",
            "Resolve the listed problems, then run `millrace cutover` again."),
        new Code(
            LATE_WRITES,
            Reaction.STOPS,
            "The target lacks writes that the source got after the cut-over, or the oplog no longer rules them out.",
            "Stop the writer. Repeat its writes in the target or accept their loss, then add `--ignore-late-writes`. If the target is still unused, you can move again with a new pipeline name and empty databases."),
        new Code(
            OTHER_MOVE,
            Reaction.REFUSES,
            "A cut-over has ended a pipeline of this name with another source or other settings. This configuration has moved nothing.",
            "Give the new pipeline another `name`, and start it with `millrace run`. For the earlier move, use its configuration."),
        new Code(
            UNCHECKED,
            Reaction.REFUSES,
            "The cut-over is complete, but Millrace cannot check the source for later writes.",
            "Make the source readable, and repeat `millrace cutover`. To skip this check, add `--ignore-late-writes`."),
        new Code(
            UNFINISHED,
            Reaction.STOPS,
            "The pipeline has ended, but the target still lacks definitions of the source.",
            "Do not use the target yet. Resolve the listed problems, then run `millrace cutover` again."));
  }
}
