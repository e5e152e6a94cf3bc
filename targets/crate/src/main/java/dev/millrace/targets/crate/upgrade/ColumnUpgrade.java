package dev.millrace.targets.crate.upgrade;

import dev.millrace.internal.log.Warning;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Failure;
import dev.millrace.table.ColumnType;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.LackingFields;
import dev.millrace.targets.crate.tables.StoredDocuments;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableDefinition;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.DocumentFitter;
import dev.millrace.targets.crate.values.FieldSurvey;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.values.Value;
import dev.millrace.targets.crate.writing.BulkWriter;
import dev.millrace.targets.crate.writing.ColumnChange;
import dev.millrace.targets.crate.writing.SingleRowWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Changes the types of the columns of a table that is not native, and fills in the values that the
 * old types could not hold.
 *
 * <ol>
 *   <li>Each row is written with its whole document in {@code data_misfit}, and with its values in
 *       temporary columns of the new types.
 *   <li>The temporary columns replace the old ones.
 *   <li>Each row's {@code data} is rebuilt from {@code data_misfit}.
 * </ol>
 *
 * <p>Every row has its whole document at all times, so no progress needs to be stored. After an
 * interruption the pipeline can run, and the next upgrade plans again from the rows.
 */
final class ColumnUpgrade implements RowUpgrade {
  private final CrateClient client;
  private final CrateTable table;
  private final TableColumns columns;
  private final JsonMode mode;
  private final FieldSurvey survey;
  private final List<ColumnChange> changes = new ArrayList<>();
  private final List<String> cleanup = new ArrayList<>();
  private final StoredDocuments toCopy;
  private final StoredDocuments toRefill;
  private long rows;
  private long misfitRows;
  private long bytes;

  /** How often each row is written: twice for a change of type. */
  private int passes = 1;

  private final RowProgress progress = new RowProgress();

  ColumnUpgrade(CrateClient client, CrateTable table, TableColumns columns, JsonMode mode) {
    this.client = client;
    this.table = table;
    this.columns = columns;
    this.mode = mode;
    this.survey = new FieldSurvey(mode, TableColumns.DATA);
    this.toCopy = documents(StoredDocuments.ALL);
    this.toRefill = documents(StoredDocuments.MISFITS);
  }

  private StoredDocuments documents(String condition) {
    return new StoredDocuments(client, table, columns, condition);
  }

  @Override
  public boolean plan(Set<List<String>> retypes, TableDefinition definition) {
    ColumnChange.temporaryIn(List.of(), table.data())
        .forEach(it ->
            cleanup.add(
                "ALTER TABLE %s DROP COLUMN data%s"
                    .formatted(table.quoted(), Names.subscripts(it))));
    if (documents(StoredDocuments.MISFITS).next().isEmpty()) {
      return !cleanup.isEmpty();
    }
    if (table.isPartitioned()) {
      // Keep the column types of a partitioned table: rewriting a row there deletes it first, so a
      // crash would lose the row.
      Warning.of(
              "MR-CRATE-MISMATCH",
              "table {table} keeps its types, because it is partitioned",
              table.name())
          .advice("If it lacks values, change its columns and run `millrace snapshot`")
          .risk(Warning.Risk.MISSES_VALUES)
          .log(ColumnUpgrade.class);
      return !cleanup.isEmpty();
    }
    documents(StoredDocuments.ALL)
        .forEach(row -> {
          Value document = Value.parse(row.json());
          if (row.deletedAt() == null) {
            survey.add(document);
          } else {
            survey.addSoftDeleted(document);
          }
          rows++;
          misfitRows += row.isMisfit() ? 1 : 0;
          bytes += row.json().length;
        });
    chooseChanges(retypes, definition.sql());
    passes = changes.isEmpty() ? 1 : 2;
    return !cleanup.isEmpty() || !changes.isEmpty() || canRefill();
  }

  private void chooseChanges(Set<List<String>> retypes, String definition) {
    for (ColumnChange change : ColumnChange.neededIn(List.of(), table.data(), survey, retypes)) {
      if (change.isCustomizedIn(definition)) {
        Warning.of(
                "MR-CRATE-MISMATCH",
                "column {column} of table {table} keeps its type and still lacks values, because you have defined an index, a constraint or a generated column on it",
                change.column(),
                table.name())
            .advice("Create the table again with another type")
            .risk(Warning.Risk.MISSES_VALUES)
            .log(ColumnUpgrade.class);
      } else {
        changes.add(change);
      }
    }
  }

