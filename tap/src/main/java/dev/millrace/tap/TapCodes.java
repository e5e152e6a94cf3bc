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
            "Remove the stream's bookmark, so that the next run reads it completely."),
        new Code(
            "MR-TAP-NOTHING",
            Reaction.CONTINUES,
            "The catalog selects no stream.",
            "Set `selected: true` in the metadata of a stream."),
        new Code(
            "MR-TAP-STOPPED",
            Reaction.STOPS,
            "Ctrl-C or SIGTERM ended the tap early.",
            "Run it again with the last state that the target has printed."),
        new Code(
            "MR-TAP-MISSING",
            Reaction.CONTINUES,
            "A selected collection does not exist, or the user may not see it. The target keeps its rows. The run fails if all are missing and one has a bookmark; `--test` fails for any.",
            "Correct the server, the catalog or the role. After an intended drop, deselect the collection, or remove its bookmark."),
        new Code(
            "MR-TAP-REPLACED",
            Reaction.RETRIES,
            "A collection was dropped or replaced during a read. The tap begins again, and gives up after five minutes without progress.",
            "Run the tap at another time."),
        new Code(
            "MR-TAP-REFUSED",
            Reaction.REFUSES,
            "MongoDB cannot read a collection as the catalog asks, or the user lacks a privilege.",
            "Correct the catalog, or grant the privilege."),
        new Code(
            "MR-TAP-VALUES",
            Reaction.CONTINUES,
            "Values that do not fit the schema arrive changed, as text, in a further column, or not at all.",
            "Correct the documents, or declare the field as a string in the catalog."),
        new Code(
            "MR-TAP-FIELDS",
            Reaction.CONTINUES,
            "The catalog leaves out fields that you may expect, or the schema lacks the key or has no room. Or earlier rows lack a new field, or an undeclared field has several types.",
            "Select or declare the fields that you need, and run a full refresh."),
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
            "The target will DELETE all rows of a stream, because its collection was dropped or renamed.",
            "After a rename, select the new name in the catalog."),
        new Code(
            "MR-TAP-RENAMED",
            Reaction.CONTINUES,
            "A stream has a new name, so its former table gets no more changes.",
            "To keep that table, correct the setting that the message names."));
  }
}
