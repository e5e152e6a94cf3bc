package dev.millrace.tap;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of the Singer tap. */
public final class TapCodes implements CodeSection {
  @Override
  public String title() {
    return "Singer tap";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-TAP-STATE",
            Reaction.REFUSES,
            "A value in the state file cannot be read.",
            "Remove the stream's bookmark from the state. The next run reads the stream"
                + " completely."),
        new Code(
            "MR-TAP-NOTHING",
            Reaction.CONTINUES,
            "The catalog selects no stream.",
            "Set `selected: true` in the metadata of a stream."),
        new Code(
            "MR-TAP-STOPPED",
            Reaction.STOPS,
            "Ctrl-C or SIGTERM ended the tap before it had delivered all data.",
            "Run it again with the last state that the target has printed."),
        new Code(
            "MR-TAP-MISSING",
            Reaction.REFUSES,
            "A selected collection does not exist, or the user may not see it.",
            "Correct the catalog, or the user's role."),
        new Code(
            "MR-TAP-REPLACED",
            Reaction.RETRIES,
            "A collection was dropped or replaced while the tap read it. The tap begins again, and gives up after five minutes without getting further.",
            "Run the tap while the collection is not being replaced."),
        new Code(
            "MR-TAP-REFUSED",
            Reaction.REFUSES,
            "MongoDB cannot read a collection as the catalog asks, or does not let the user read it.",
            "Correct the catalog, or grant the privilege that the message names."));
  }
}
