package dev.millrace.targets.iceberg.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.table.CellReader;
import dev.millrace.table.Row;
import dev.millrace.targets.iceberg.TestLake;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.RawBsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowBufferTest {
  private static final List<String> VALUES =
      List.of(
          "1",
          "{$numberLong: '-9223372036854775808'}",
          "-0.0",
          "NaN",
          "{$numberDecimal: '1.10'}",
          "true",
          "null",
          "''",
          "'水車🚚'",
          "'a\\u0000b'",
          "[1, 'a']",
          "{in: {deep: 2.5}}",
          "{$date: -1}",
          "{$date: 9223372036854775807}",
          "{$oid: '0123456789abcdef01234567'}",
          "{$binary: {base64: 'AP8=', subType: '00'}}");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void returnsTheSameRowsWhetherOrNotTheyWereOnDisk(boolean softDeletes) {
    RandomGenerator random = new SplittableRandom(1);
    RowBuffer inMemory = new RowBuffer(softDeletes);
    RowBuffer onDisk = new RowBuffer(softDeletes);
    try (SpillFile file = new SpillFile(folder)) {
      CellReader cells = TestLake.cellReader(folder, "flatten: 1");
      for (int step = 1; step <= 600; step++) {
        String id = "é" + random.nextInt(30);
        Row.Put row = row(cells, "v" + step, random);
        switch (random.nextInt(6)) {
          case 0 -> assertThat(onDisk.spillTo(file)).isTrue();
          case 1 -> Stream.of(inMemory, onDisk).forEach(it -> it.delete(id, row.version()));
          default -> Stream.of(inMemory, onDisk).forEach(it -> it.put(id, row));
        }
        if (step % 150 == 0) {
          assertThat(new TreeMap<>(onDisk.takeRows()))
              .isNotEmpty()
              .usingRecursiveComparison()
              .withStrictTypeChecking()
              .withEqualsForType(Double::equals, Double.class)
              .withEqualsForType(Arrays::equals, byte[].class)
              .isEqualTo(new TreeMap<>(inMemory.takeRows()));
        }
      }
      assertThat(folder).isDirectoryNotContaining("glob:**/rows-*");
    }
  }

  private static Row.Put row(CellReader cells, String version, RandomGenerator random) {
    String json =
        random
            .ints(random.nextInt(5), 0, VALUES.size())
            .mapToObj(it -> "'ß%d': %s".formatted(random.nextInt(9), VALUES.get(it)))
            .collect(Collectors.joining(", ", "{", "}"));
    byte[] bson = RawBsonDocument.parse(json).getByteBuffer().array();
    return new Row.Put(
        version, json.getBytes(UTF_8), cells.read(new Namespace("shop", "orders"), bson, 0));
  }

  @Test
  void keepsItsRowsIfTheDiskCannotTakeThem() {
    RowBuffer buffer = new RowBuffer(false);
    buffer.put("1", new Row.Put("v", new byte[1]));
    assertThat(buffer.spillTo(new SpillFile(folder.resolve("missing")))).isFalse();
    assertThat(buffer.takeRows()).containsOnlyKeys("1");
  }

  @Test
  void keepsTheOrderOfRowsThatOverflowTheWriteBuffer() {
    RowBuffer buffer = new RowBuffer(false);
    try (SpillFile file = new SpillFile(folder)) {
      for (int step = 0; step < 100; step++) {
        Row.Put row = new Row.Put("v" + step, new byte[3_000]);
        buffer.put("id" + step, row);
        buffer.put("id" + (step + 1), row);
        assertThat(buffer.spillTo(file)).isTrue();
      }
      buffer.delete("id100", "v100");
      assertThat(buffer.takeRows())
          .hasSize(100)
          .allSatisfy((id, row) -> assertThat(row.version()).isEqualTo(id.replace("id", "v")));
    }
  }
}
