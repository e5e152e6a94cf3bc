package dev.millrace.writer.columns;

import dev.millrace.model.Namespace;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.internal.FlattenedObject;
import dev.millrace.table.internal.NullValue;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The values that decide whether a column can follow a {@linkplain NamesakeColumns namesake}. They
 * come from samples of the source, because the namesake's own rows may not be written yet.
 *
 * @param rows those that the column is chosen for
 * @param samples returns the sampled rows of a collection; for a child table, its array's elements
 */
public record TenantSample(
    Namespace collection, List<List<Cell>> rows, Function<Namespace, Stream<List<Cell>>> samples) {
  /** A namesake has weight with more than one value for this many of the table's own. */
  private static final int STRAY_ONE_IN = 20;

  /** The sample of a large collection can be this small, so a batch must not count for more. */
  private static final int MAX_COUNTED_ROWS = 200;

  /** Returns the sample of a table whose columns have no values. */
  public TenantSample withoutOwnValues() {
    return new TenantSample(
        collection, List.of(), it -> it.equals(collection) ? Stream.empty() : samples.apply(it));
  }

  /** Whether the other collection has enough real values to impose a wide type on this one. */
  public boolean hasWeight(Namespace other, String field) {
    List<Cell> values = values(samples.apply(other), field).toList();
    // A sample can miss a rare or new field, but some value has given the namesake its type.
    long weight = values.isEmpty() ? 1 : values.stream().filter(it -> !isPlaceholder(it)).count();
    long own =
        Math.max(
            values(samples.apply(collection), field).count(),
            values(rows.stream(), field).limit(MAX_COUNTED_ROWS).count());
    return weight * STRAY_ONE_IN > own;
  }

  /** Whether the column suits all values of its field. */
  boolean fits(FieldColumn column) {
    List<Cell> values =
        values(Stream.concat(rows.stream(), samples.apply(collection)), column.field()).toList();
    return values.stream().allMatch(it -> holds(column, it))
        && !(column.type() == ColumnType.NUMBER && mayBeCodes(values));
  }

  private static boolean holds(FieldColumn column, Cell cell) {
    return cell.value() instanceof FlattenedObject
        || column.type().accepts(cell.type())
        || TextValues.fitted(column, cell) != null;
  }

  /** After the postcode "10115" can come "01067", which a number column would lose. */
  private static boolean mayBeCodes(List<Cell> values) {
    return !values.isEmpty()
        && values.stream().allMatch(it -> it.type() == ColumnType.TEXT && !text(it).contains("."));
  }

  private static boolean isPlaceholder(Cell cell) {
    return cell.type() == ColumnType.TEXT && PlaceholderTexts.isOne(text(cell));
  }

  private static String text(Cell cell) {
    return String.valueOf(cell.value());
  }

  private static Stream<Cell> values(Stream<List<Cell>> rows, String field) {
    return rows.flatMap(List::stream)
        .filter(it -> it.field().equals(field) && !(it.value() instanceof NullValue));
  }
}
