package dev.millrace.targets.crate.upgrade;

import dev.millrace.internal.log.Warning;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Failure;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnType;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateError;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.StoredDocuments;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableDefinition;
import dev.millrace.targets.crate.tables.UnfinishedUpgrades;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TypeSurvey;
import dev.millrace.targets.crate.writing.BulkWriter;
import dev.millrace.targets.crate.writing.ColumnChange;
import dev.millrace.targets.crate.writing.MapChoice;
import dev.millrace.targets.crate.writing.MisfitRows;
import dev.millrace.targets.crate.writing.NewColumns;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes a table native, or changes the columns of a native one. It works in the table itself, so
 * that kept rows, a user's columns and the table's settings stay.
 *
 * <ol>
 *   <li>Each row gets its whole document in {@code data_misfit}.
 *   <li>One statement drops all old columns, so the table never has columns of both forms.
 *   <li>The table gets its new columns, and each row's {@code data} is rebuilt from {@code
 *       data_misfit}.
 * </ol>
 *
 * <p>After an interruption, the pipeline can run, {@link UnfinishedUpgrades} warns that {@code
 * data} lacks values, and the next upgrade plans again from the rows.
 */
final class NativeUpgrade implements RowUpgrade {
  private final CrateClient client;
  private final CrateTable table;
  private final JsonMode mode;

  private final NewColumns newColumns;
  private final MisfitRows misfits;
  private final MapChoice maps;
  private final TypeSurvey survey = new TypeSurvey();
  private final List<ColumnChange> replaced = new ArrayList<>();
  private final RowProgress progress = new RowProgress();
  private final StoredDocuments toSave;
  private final StoredDocuments toRefill;
  private boolean rewritesAll;
  private boolean hasNewColumns;
  private long rows;
  private long misfitRows;
  private long bytes;

  /**
   * @param sample shows which numbers are int64 or decimals, which the rows may not
   */
  NativeUpgrade(CrateClient client, CrateTable table, JsonMode mode, List<RawValue> sample) {
    this.client = client;
    this.table = table;
    this.mode = mode;
    boolean hasNumeric = ServerVersion.requireSupported(client).hasNumeric();
    this.newColumns = new NewColumns(client, table);
    this.misfits = new MisfitRows(client, table, mode);
    this.maps = new MapChoice(table, /* isNative= */ true, hasNumeric);
    this.toSave = documents(StoredDocuments.ALL);
    this.toRefill = documents(StoredDocuments.MISFITS);
    sample.forEach(survey::add);
  }

  private StoredDocuments documents(String condition) {
    return new StoredDocuments(client, table, table.columns(), condition);
  }

  @Override
  public boolean plan(Set<List<String>> retypes, TableDefinition definition) {
    boolean isConversion = !table.columns().isNative();
    if (table.isPartitioned()) {
      // Rewriting a row there deletes it first, so a crash would lose the row.
      Warning.of(
              isConversion ? "MR-CRATE-NOT-NATIVE" : "MR-CRATE-MISMATCH",
              "table {table} keeps its types, because it is partitioned",
              table.name())
          .advice("For other types, rename it, create it again, and run `millrace snapshot`")
          .log(NativeUpgrade.class);
      return false;
    }
    documents(StoredDocuments.ALL)
        .forEach(row -> {
          survey.add(row.typedJson(table.data()), mode, row.deletedAt() != null);
          rows++;
          misfitRows += row.isMisfit() ? 1 : 0;
          bytes += row.json().length;
        });
    // Which objects are maps is decided as for a new table.
    var _ = maps.missingIn(newColumns, Column.NEW, survey);
    for (ColumnChange change :
        new NativeChanges(isConversion, maps::columnFor, retypes)
            .in(List.of(), table.data(), survey)) {
      if (!change.isCustomizedIn(definition.sql())
          && table.data().hasDynamicParentOf(change.path())) {
        replaced.add(change);
      } else if (change.type().contains(Column::isWrapper)) {
        Warning.of(
                "MR-CRATE-NOT-NATIVE",
                "table {table} is not converted, because you have defined an index, a constraint, a generated column or a strict object for {column}",
                table.name(),
                change.column())
            .advice("Drop that, and run the command again")
            .log(NativeUpgrade.class);
        replaced.clear();
        return false;
      } else {
        Warning.of(
                "MR-CRATE-MISMATCH",
                "column {column} of table {table} keeps its type, because you have defined an index, a constraint or a generated column on it",
                change.column(),
                table.name())
            .risk(Warning.Risk.MISSES_VALUES)
            .log(NativeUpgrade.class);
      }
    }
    rewritesAll = isConversion || !replaced.isEmpty();
    return rewritesAll
        || isMarked()
        || (misfitRows > 0 && (!newColumns.affordable(additions()).isEmpty() || misfits.canGain()));
  }

  private boolean isMarked() {
    return table.columns().has(UnfinishedUpgrades.MARK);
  }

