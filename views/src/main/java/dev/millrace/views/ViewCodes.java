package dev.millrace.views;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The error codes of live views. */
public final class ViewCodes implements CodeSection {
  @Override
  public String title() {
    return "Live views";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-VIEW-REFUSED",
            Reaction.STOPS,
            "The view's stages are invalid, or the user may not read its collections. If the pipeline has run before, the view keeps its rows, and the others continue.",
            "Correct the stage, or grant the role `read`."),
        new Code(
            "MR-VIEW-ABSENT",
            Reaction.STOPS,
            "The view does not exist. If the pipeline has run before, the view keeps its rows, and the others continue.",
            "Create the view, or correct `source.views`."),
        new Code(
            "MR-VIEW-PRIVATE",
            Reaction.STOPS,
            "A view could deliver a private value under another name, or a private rule names nothing that the pipeline reads.",
            "Remove the field from the view, or make it private under the view's name and path."),
        new Code(
            "MR-VIEW-INDEX",
            Reaction.CONTINUES,
            "A view is slow, because no index serves a join or the search for a group.",
            "Create the message's index, or change the join."),
        new Code(
            "MR-VIEW-ORDER",
            Reaction.CONTINUES,
            "An operator such as `$first` chooses among unordered documents. MongoDB can choose differently for one group than for the whole view, and `verify` then reports the row.",
            "End the `$sort` or `sortBy`, and its index, with `_id`. That is unnecessary if documents never tie, or agree in the chosen values."),
        new Code(
            "MR-VIEW-SNAPSHOT",
            Reaction.CONTINUES,
            "Millrace cannot find the rows that a change affects, so the view gets a new snapshot. Its rows stay readable meanwhile.",
            "If it recurs after outages, enable pre-images."),
        new Code(
            "MR-VIEW-WHOLE",
            Reaction.CONTINUES,
            "Millrace cannot find the rows or groups that a change affects. After a pause it reads the whole view, and writes the rows that differ.",
            "If it recurs for a large view, enable pre-images, or correct the documents in the message."),
        new Code(
            "MR-VIEW-TOTALS",
            Reaction.CONTINUES,
            "Millrace no longer keeps a view by differences: its totals were wrong, loaded too slowly, or met an error. It reads the view by group or whole, until the view is redefined or the process ends. The table stays right, but MongoDB works more.",
            "Index the key of the view's `$group`. For slow loads, raise MongoDB's `minSnapshotHistoryWindowInSeconds`. Otherwise report the view's stages and indexes."),
        new Code(
            "MR-VIEW-SLOW",
            Reaction.CONTINUES,
            "A row becomes a dead letter, because MongoDB needs more than 25 s for it.",
            "Create the indexes that `millrace check` names, or exclude the document with a `$match`."),
        new Code(
            "MR-VIEW-FAILS",
            Reaction.CONTINUES,
            "A view keeps its old rows, because its query fails, as in a division by zero, or takes over two hours. Millrace tries again every 30 s, or less often if the query is slow.",
            "Run `db.VIEW.find().itcount()` in mongosh, and correct the view or the document."),
        new Code(
            "MR-VIEW-DISK",
            Reaction.AWAITS_PERSON,
            "Millrace cannot write its temporary copy of a view's rows.",
            "Free space, or set `JAVA_OPTS=-Djava.io.tmpdir=FOLDER`."),
        new Code(
            "MR-VIEW-CHANGED",
            Reaction.RETRIES,
            "A view was redefined or dropped, has several rows for one document, or cannot be kept by differences. The pipeline restarts, usually with a new snapshot of it.",
            "If `verify` reports it, run that again."),
        new Code(
            "MR-VIEW-ROW",
            Reaction.CONTINUES,
            "MongoDB cannot compute a row, which becomes a dead letter, or stops a target that has none. Millrace hides MongoDB's message, because it can quote a value.",
            "Query the view for this `_id`, and correct the document or the view."));
  }
}
