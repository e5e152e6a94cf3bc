package dev.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RowBatchesTest {
  @Test
  void limitsTheBytesOfABatchButTakesALargerRowAlone() {
    Map<String, Long> bytes =
        Map.of("a", 0L, "b", 3L << 20, "c", 3L << 20, "d", 9L << 20, "e", 0L, "f", 1L);
    assertThat(RowBatches.of("pages", new TreeMap<>(bytes)))
        .containsExactly(List.of("a", "b"), List.of("c"), List.of("d"), List.of("e", "f"));
  }

  @Test
  void refusesARowThatWouldFillTheHeap() {
    assertThatThrownBy(
            () -> RowBatches.of("pages", Map.of("a", Runtime.getRuntime().maxMemory() / 2)))
        .hasMessageContainingAll("MR-VERIFY-ROW-SIZE", "row a of table pages", "-Xmx");
  }
}
