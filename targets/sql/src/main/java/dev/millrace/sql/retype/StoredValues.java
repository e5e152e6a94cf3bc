package dev.millrace.sql.retype;

import dev.millrace.sql.catalog.FillSource;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.table.PrivateColumns;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.internal.NullValue;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the values of one column from the documents of its rows, in the open transaction. A row
 * counts only if the column has a value, or {@code _mismatches} lists the field. Any other row has
 * no value, or one that Millrace has removed because the field became private.
 */
final class StoredValues {
  private final StoredColumn stored;
  private final FieldColumn column;
  private final FillSource source;
  private final boolean isPrivate;

  /**
   * @param ids the first of the requested documents, which this page covers
   */
  record Page(List<String> ids, List<StoredValue> values) {}

  StoredValues(StoredColumn stored) throws SQLException {
    this.stored = stored;
    this.column = stored.column();
    this.source =
        FillSource.ofField(stored.parts(), stored.owner(), stored.documents(), stored.path());
    // `tables upgrade` does not know the private fields, but the records do.
    this.isPrivate =
        new PrivateColumns(
                    stored.dialect(),
                    stored.connection(),
                    stored.source().privatePaths(stored.collection()))
                .isPrivate(stored.owner().prefix(), column)
            || new ColumnCatalog(stored.dialect(), stored.connection())
                .entries(stored.table()).stream()
                    .filter(it -> it.column().field().equals(column.field()))
                    .anyMatch(it -> !it.privatePaths().orElse(List.of()).isEmpty());
  }

  /** Reads as many of the first documents as fit the size limit, at least one. */
  Page read(List<String> ids) throws SQLException {
    Set<List<Object>> held = stored.keysWhere(stored.hasValueSql(column.name()), ids);
    Set<Object> withValues = new HashSet<>();
    held.forEach(it -> withValues.add(it.getFirst()));
    stored
        .keysWhere(stored.hasValueSql(TableShape.MISMATCHES), ids)
        .forEach(it -> withValues.add(it.getFirst()));
    List<String> wanted = ids.stream().filter(withValues::contains).toList();
    if (wanted.isEmpty()) {
      return new Page(ids, List.of());
    }
    List<StoredValue> values = new ArrayList<>();
    List<String> read = source.read(wanted, collecting(row -> held.remove(row.key()), values));
    // These rows have no document, so another program has written them.
    Set<String> covered = Set.copyOf(read);
    held.stream()
        .filter(it -> covered.contains((String) it.getFirst()))
        .forEach(
            it -> values.add(new StoredValue(it, true, true, List.of(), any -> Optional.empty())));
    return new Page(
        read.size() == wanted.size() ? ids : ids.subList(0, ids.indexOf(read.getLast()) + 1),
        values);
  }

  /**
   * As {@link #read}, after the column was emptied. It had each value that its row does not list.
   */
  Page readEmptied(List<String> ids) throws SQLException {
    List<StoredValue> values = new ArrayList<>();
    Predicate<FillSource.StoredRow> wasHeld =
        row -> cellOf(row).isPresent() && !isListed(row) && !(isPrivate && row.hasEnded());
    return new Page(ids.isEmpty() ? ids : source.read(ids, collecting(wasHeld, values)), values);
  }

  private FillSource.Updates collecting(
      Predicate<FillSource.StoredRow> isHeld, List<StoredValue> values) {
    return new FillSource.Updates() {
      @Override
      public void add(FillSource.StoredRow row) {
        valueOf(row, isHeld.test(row)).ifPresent(values::add);
      }

      @Override
      public void send() {
        // The caller gets all values at once.
      }
    };
  }

  private Optional<StoredValue> valueOf(FillSource.StoredRow row, boolean isHeld) {
    Optional<Cell> cell = cellOf(row);
    // No snapshot replaces a soft-deleted row, so its document can have a clear private value.
    boolean counts =
        isHeld
            ? cell.isPresent() || column.defaultValue() == null
            : cell.isPresent() && isListed(row) && !(isPrivate && row.hasEnded());
    return counts
        ? Optional.of(
            new StoredValue(
                row.key(),
                isHeld,
                !row.hasEnded(),
                row.mismatches(),
                type -> cell.map(it -> original(it, isHeld, type))))
        : Optional.empty();
  }

  private boolean isListed(FillSource.StoredRow row) {
    return row.mismatches().contains(column.field());
  }

  private Optional<Cell> cellOf(FillSource.StoredRow row) {
    return row.cells().stream()
        .filter(it -> it.field().equals(column.field()) && !(it.value() instanceof NullValue))
        .findFirst();
  }

  /** That the column holds a value narrows down which type its text in plain JSON stands for. */
  private Cell original(Cell cell, boolean isHeld, ColumnType assumed) {
    ColumnType own = column.valueType();
    if (isHeld && own == ColumnType.BINARY) {
      return stored.documents().typed(stored.collection(), cell, own);
    }
    if (assumed == ColumnType.NUMBER
        && cell.type() == ColumnType.TEXT
        && !stored.documents().isText(cell)) {
      // The hex digits of an ObjectId can all be decimal.
      return new Cell(cell.field(), ColumnType.OBJECT_ID, cell.value());
    }
    // Exports write a missing value as the text "NaN", which as a number would spoil every sum.
    boolean isText =
        assumed == ColumnType.NUMBER
            ? !(isHeld && own == assumed)
            : isHeld && assumed == ColumnType.BINARY && !own.accepts(assumed);
    return isText ? cell : stored.documents().typed(stored.collection(), cell, assumed);
  }
}
