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
            "The view's stages are not valid, or the user may not read its collections. If that happens to a pipeline that has run, the view keeps its rows, and the other views continue.",
            "Correct the stage that the message names, or grant the role `read`."),
        new Code(
            "MR-VIEW-ABSENT",
            Reaction.STOPS,
            "The database has no view of this name. If a pipeline has run, the view keeps its rows until it exists again, and the other views continue.",
            "Create the view, or correct `source.views`."),
        new Code(
            "MR-VIEW-PRIVATE",
            Reaction.STOPS,
            "A view could deliver a private value under another name, or a rule for private fields names neither a collection nor a view that the pipeline reads.",
            "Remove the field in the view, or make it private under the view's name and path."),
        new Code(
            "MR-VIEW-INDEX",
            Reaction.CONTINUES,
            "No index serves a join of a view, or the search for a group. The view is right, but slow.",
            "Create the index, or change the join, as the message shows."),
        new Code(
            "MR-VIEW-ORDER",
            Reaction.CONTINUES,
            "An operator such as `$first` chooses among documents whose order the view leaves open. MongoDB can choose differently for one group than for the whole view, and `verify` then reports the row.",
            "End the view's `$sort` or `sortBy` with `_id`, and add `_id` to the index that serves it. If the documents of a group never tie, or agree in the chosen values, do nothing."),
        new Code(
            "MR-VIEW-SNAPSHOT",
            Reaction.CONTINUES,
            "Millrace cannot find the rows that a change affects, so the view gets a new snapshot. Its rows stay readable meanwhile.",
            "If it recurs after outages, switch on pre-images, as the message shows."),
        new Code(
            "MR-VIEW-WHOLE",
            Reaction.CONTINUES,
            "Millrace cannot find the rows or groups that a change affects, so it reads the whole view after a pause. It writes only the rows that differ.",
            "If it recurs for a large view, switch on pre-images, or correct the documents that the message describes."),
        new Code(
            "MR-VIEW-TOTALS",
            Reaction.CONTINUES,
            "Millrace has ceased to keep a view by differences, because its totals differed from the view, took too long to load, or met an unexpected error. It reads the view by group or whole, until the view is redefined or the process ends. The table stays right, but a change costs MongoDB more.",
            "Create an index on the key of the view's `$group`, so that Millrace can read it by group. If loads take too long, raise MongoDB's `minSnapshotHistoryWindowInSeconds`. Otherwise please report the view's stages and indexes."),
        new Code(
            "MR-VIEW-SLOW",
            Reaction.CONTINUES,
            "MongoDB needs more than 25 s for the row of one document. The row becomes a dead letter, and the other rows and views continue.",
            "Create the indexes that `millrace check` names, or exclude the document with a `$match`."),
        new Code(
            "MR-VIEW-FAILS",
            Reaction.CONTINUES,
            "A query of the whole view fails, as in a division by zero, or takes over two hours. The view keeps its rows, and the other views continue. Millrace tries again every 30 s, or less often if the query is slow.",
            "Run `db.VIEW.find().itcount()` in mongosh, and correct the view or the document."),
        new Code(
            "MR-VIEW-DISK",
            Reaction.AWAITS_PERSON,
            "Millrace cannot write the temporary file with its copy of a view's rows.",
            "Free space, or choose another folder with `JAVA_OPTS=-Djava.io.tmpdir=FOLDER`."),
        new Code(
            "MR-VIEW-CHANGED",
            Reaction.RETRIES,
            "A view was redefined or dropped, turns out to have several rows for one document, or cannot be kept by differences. The pipeline starts again, usually with a new snapshot of that view.",
            "Nothing. If `verify` reports it, run `verify` again."),
        new Code(
            "MR-VIEW-ROW",
            Reaction.CONTINUES,
            "MongoDB cannot compute one row of a view. It becomes a dead letter, or stops a target that has none. MongoDB's message is left out, because it can quote a value.",
            "Find the row's `_id` in the view with mongosh, and correct the document or the view."));
  }
}