  private List<NewColumns.Addition> additions() {
    return newColumns.missingIn(remaining(table.data(), List.of()), survey, maps::columnFor);
  }

  private Column remaining(Column column, List<String> path) {
    Map<String, Column> children = new HashMap<>(column.children());
    children.keySet().removeIf(name -> isReplaced(Names.append(path, name)));
    children.replaceAll((name, it) -> remaining(it, Names.append(path, name)));
    return column.with(column.type(), children);
  }

  private boolean isReplaced(List<String> path) {
    return replaced.stream().anyMatch(it -> it.path().equals(path));
  }

  @Override
  public boolean achieves(List<String> path, ColumnType type) {
    TypeSurvey values = survey.at(path);
    Optional<Column> old = table.data().at(path);
    return old.isEmpty()
        || (values.isUniform()
            && maps.columnFor(values)
                .filter(it -> isReplaced(path) || it.sql().equals(old.get().sql()))
                .filter(it -> RowUpgrade.hasType(it, type))
                .isPresent());
  }

  @Override
  public long rows() {
    return rewritesAll ? rows : misfitRows;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public List<String> statements() {
    List<String> statements = new ArrayList<>();
    if (rewritesAll) {
      statements.add("-- First Millrace saves each document in data_misfit");
    }
    clearance().forEach(it -> statements.add(alter(it)));
    if (rows() > 0) {
      additions().forEach(it -> statements.add(alter(it.sql())));
    }
    return statements;
  }

  private void change(String clause) {
    client.run("changing the columns of", table.name(), alter(clause));
  }

  private String alter(String clause) {
    return "ALTER TABLE %s %s".formatted(table.quoted(), clause);
  }

  /** The changes that precede the new columns. */
  private List<String> clearance() {
    List<String> clauses = new ArrayList<>();
    if (!rewritesAll) {
      return clauses;
    }
    // Dropped columns still count towards the limit.
    long limit = table.maxColumns();
    if (table.columns().count() + additions().size() > limit / 2) {
      clauses.add(
          "SET (\"mapping.total_fields.limit\" = %s)".formatted(limit + table.columns().count()));
    }
    if (!isMarked()) {
      clauses.add("ADD COLUMN %s BOOLEAN".formatted(UnfinishedUpgrades.MARK));
    }
    if (!replaced.isEmpty()) {
      clauses.add(
          replaced.stream()
              .map(it -> "DROP COLUMN " + it.column())
              .collect(Collectors.joining(", ")));
    }
    if (!table.columns().isNative()) {
      clauses.add("ADD COLUMN %s BOOLEAN".formatted(TableColumns.NATIVE));
    }
    return clauses;
  }

  @Override
  public long step() {
    return progress.advance(rewritesAll ? 2 : 1, this::writeBatch);
  }

  private long writeBatch() {
    if (!hasNewColumns) {
      List<Document> batch = rewritesAll ? toSave.next() : List.of();
      if (!batch.isEmpty()) {
        save(batch);
        return batch.size();
      }
      changeColumns();
    }
    List<Document> batch = toRefill.next();
    // A row that the server rejects stays as it is, and verify reports what it lacks.
    new BulkWriter(client, table).rewrite(batch.stream().map(misfits::refilled).toList());
    if (batch.isEmpty()) {
      table.refresh();
      if (isMarked()) {
        change("DROP COLUMN " + UnfinishedUpgrades.MARK);
        table.reloadColumns();
      }
    }
    return batch.size();
  }

  private void save(List<Document> batch) {
    List<@Nullable Object[]> updates = new ArrayList<>();
    batch.stream()
        .filter(it -> !it.isMisfit())
        .forEach(it ->
            updates.add(
                new Object[] {
                  it.version(),
                  new String(it.typedJson(table.data()), StandardCharsets.UTF_8),
                  it.oid()
                }));
    if (!updates.isEmpty()) {
      String sql =
          "UPDATE %s SET data_misfit = CASE WHEN coalesce(version, '') = ? THEN ?::TEXT ELSE data_misfit END WHERE oid = ?"
              .formatted(table.quoted());
      client.finish(
          client.begin(Request.bulk(sql, updates)),
          "writing to",
          table.name(),
          CrateError::hasNoReason);
    }
  }

  private void changeColumns() {
    if (rewritesAll && !documents("data IS NOT NULL AND data_misfit IS NULL").next().isEmpty()) {
      throw Failure.fatal(
          "MR-CRATE-REFUSED",
          "table %s keeps its types, because Millrace could not save all its documents in `data_misfit`. Stop other programs that write to it, check its constraints, and run the command again"
              .formatted(table.name()));
    }
    clearance().forEach(this::change);
    replaced.clear();
    table.reloadColumns();
    if (!newColumns.add(additions())) {
      Warning.of(
              "MR-CRATE-COLUMNS",
              "some fields of table {table} are only in data_misfit",
              table.name())
          .advice("Raise its `mapping.total_fields.limit`, and run the command again")
          .log(NativeUpgrade.class);
    }
    hasNewColumns = true;
  }
}
