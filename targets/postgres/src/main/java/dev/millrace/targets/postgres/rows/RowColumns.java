package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.columns.FieldValues;
import dev.millrace.table.RowVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rows to write, as one list for each column. */
final class RowColumns {
  private static final int DIGITS_OF_SECONDS = 8;

  private final boolean isJsonb;
  final List<String> ids = new ArrayList<>();
  final List<byte[]> documents = new ArrayList<>();
  final List<String> versions = new ArrayList<>();
  final List<@Nullable String> deletedAt = new ArrayList<>();
  final List<FieldValues.Fitted> fields = new ArrayList<>();
  private long bytes;

  /**
   * @param isJsonb whether the column {@code document} is {@code jsonb}, so that U+0000 in
   *     documents must be escaped
   */
  RowColumns(boolean isJsonb) {
    this.isJsonb = isJsonb;
  }

  void add(String id, byte[] document, String version, @Nullable String mark) {
    ids.add(id);
    documents.add(isJsonb ? PostgresJson.escapeNul(document) : document);
    bytes += documents.getLast().length;
    versions.add(version);
    deletedAt.add(mark);
  }

  private void add(RowColumns from, int row) {
    ids.add(from.ids.get(row));
    documents.add(from.documents.get(row));
    bytes += documents.getLast().length;
    versions.add(from.versions.get(row));
    deletedAt.add(from.deletedAt.get(row));
    fields.add(from.fields.get(row));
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

  /** The rows whose indexes pass the test. All rows must have documents. */
  RowColumns where(IntPredicate test) {
    if (IntStream.range(0, ids.size()).allMatch(test)) {
      return this;
    }
    RowColumns some = new RowColumns(isJsonb);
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
    for (int row = 0; row < ids.size(); row++) {
      if (before * parts >= bytes * all.size()) {
        all.add(new RowColumns(isJsonb));
      }
      all.getLast().add(this, row);
      before += documents.get(row).length;
    }
    return all;
  }

  /**
   * Returns the time that is encoded in each row's version. Adjacent rows of the same second share
   * one conversion.
   */
  List<String> instants() {
    List<String> instants = new ArrayList<>(versions.size());
    String last = "";
    String instant = "";
    for (String version : versions) {
      if (!version.regionMatches(0, last, 0, DIGITS_OF_SECONDS)) {
        last = version;
        instant = RowVersion.instant(version);
      }
      instants.add(instant);
    }
    return instants;
  }
}
