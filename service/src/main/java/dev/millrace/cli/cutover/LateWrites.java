package dev.millrace.cli.cutover;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.Cutover;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Looks for writes to the source after a completed cut-over, when the command is run again. */
final class LateWrites {
  private static final String NOT_CHECKED = "not checked: writes to the source after ";

  private LateWrites() {}

  /**
   * Checks that the source has no such writes. If the check is not possible, it only prints a note,
   * because the source may have been shut down.
   *
   * @throws CommandFailure if it finds a write
   */
  static void requireNoWrites(
      Cutover cutover, Supplier<SourceWrites> writes, Consumer<String> print) {
    try {
      cutover
          .completion()
          .ifPresentOrElse(
              it -> requireNoWrites(it, writes.get(), print),
              () ->
                  print.accept(
                      NOT_CHECKED + "the cut-over, because its record is of an older version"));
    } catch (MillraceException e) {
      print.accept(
          NOT_CHECKED
              + "the cut-over: "
              + (e.failure() instanceof Failure.PositionLost
                  ? "the oplog no longer reaches back to it"
                  : e.failure().message()));
    }
  }

  private static void requireNoWrites(
      Cutover.Completion completion, SourceWrites writes, Consumer<String> print) {
    List<String> found = new ArrayList<>();
    if (writes.after(completion) instanceof SourceWrites.Result.Some(String what)) {
      found.add(what);
    }
    completion.grown().forEach(it -> found.add("the number of documents has grown in " + it));
    if (!found.isEmpty()) {
      throw CutoverSteps.failure(
          CutoverCodes.LATE_WRITES,
          "the target may lack writes that the source got after the cut-over",
          found);
    }
    completion
        .wayBackSince()
        .ifPresent(time ->
            print.accept(
                NOT_CHECKED
                    + "the way back started at %s. To find them, run `millrace verify` with its file"
                        .formatted(ClusterTime.iso(time))));
  }
}
