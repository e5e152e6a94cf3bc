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
            Reaction.CONTINUES,
            "A selected collection does not exist, or the user may not see it. The target keeps its rows. The run fails if all selected collections are missing and the state has a bookmark of one. `--test` fails for any missing collection.",
            "Correct the server in the config, the catalog, or the user's role. If the collection was dropped on purpose, deselect it, or remove its bookmark from the state."),
        new Code(
            "MR-TAP-REPLACED",
            Reaction.RETRIES,
            "A collection was dropped or replaced while the tap read it. The tap begins again, and gives up after five minutes without getting further.",
            "Run the tap while the collection is not being replaced."),
        new Code(
            "MR-TAP-REFUSED",
            Reaction.REFUSES,
            "MongoDB cannot read a collection as the catalog asks, or does not let the user read it.",
            "Correct the catalog, or grant the privilege that the message names."),
        new Code(
            "MR-TAP-VALUES",
            Reaction.CONTINUES,
            "The target gets some values of a field changed, as text, in a further column, or not at all, because they do not fit the schema.",
            "Correct the documents, or declare the field as a string in the catalog."),
        new Code(
            "MR-TAP-FIELDS",
            Reaction.CONTINUES,
            "The catalog's selection leaves out fields that you may expect, the schema lacks the key or has no room for all fields, it gets a field that the rows of earlier runs lack, or an undeclared field has values of several types.",
            "If you need the fields that the message names, select or declare them, and run a full refresh."),
        new Code(
            "MR-TAP-KEY",
            Reaction.CONTINUES,
            "Some documents lack the replication key, or have it with another type. Later runs miss them, or read everything again.",
            "Give all documents a key of one type, or use `LOG_BASED`."),
        new Code(
            "MR-TAP-FULL-READ",
            Reaction.CONTINUES,
            "The tap reads a whole collection, because MongoDB reports no changes for its documents.",
            "Nothing."),
        new Code(
            "MR-TAP-DELETES",
            Reaction.CONTINUES,
            "The tap tells the target to DELETE all rows of a stream, because the change stream reports that its collection was dropped or renamed.",
            "If the collection has a new name, select that in the catalog."),
        new Code(
            "MR-TAP-RENAMED",
            Reaction.CONTINUES,
            "A stream has another name than in the last run, so its former table gets no more changes.",
            "To keep that table, correct the setting that the message names."));
  }
}
