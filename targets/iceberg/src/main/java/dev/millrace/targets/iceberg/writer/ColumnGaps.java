package dev.millrace.targets.iceberg.writer;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.ColumnType;
import dev.millrace.table.MissingValues;
import dev.millrace.targets.iceberg.table.Arrangement;
import dev.millrace.targets.iceberg.table.Mismatches;
import dev.millrace.targets.iceberg.table.NumberSurvey;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.writer.columns.TextValues;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;

/**
 * The values that the columns of one table lack. They are counted after a commit, because that can
 * widen a column.
 */
final class ColumnGaps {
  private final CollectionTable.Context context;
  private final Mismatches stored = new Mismatches();

  /** The numbers since the last count that did not fit their number columns, by field. */
  private final Map<String, NumberSurvey> mismatchedNumbers = new TreeMap<>();

  /** The values that this process has left out, as {@link RowFormat#missingValues} counts them. */
  private final Map<MissingField, Long> seen = new TreeMap<>();

  /** All values since the last count that did not fit. */
  private long written;

  private Map<MissingField, Long> counts = Map.of();
  private String countedCommit = "";

  ColumnGaps(CollectionTable.Context context) {
    this.context = context;
  }

  void addMismatchedNumber(String field, Object number) {
    mismatchedNumbers.computeIfAbsent(field, any -> new NumberSurvey()).add(number);
  }

  void addWritten(RowFormat format) {
    written += format.values().mismatches();
    format.missingValues().forEach((field, count) -> seen.merge(field, count, Long::sum));
  }

  /** See {@code PendingCommit.TableChange.widerTypes}. */
  Map<String, List<String>> widerTypes() {
    Map<String, List<String>> types = new TreeMap<>();
    mismatchedNumbers.forEach((field, numbers) ->
        types.put(field, numbers.ranking().stream().map(Type::toString).toList()));
    return types;
  }

  /** The number of missing values of each field, as of the last count. */
  Map<MissingField, Long> counts() {
    return counts;
  }

  /** A table that lacks nothing is not counted again until a value does not fit. */
  boolean canDifferAt(String commit) {
    return written > 0 || (!counts.isEmpty() && !commit.equals(countedCommit));
  }

  /** Counts the values that the committed rows lack, and logs what a person can do. */
  void count(Namespace collection, Table table) {
    Map<MissingField, Long> found = new TreeMap<>();
    stored.count(table).forEach((path, count) -> found.put(MissingField.of(path), count));
    countedCommit = TableLabel.COMMIT.of(table);
    RowFormat format = new RowFormat(table);
    for (RowFormat.Column column : format.columns()) {
      MissingField listed = MissingField.of(column.field());
      if (format.exists(column) && found.containsKey(listed)) {
        long count = found.remove(listed);
        MissingField field = withCause(column, count);
        found.put(field, count);
        context
            .warnings()
            .warn(
                Warning.of(
                        "MR-ICEBERG-MISMATCH",
                        "the column of field {field} in table {table} is NULL in the rows that list the field in `_mismatches`, because type {type} cannot hold their values",
                        MissingValues.inSentence(column.field()),
                        TableLabel.NAME.of(table),
                        table.schema().findType(column.id()))
                    .advice("`document` has them. {}", advice(collection, table, column, field))
                    .about(collection)
                    .risk(Warning.Risk.MISSES_VALUES));
      }
    }
    counts = found;
  }

  /**
   * Finds out whether another type would help. The table does not store why a value is missing, so
   * that is unknown for the rows of an earlier process. Numbers have advice of their own.
   */
  private MissingField withCause(RowFormat.Column column, long count) {
    MissingField field = MissingField.of(column.field());
    if (column.type() == ColumnType.NUMBER || seen.containsKey(field)) {
      return field;
    }
    MissingField right = Cause.RIGHT_TYPE.in(field.path());
    MissingField unknown = Cause.UNKNOWN_TYPE.in(field.path());
    return counts.containsKey(unknown) || seen.getOrDefault(right, 0L) < count ? unknown : right;
  }

  /** As {@link #count}, when all written rows are committed. */
  void committed(Namespace collection, Table table) {
    count(collection, table);
    RowFormat format = new RowFormat(table);
    for (RowFormat.Column column : format.columns()) {
      NumberSurvey numbers = mismatchedNumbers.get(column.field());
      if (numbers != null && format.exists(column)) {
        written -= numbers.countFitting(table.schema().findType(column.id()));
      }
    }
    context.mismatches().add(written);
    written = 0;
    mismatchedNumbers.clear();
  }

  private Phrase advice(
      Namespace collection, Table table, RowFormat.Column column, MissingField field) {
    Phrase retyping = ColumnAdvice.phrase(collection, field);
    if (TextValues.areReadBy(new RowFormat(table).describe(column))
        && seen.keySet().stream().noneMatch(it -> it.path().equals(column.field()))) {
      retyping =
          Phrase.of(
              "If a version before 2.0 has left out numbers or dates in text, stop the pipeline and run `millrace tables upgrade`. {}",
              retyping);
    }
    if (column.type() != ColumnType.NUMBER) {
      return retyping;
    }
    if (!context.settings().widens(collection, column.field(), column.type())) {
      return Phrase.of(
          "If they are numbers, remove the field from `numbers` in `sink.layout`, stop the pipeline and run `millrace tables upgrade`. {}",
          retyping);
    }
    if (!column.widens() || Arrangement.partitionsUse(table, column.id())) {
      return Phrase.of(
          "If they are numbers, stop the pipeline and run `millrace tables upgrade`, which widens the column. {}",
          retyping);
    }
    return mismatchedNumbers.containsKey(column.field())
        ? Phrase.of("No type of Iceberg holds all numbers of this field exactly")
        : retyping;
  }
}
