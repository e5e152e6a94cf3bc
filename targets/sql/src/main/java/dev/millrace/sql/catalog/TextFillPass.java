package dev.millrace.sql.catalog;

import dev.millrace.sql.catalog.PostponedTable.Blocked;
import dev.millrace.sql.catalog.PostponedTable.Continues;
import dev.millrace.sql.catalog.PostponedTable.Outcome;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.UnfilledRows;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.LateColumns;
import dev.millrace.sql.table.MismatchedRows;
import dev.millrace.sql.table.PostponedMessages;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TextValues;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One pass through a table that a version before 2.0 has written, with a {@link TextFill} for each
 * page of its rows. Each step is one transaction, which also stores how far the pass has come.
 */
public final class TextFillPass {
  private final Catalog tables;
  private final CatalogParts parts;
  private final PostponedChanges postponed;
  private final DocumentCells documents;
  private final PostponedMessages messages;
  private final String name;

  private int size = UnfilledRows.PAGE;

  /** The ids that the step which is not committed yet fills. */
  private List<String> open = List.of();

  /** The id of a row that the table has rejected, until the pass has moved beyond it. */
  private Optional<String> rejected = Optional.empty();

  private boolean hasRejections;

  TextFillPass(Catalog tables, DocumentCells documents, String name) {
    this.tables = tables;
    this.parts = tables.parts();
    this.postponed = parts.postponed();
    this.documents = documents;
    this.messages = new PostponedMessages(parts.dialect(), name);
    this.name = name;
  }

  /**
   * Postpones a pass for these tables of collections, and for their child tables and histories. It
   * reads none of them, so that a locked table cannot delay the start.
   */
  public static void postpone(CatalogParts parts, Collection<String> parents) throws SQLException {
    Set<String> names = new HashSet<>(parents);
    for (RelatedTables.Related each :
        new RelatedTables(parts.dialect(), parts.connection()).all()) {
      if (names.contains(each.table())) {
        names.add(each.name());
      }
    }
    for (Map.Entry<String, List<FieldColumn>> each :
        new ColumnCatalog(parts.dialect(), parts.connection()).all().entrySet()) {
      if (names.contains(each.getKey())
          && each.getValue().stream().anyMatch(TextValues::areReadBy)) {
        parts.postponed().postponeTextFill(each.getKey(), LateColumns.UNDER_WAY);
      }
    }
  }

  /** Takes the next step; empty if the table has no such work left. */
  Optional<Outcome> step(TableOwner owner) throws SQLException {
    PostponedChanges.Progress progress = postponed.textFill(name).orElse(null);
    if (progress == null) {
      return Optional.empty();
    }
    TextFill fill = new TextFill(parts, owner, documents);
    MismatchedRows.Page page =
        fill.hasColumns()
            ? tables
                .mismatchedRows()
                .page(
                    parts.connection(),
                    name,
                    owner.isChildTable() ? ChildTables.PARENT : "id",
                    progress.after(),
                    fill::mayFill)
            : MismatchedRows.Page.END;
    if (page.last() == null) {
      postponed.removeTextFill(name);
      return Optional.empty();
    }
    String last = page.last();
    List<String> ids = page.keys();
    if (!ids.isEmpty() && rejected.equals(Optional.of(ids.getFirst()))) {
      last = ids.getFirst();
    } else if (!ids.isEmpty()) {
      open = ids.subList(0, Math.min(size, ids.size()));
      open = fill.fill(open);
      last = open.size() < ids.size() ? open.getLast() : last;
    }
    postponed.advanceTextFill(name, last);
    for (FieldColumn column : fill.filled()) {
      // Warn before the commit, so that a kill cannot come between the values and the warning.
      parts.warnings().add(messages.filledFromText(column));
    }
    return Optional.of(new Continues(messages.readingText()));
  }

  void committed() {
    if (!open.isEmpty()) {
      size = Math.min(UnfilledRows.PAGE, 2 * size);
      open = List.of();
    }
  }

  /**
   * Handles a step that was rolled back; empty if it has not failed at filling rows. Halves the
   * number of rows until a single one fails. That one keeps its missing values, which is no worse
   * than before.
   */
  Optional<Outcome> failed(Refusal why, TableError error) {
    List<String> ids = open;
    open = List.of();
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    if (error == TableError.TABLE
        || error == TableError.LOCK
        || error == TableError.PASSING
        || (error == TableError.TIME_LIMIT && ids.size() == 1)) {
      return Optional.of(new Blocked(why, messages.failed(why), true));
    }
    size = Math.max(1, ids.size() / 2);
    if (ids.size() == 1) {
      rejected = Optional.of(ids.getFirst());
      // A trigger can have another message for each row, and one warning is enough.
      if (!hasRejections) {
        parts.warnings().add(messages.textRejected(why));
      }
      hasRejections = true;
    }
    return Optional.of(new Continues(messages.readingText()));
  }
}
