package dev.millrace.targets.postgres.rows;

import dev.millrace.table.RowVersion;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.targets.postgres.types.PostgresJson;
import dev.millrace.writer.columns.FieldValues;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rows to write, as one list for each column. */
final class RowColumns {
  private final boolean isJsonb;
  private final ToLongFunction<String> changeTimes;
  final List<String> ids = new ArrayList<>();
  final List<byte[]> documents = new ArrayList<>();
  final List<String> versions = new ArrayList<>();
  final List<@Nullable String> deletedAt = new ArrayList<>();
  final List<FieldValues.Fitted> fields = new ArrayList<>();
  private final List<Integer> sizes = new ArrayList<>();
  private long bytes;

  /** For each row, whether its {@link NestedValues} are exact copies of parts of its document. */
  final List<Boolean> isCutFromDocument = new ArrayList<>();

  /** The parameters of the upsert, without {@code changed_at}, if they were encoded in advance. */
  @Nullable ArrayParameters encoded;

  /**
   * @param isJsonb whether the column {@code document} is {@code jsonb}, so that U+0000 in
   *     documents must be escaped
   * @param changeTimes returns {@code changed_at} in microseconds for a row's version
   */
  RowColumns(boolean isJsonb, ToLongFunction<String> changeTimes) {
    this.changeTimes = changeTimes;
    this.isJsonb = isJsonb;
  }

  /**
   * @param bytesInColumns the size of the values that {@code document} leaves out
   */
  void add(String id, byte[] document, int bytesInColumns, String version, @Nullable String mark) {
    ids.add(id);
    documents.add(isJsonb ? PostgresJson.escapeNul(document) : document);
    sizes.add(documents.getLast().length + bytesInColumns);
    bytes += sizes.getLast();
    versions.add(version);
    deletedAt.add(mark);
  }

  private void add(RowColumns from, int row) {
    ids.add(from.ids.get(row));
    documents.add(from.documents.get(row));
    sizes.add(from.sizes.get(row));
    bytes += sizes.getLast();
    versions.add(from.versions.get(row));
    deletedAt.add(from.deletedAt.get(row));
    fields.add(from.fields.get(row));
    isCutFromDocument.add(from.isCutFromDocument.get(row));
  }

  void add(String id, String version) {
    ids.add(id);
    versions.add(version);
    deletedAt.add(RowVersion.instant(version));
  }

  /** The size of the documents. */
  long bytes() {
    return bytes;
  }

  boolean mayHaveLargeValues() {
    return sizes.stream().anyMatch(it -> it >= LargeValues.MIN_ROW_BYTES);
  }

  /** The rows whose indexes pass the test. All rows must have documents. */
  RowColumns where(IntPredicate test) {
    if (IntStream.range(0, ids.size()).allMatch(test)) {
      return this;
    }
    RowColumns some = new RowColumns(isJsonb, changeTimes);
    for (int row = 0; row < ids.size(); row++) {
      if (test.test(row)) {
        some.add(this, row);
      }
    }
    return some;
  }

  /**
   * Splits the rows into at most this many parts of similar size. Adjacent rows stay together, so
   * that the writers of different parts seldom need the same page of an index.
   */
  List<RowColumns> divided(int parts) {
    List<RowColumns> all = new ArrayList<>();
    long before = 0;
    for (int row = 0; row < ids.size(); ) {
      int first = row;
      do {
        before += sizes.get(row++);
      } while (row < ids.size() && before * parts < bytes * (all.size() + 1));
      all.add(range(first, row, changeTimes));
    }
    return all;
  }

  /** The same rows, all with this {@code changed_at}. */
  RowColumns changedAt(long micros) {
    return range(0, ids.size(), any -> micros);
  }

  /** Copies adjacent rows as blocks, which does not load each value into the processor's cache. */
  private RowColumns range(int from, int to, ToLongFunction<String> times) {
    RowColumns some = new RowColumns(isJsonb, times);
    some.ids.addAll(ids.subList(from, to));
    some.documents.addAll(documents.subList(from, to));
    some.versions.addAll(versions.subList(from, to));
    some.deletedAt.addAll(deletedAt.subList(from, to));
    some.fields.addAll(fields.subList(from, to));
    some.isCutFromDocument.addAll(isCutFromDocument.subList(from, to));
    some.sizes.addAll(sizes.subList(from, to));
    some.bytes = some.sizes.stream().mapToLong(Integer::longValue).sum();
    return some;
  }

  /** Returns each row's {@code changed_at}. Adjacent rows of one time share one conversion. */
  List<String> instants() {
    List<String> instants = new ArrayList<>(versions.size());
    long last = -1;
    String instant = "";
    for (String version : versions) {
      long micros = changeTimes.applyAsLong(version);
      if (micros != last) {
        last = micros;
        instant = ChangeClock.instant(micros).toString();
      }
      instants.add(instant);
    }
    return instants;
  }
}
