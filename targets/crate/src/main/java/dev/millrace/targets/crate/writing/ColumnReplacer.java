package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.StoredDocuments;
import dev.millrace.targets.crate.tables.TableDefinition;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.values.TypeSurvey;
import dev.millrace.targets.crate.values.Value;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives columns of a native table another type while the pipeline runs. Queries see the old column
 * until the new one is complete.
 *
 * <ol>
 *   <li>A successor of the new type is added, and each row with the field gets its value there too.
 *   <li>The old column gets a temporary name, and the successor takes its name.
 *   <li>The old column is dropped.
 * </ol>
 *
 * <p>One of them has all values at all times. After an interruption, {@link #recover} leaves only
 * that one. The batch that needed the new type was not confirmed, so it arrives again.
 */
final class ColumnReplacer {
  private static final Logger LOG = LoggerFactory.getLogger(ColumnReplacer.class);

  private final CrateClient client;
  private final CrateTable table;
  private final CrateSettings config;
  private final Runnable requireTerm;

  /**
   * @param requireTerm throws if a newer leader has taken over, which drops the successors
   */
  ColumnReplacer(CrateClient client, CrateTable table, CrateSettings config, Runnable requireTerm) {
    this.client = client;
    this.table = table;
    this.config = config;
    this.requireTerm = requireTerm;
  }

  /**
   * Returns the paths that can get another type without a loss for rows or a user's definitions.
   */
  List<List<String>> replaceable(List<List<String>> paths) {
    // Rewriting a row of a partitioned table deletes it first, so a crash would lose the row.
    if (paths.isEmpty() || table.isPartitioned()) {
      return List.of();
    }
    String definition = TableDefinition.of(client, config.schema(), table.name()).sql();
    return paths.stream()
        .filter(it -> !new ColumnChange(it, Column.NEW).isCustomizedIn(definition))
        .toList();
  }

  /** Counts the values of all stored rows. */
  void addRowsTo(TypeSurvey survey) {
    rows().forEach(row -> survey.add(row.typedJson(table.data()), config.tables().json(), false));
  }

  /** Leaves the columns as they are if the table has no room for successors, or rejects a row. */
  void replace(List<ColumnChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    for (ColumnChange change : changes) {
      LOG.info(
          "column {} of table {} becomes {}; the pipeline waits until its rows are rewritten",
          change.column(),
          table.name(),
          change.type().sql());
    }
    new NewColumns(client, table)
        .add(
            changes.stream()
                .map(it ->
                    new NewColumns.Addition(it.successor(), it.type(), new TypeSurvey(), false))
                .toList());
    if (changes.stream().allMatch(it -> table.data().at(it.successor()).isPresent())
        && fillSuccessors(changes)) {
      table.refresh();
      for (ColumnChange change : changes) {
        requireTerm.run();
        // Renaming first keeps the old values if a newer leader has just dropped the successor.
        rename(change.path(), change.predecessor());
        rename(change.successor(), change.path());
      }
      table.reloadColumns();
    }
    requireTerm.run();
    recover();
  }

  private boolean fillSuccessors(List<ColumnChange> changes) {
    BulkWriter bulk = new BulkWriter(client, table);
    StoredDocuments rows = rows();
    for (List<Document> batch = rows.next(); !batch.isEmpty(); batch = rows.next()) {
      List<Document> filled =
          batch.stream().flatMap(row -> withSuccessors(row, changes).stream()).toList();
      requireTerm.run();
      if (!bulk.rewrite(filled)) {
        return false;
      }
    }
    return true;
  }

  /** Returns empty for a row that has none of the fields. */
  private Optional<Document> withSuccessors(Document row, List<ColumnChange> changes) {
    byte[] whole = row.typedJson(table.data());
    Value original = Value.parse(whole);
    Value copied = original;
    for (ColumnChange change : changes) {
      copied = change.copiedIn(copied);
    }
    if (row.data() == null || copied.equals(original)) {
      return Optional.empty();
    }
    TableForm.Fitted fitted =
        table.form(config.tables().json()).fit(copied.json(), null, /* hasRoom= */ false);
    return Optional.of(
        new Document(
            row.oid(),
            row.version(),
            whole,
            fitted.fit().data(),
            row.isMisfit() || fitted.needsOriginal(),
            row.deletedAt(),
            null));
  }

  private StoredDocuments rows() {
    return new StoredDocuments(client, table, table.columns(), StoredDocuments.ALL);
  }

  /**
   * Removes the temporary columns. An old column that no successor has replaced gets its name back.
   */
  void recover() {
    List<List<String>> temporary = ColumnChange.temporaryIn(List.of(), table.data());
    for (List<String> path : temporary) {
      Optional<List<String>> vacant =
          ColumnChange.nameOfPredecessor(path).filter(it -> table.data().at(it).isEmpty());
      if (vacant.isPresent()) {
        rename(path, vacant.get());
      } else {
        alter("DROP COLUMN data" + Names.subscripts(path));
        table.regainRoomOf(table.data().at(path).orElseThrow().count());
      }
    }
    if (!temporary.isEmpty()) {
      table.reloadColumns();
    }
  }

  private void rename(List<String> from, List<String> to) {
    alter("RENAME COLUMN data%s TO data%s".formatted(Names.subscripts(from), Names.subscripts(to)));
  }

  private void alter(String clause) {
    client.run(
        "changing a column of",
        table.name(),
        "ALTER TABLE %s %s".formatted(table.quoted(), clause));
  }
}
