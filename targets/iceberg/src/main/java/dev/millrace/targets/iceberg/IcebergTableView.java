package dev.millrace.targets.iceberg;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.ExactBson;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingPart;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableParcel;
import dev.millrace.table.TableView;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.targets.iceberg.commit.IndexFile;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.commit.RowHasher;
import dev.millrace.targets.iceberg.commit.RowIndex;
import dev.millrace.targets.iceberg.commit.ValueTable;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.targets.iceberg.table.UnreadTexts;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.ValuesAsText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables for {@code verify} and the audit. Parquet cannot read single rows cheaply, so an
 * index of its own keeps a hash of each whole row. It reads each data file once, and later only the
 * rows that seem to differ.
 */
final class IcebergTableView implements TableView {
  private final IcebergSettings settings;
  private final Lake lake;
  private final ValueTable<LakeState> state;
  private final IndexFile indexFile;
  private final TableParcel.Form form;
  private final JsonBuffer json = new JsonBuffer();

  /** The columns that documents are converted to: those of the last read of their table. */
  private final Map<Namespace, Optional<RowFormat>> formats = new HashMap<>();

  private final Set<String> checkedTables = new HashSet<>();

  /** The fields with {@link UnreadTexts} in the rows that {@link #rows} has shown last, by key. */
  private final Map<String, List<String>> unread = new HashMap<>();

  private record Opened(Table table, RowFormat format, RowIndex index) {}

  IcebergTableView(IcebergSettings settings, String pipeline) {
    this.settings = settings;
    this.lake = new Lake(settings.catalog(), pipeline);
    this.state = LakeState.in(lake);
    this.indexFile = new IndexFile(settings.indexFolder(pipeline), "verify");
    this.form = settings.form();
  }

  private Contents contents() {
    return lake.call(state::read).contents();
  }

  private Optional<Table> table(Namespace collection) {
    return table(contents(), collection);
  }

  private Optional<Table> table(Contents contents, Namespace collection) {
    return contents.table(collection).flatMap(it -> lake.find(it.name(), it.id()));
  }

  /** Runs a query on the current snapshot; empty if the collection has no table. */
  private <T> Optional<T> query(Namespace collection, Function<Opened, T> query) {
    try {
      return queryWithOpenIndex(collection, query);
    } finally {
      if (settings.lake().eraseWithin().isPresent()) {
        // The audit may rest for days, and the writer cannot erase a locked index.
        indexFile.close();
      }
    }
  }

  private <T> Optional<T> queryWithOpenIndex(Namespace collection, Function<Opened, T> query) {
    return lake.call(() ->
        table(collection)
            .map(table -> {
              RowFormat format = new RowFormat(table);
              formats.put(collection, Optional.of(format));
              if (checkedTables.isEmpty()) {
                RowIndex.retain(indexFile, contents().tables());
              }
              if (!checkedTables.contains(TableLabel.ID.of(table))) {
                requireFiles(table);
                checkedTables.add(TableLabel.ID.of(table));
              }
              String columns =
                  new TreeMap<>(format.schema().idToName())
                      .entrySet().stream().map(it -> it + ",").collect(Collectors.joining());
              RowHasher hasher =
                  new RowHasher(format.schema(), columns, row -> RowHasher.hash(format.show(row)));
              return query.apply(new Opened(table, format, RowIndex.of(indexFile, table, hasher)));
            }));
  }

  /**
   * Checks that all files exist. The index reads a file once, and would miss its later deletion by
   * a bucket's lifecycle rule.
   */
  private static void requireFiles(Table table) {
    Snapshots.files(table).values().stream()
        .flatMap(task ->
            Stream.concat(
                Stream.of(task.file().location()),
                task.deletes().stream().map(DeleteFile::location)))
        .distinct()
        .filter(it -> !table.io().newInputFile(it).exists())
        .findFirst()
        .ifPresent(missing -> {
          throw new TableException(
              "file %s of table %s does not exist. Restore it, or drop the table to have it created again"
                  .formatted(missing, table.name()));
        });
  }

  @Override
  public JsonMode json() {
    return settings.json();
  }

