package dev.millrace.targets.iceberg.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.avro.util.Utf8;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;

class DictionaryChoiceTest {
  @Test
  void omitsTheDictionaryOnlyForLongTextsThatDoNotRepeat() {
    Schema schema =
        new Schema(text(1, "distinct"), text(2, "repeated"), text(3, "short"), text(4, "absent"));
    String padding = "x".repeat(100);
    List<Record> rows =
        IntStream.range(0, 100)
            .mapToObj(n ->
                GenericRecord.create(schema)
                    .copy(
                        "distinct",
                        new Utf8(padding + n),
                        "repeated",
                        new Utf8(padding + n % 50),
                        "short",
                        new Utf8("s" + n)))
            .toList();
    assertThat(DictionaryChoice.propertiesFor(schema, rows))
        .isEqualTo(
            Map.of(
                TableProperties.PARQUET_DICT_ENCODING_ENABLED_COLUMN_PREFIX + "distinct", "false"));
    assertThat(DictionaryChoice.propertiesFor(schema, rows.subList(0, 10))).isEmpty();
  }

  private static Types.NestedField text(int id, String name) {
    return Types.NestedField.optional(id, name, Types.StringType.get());
  }
}
