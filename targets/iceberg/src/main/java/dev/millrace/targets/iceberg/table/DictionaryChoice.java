package dev.millrace.targets.iceberg.table;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.util.Utf8;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.Record;

/**
 * Finds the columns of long, distinct texts, which gain nothing from a dictionary. Parquet notices
 * that only after it has hashed a page of values, and in a small file that page is the whole
 * column.
 */
final class DictionaryChoice {
  private static final int SAMPLE_VALUES = 64;

  /**
   * A dictionary has room for many shorter texts, which can repeat although a sample does not show
   * it.
   */
  private static final int LONG_TEXT_BYTES = 64;

  private DictionaryChoice() {}

  /** Returns the writer's properties for a file that begins with these rows. */
  static Map<String, String> propertiesFor(Schema schema, List<Record> rows) {
    return IntStream.range(0, schema.columns().size())
        .filter(column -> hasLongDistinctTexts(rows, column))
        .mapToObj(column -> schema.columns().get(column).name())
        .collect(
            Collectors.toMap(
                name -> TableProperties.PARQUET_DICT_ENCODING_ENABLED_COLUMN_PREFIX + name,
                name -> "false"));
  }

  private static boolean hasLongDistinctTexts(List<Record> rows, int column) {
    List<Utf8> sample =
        rows.stream()
            .map(row -> row.get(column))
            .filter(Objects::nonNull)
            .limit(SAMPLE_VALUES)
            .takeWhile(Utf8.class::isInstance)
            .map(Utf8.class::cast)
            .toList();
    return sample.size() == SAMPLE_VALUES
        && sample.stream().mapToLong(Utf8::getByteLength).sum() / SAMPLE_VALUES >= LONG_TEXT_BYTES
        // Sorting reads only the first bytes of most texts, and hashing would read all.
        && new TreeSet<>(sample).size() == SAMPLE_VALUES;
  }
}
