package dev.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableTest {
  @ParameterizedTest
  @ValueSource(strings = {"注文", "주문", "ｶﾀｶﾅ", "cafe\u0301", "ok✅", "ok ✓"})
  void alignsByTheColumnsOfATerminal(String fourColumns) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    Table.print(
        List.of(List.of("id", "1"), List.of(fourColumns, "2")),
        new PrintStream(printed, true, UTF_8));
    assertThat(printed.toString(UTF_8).lines()).containsExactly("id    1", fourColumns + "  2");
  }
}