  @Override
  public void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    out.raw(expected(namespace, document));
  }

  private byte[] expected(Namespace collection, RawValue document) {
    json.clear();
    form.json().write(document.bytes(), document.offset(), json);
    Row.Put row =
        new Row.Put(RowVersion.afterAll(0), json.toByteArray(), fields(collection, document));
    return format(collection).map(it -> it.show(it.record("", row, 0))).orElse(row.json());
  }

  private RowFields fields(Namespace collection, RawValue document) {
    CellReader cells = form.cells();
    return cells == null
        ? RowFields.NONE
        : cells.read(collection, document.bytes(), document.offset());
  }

  private Optional<RowFormat> format(Namespace collection) {
    return formats.computeIfAbsent(
        collection, it -> lake.call(() -> table(it).map(RowFormat::new)));
  }

  @Override
  public List<MissingPart> missingParts(Namespace namespace, RawValue document) {
    List<FieldColumn> dropped = format(namespace).map(RowFormat::dropped).orElse(List.of());
    if (dropped.isEmpty()) {
      return List.of();
    }
    List<Cell> cells = fields(namespace, document).cells();
    return dropped.stream()
        .filter(it ->
            new FieldValues((column, value) -> value, List.of(it)).of(cells).stored()[0] != null)
        .map(it -> missingColumn(namespace, it.field()))
        .toList();
  }

  @Override
  public Map<Namespace, List<MissingPart>> droppedColumns(Set<Namespace> collections) {
    Map<Namespace, List<MissingPart>> dropped = new HashMap<>();
    Contents contents = contents();
    for (Namespace name : collections) {
      Optional<Table> table = lake.call(() -> table(contents, name));
      for (FieldColumn column :
          table.map(RowFormat::new).map(RowFormat::dropped).orElse(List.of())) {
        if (settings.tables().columns().rules().of(name).hasColumn(column.field())) {
          dropped
              .computeIfAbsent(name, any -> new ArrayList<>())
              .add(missingColumn(name, column.field()));
        }
      }
    }
    return dropped;
  }

  private static MissingPart missingColumn(Namespace collection, String field) {
    String advice =
        "the table of %1$s lacks the column for %2$s. To restore it, run `millrace snapshot %1$s`. To do without it, add %2$s to `exclude` in `sink.collections`"
            .formatted(collection, field);
    return new MissingPart("column " + field, Optional.of(advice));
  }

  @Override
  public boolean sinkCountsOlderRows() {
    return true;
  }

  @Override
  public List<MissingField> missingValues(Namespace namespace, RawValue document) {
    FieldValues values = format(namespace).map(RowFormat::values).orElse(null);
    if (values == null) {
      return List.of();
    }
    List<Cell> cells = fields(namespace, document).cells();
    List<MissingField> missing = new ArrayList<>(values.of(cells).missingFields());
    if (!unread.isEmpty()) {
      BsonValue id = ExactBson.document(document).getOrDefault("_id", BsonNull.VALUE);
      unread
          .getOrDefault(key(RawValue.of(id)), List.of())
          .forEach(field -> missing.add(MissingField.of(field)));
    }
    FieldRules rules = settings.tables().columns().rules().of(namespace);
    ValuesAsText.paths(values, cells, rules, "")
        .forEach(path -> missing.add(MissingField.of(path)));
    return missing;
  }

  @Override
  public void forgetColumns(Namespace namespace) {
    formats.remove(namespace);
  }

  @Override
  public List<String> unexpectedNames(Predicate<Namespace> collections) {
    return lake.call(() -> IcebergCheck.names(settings, lake, contents(), collections)).lines();
  }

  @Override
  public String key(RawValue id) {
    return form.key().apply(id);
  }

  @Override
  public Set<Namespace> collections() {
    return contents().tables().stream().map(Contents.Entry::collection).collect(Collectors.toSet());
  }

  @Override
  public List<String> keys(Namespace namespace, @Nullable String after, int limit) {
    return query(namespace, it -> it.index().ids(after, limit)).orElse(List.of());
  }

  @Override
  public OptionalLong count(Namespace namespace, long limit) {
    return OptionalLong.of(query(namespace, it -> it.index().count(limit)).orElse(0L));
  }

  @Override
  public Set<String> knownEqual(Namespace namespace, Map<String, RawValue> documents) {
    Map<String, Long> hashes =
        query(namespace, it -> it.index().hashes(documents.keySet())).orElse(Map.of());
    return documents.entrySet().stream()
        .filter(it -> hasHash(namespace, it.getValue(), hashes.get(it.getKey())))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private boolean hasHash(Namespace collection, RawValue document, @Nullable Long hash) {
    try {
      return hash != null
          && hash == RowHasher.hash(expected(collection, document))
          && missingParts(collection, document).isEmpty();
    } catch (MalformedBsonException e) {
      return false;
    }
  }

  @Override
  public void rows(Namespace namespace, Collection<String> keys, Shown shown) {
    unread.clear();
    if (keys.isEmpty()) {
      return;
    }
    query(
        namespace,
        it -> {
          Map<String, FileScanTask> files = Snapshots.files(it.table());
          Set<String> seen = new HashSet<>();
          UnreadTexts texts = new UnreadTexts(it.format(), settings.json());
          it.index()
              .find(keys)
              .forEach((location, positions) ->
                  ParquetFiles.readAt(
                      it.table(),
                      Objects.requireNonNull(files.get(location)).file(),
                      it.format().schema(),
                      positions,
                      (row, position) -> {
                        String key = String.valueOf(row.getField(RowFormat.ID));
                        // The row says itself that it lacks these values, so they are no
                        // difference.
                        List<String> fields = texts.complete(row);
                        if (!fields.isEmpty()) {
                          unread.put(key, fields);
                        }
                        // Two rows with one id equal no document.
                        shown.row(
                            key,
                            seen.add(key) ? it.format().show(row) : null,
                            (String) row.getField(RowFormat.VERSION));
                      }));
          return seen;
        });
  }

  @Override
  public Set<String> deadLetters(Namespace namespace, Collection<String> keys) {
    return contents().deadLetters().stream()
        .filter(it -> it.collection().equals(namespace))
        .map(Contents.Rejected::id)
        .filter(Set.copyOf(keys)::contains)
        .collect(Collectors.toSet());
  }

  @Override
  public boolean isBehind(Namespace namespace) {
    return contents().suspendedCollections().contains(namespace);
  }

  @Override
  public void close() {
    indexFile.close();
    lake.close();
  }
}