  private boolean canRefill() {
    StoredDocuments misfits = documents(StoredDocuments.MISFITS);
    for (List<Document> batch = misfits.next(); !batch.isEmpty(); batch = misfits.next()) {
      if (!refilled(batch).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean achieves(List<String> path, ColumnType type) {
    Column column = table.data();
    FieldSurvey values = survey;
    for (String name : path) {
      column = column.child(name);
      if (column == null) {
        return true;
      }
      values = values.children().getOrDefault(name, new FieldSurvey(mode, name));
    }
    Column result =
        changes.stream()
            .filter(it -> it.path().equals(path))
            .map(ColumnChange::type)
            .findFirst()
            .orElse(column);
    return values.suits(result) && RowUpgrade.hasType(result, type);
  }

  /** The rows to write: all for a change of type, otherwise those with {@code data_misfit}. */
  @Override
  public long rows() {
    return changes.isEmpty() ? misfitRows : rows;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public List<String> statements() {
    List<String> statements = new ArrayList<>(cleanup);
    changes.forEach(change -> statements.addAll(change.statements(table.quoted())));
    return statements;
  }

  @Override
  public long step() {
    return progress.advance(passes, this::writeBatch);
  }

  /** Returns the number of rows that it has handled; 0 at the end. */
  private long writeBatch() {
    alter(cleanup);
    cleanup.clear();
    if (!changes.isEmpty()) {
      List<Document> batch = toCopy.next();
      if (!batch.isEmpty()) {
        copy(batch);
        return batch.size();
      }
      table.refresh();
      alter(statements());
      changes.clear();
    }
    List<Document> batch = toRefill.next();
    // A row that the server rejects stays as it is, and verify reports what it lacks.
    write(refilled(batch));
    if (batch.isEmpty()) {
      table.refresh();
    }
    return batch.size();
  }

  private void alter(List<String> statements) {
    if (!statements.isEmpty()) {
      statements.forEach(sql -> client.run("changing a column of", table.name(), sql));
      table.reloadColumns();
    }
  }

  private void copy(List<Document> batch) {
    TableForm complete =
        new TableForm(table.data().completedBy(successorsOnly()), mode, /* isNative= */ false);
    // Skip rows without data: the server has rejected their whole document, and would again.
    write(
            batch.stream()
                .filter(row -> row.data() != null)
                .map(row -> withSuccessors(row, complete))
                .toList())
        .ifPresent(reason -> {
          throw Failure.fatal(
              "MR-CRATE-REFUSED",
              "table %s rejected a row with the new columns (%s), so it keeps its types. Check its constraints and its limit of columns, then run the command again"
                  .formatted(table.name(), reason));
        });
  }

  private Column successorsOnly() {
    Column successors = Column.of("object", "dynamic");
    changes.forEach(it -> successors.put(Reply.JSON.valueToTree(it.successor()), it.type()));
    return successors;
  }

  private Document withSuccessors(Document row, TableForm planned) {
    Value document = Value.parse(row.json());
    for (ColumnChange change : changes) {
      document = change.copiedIn(document);
    }
    return row.with(planned.rewriteAndFit(document.json(), false).fit().data());
  }

  /** Returns the new state of the rows that gain a value or no longer need {@code data_misfit}. */
  private List<Document> refilled(List<Document> batch) {
    Column complete = table.data().completedBy(survey.column());
    boolean hasRoom = table.hasRoomFor(complete.count() - table.data().count());
    TableForm planned =
        new TableForm(hasRoom ? complete : table.data(), mode, /* isNative= */ false);
    List<Document> better = new ArrayList<>();
    for (Document row : batch) {
      Document next = table.storable(row.with(planned.rewriteAndFit(row.json(), hasRoom)));
      if (!next.isMisfit()
          || !LackingFields.of(next, planned).equals(LackingFields.of(row, planned))) {
        better.add(next);
      }
    }
    return better;
  }

  /**
   * Writes the documents, and returns the reason for the first rejection, if any. Unlike {@code
   * RowWriter}, it never removes a rejected row or value.
   */
  private Optional<String> write(List<Document> documents) {
    List<String> reasons = new ArrayList<>();
    List<Document> bulk = new ArrayList<>();
    for (Document document : documents) {
      Optional<String> rejection = Optional.empty();
      if (DocumentFitter.of(document.fitting(), table.data(), true).newColumns() > 0) {
        // A new column's type may alter a value, so this first write also stores the whole
        // document in data_misfit.
        rejection = new SingleRowWriter(client, table).write(document.with(document.data()));
        table.reloadColumns();
      }
      rejection.ifPresentOrElse(reasons::add, () -> bulk.add(document));
    }
    new BulkWriter(client, table).write(bulk).forEach(it -> reasons.add(it.reason()));
    return reasons.stream().findFirst();
  }
}
