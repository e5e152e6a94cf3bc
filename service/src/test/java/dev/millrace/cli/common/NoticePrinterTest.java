package dev.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NoticePrinterTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final Advice advice = new Advice();
  private final NoticePrinter printer =
      new NoticePrinter(new AdvisingStream(new PrintStream(printed, true, UTF_8), advice), 24);

  @Test
  void wrapsWordsButNothingThatIsPasted() {
    advice.use(new Advice.Arguments("-f shop.yaml", false, ""));
    printer.print(List.of("Run `millrace status`, or add:\n    exclude: [one, two, three, four]"));
    assertThat(printed.toString(UTF_8).lines())
        .containsExactly(
            "Run",
            "  `millrace status -f shop.yaml`,",
            "  or add:",
            "    exclude: [one, two, three, four]");
  }

  @Test
  void countsTheRestOfALongTable() {
    printer.printBriefly(
        IntStream.range(0, 300).mapToObj(i -> "table t" + i + " is old").toList(), "`all`");
    assertThat(printed.toString(UTF_8).lines())
        .startsWith("table TABLE is old", "    TABLE", "    t0")
        .endsWith("    t11", "    and 288 more: see `all`");
  }

  @Test
  void omitsNoRowOutsideATerminal() {
    new NoticePrinter(new PrintStream(printed, true, UTF_8))
        .printBriefly(
            IntStream.range(0, 30).mapToObj(i -> "table t" + i + " is old").toList(), "`all`");

    assertThat(printed.toString(UTF_8).lines()).hasSize(32).endsWith("    t29");
  }

  @Test
  void neverSeparatesADeleteFromItsCondition() {
    printer.print(List.of("Run DELETE FROM users WHERE deleted_at IS NOT NULL"));
    assertThat(printed.toString(UTF_8)).contains("DELETE FROM users WHERE deleted_at IS NOT NULL");
  }

  @Test
  void labelsEachRowOutsideATerminal() {
    new NoticePrinter(new PrintStream(printed, true, UTF_8))
        .print("WARNING ", List.of("table a is old", "table b is old", "table c is old"));
    assertThat(printed.toString(UTF_8).lines())
        .hasSize(5)
        .allMatch(it -> it.startsWith("WARNING "));
  }

  @Test
  void countsTheRestOfManyDifferentNotices() {
    printer.printBriefly(List.of("a", "b", "c", "d", "e", "f", "g", "h"), "`all`");
    assertThat(printed.toString(UTF_8).lines()).endsWith("f", "and 2 more: see `all`");
  }

  @Test
  void countsWideCharactersTwice() {
    printer.print(List.of("注文注文注文 注文注文注文"));
    assertThat(printed.toString(UTF_8).lines()).containsExactly("注文注文注文", "  注文注文注文");
  }

  @Test
  void givesTheAdviceOfTwoNoticesOnceOnlyInATerminal() {
    List<String> two = List.of("table a is old. Drop it", "table b is old. Drop it");
    printer.print(two);
    assertThat(printed.toString(UTF_8))
        .isEqualToNormalizingWhitespace("table a is old. Drop it table b is old (advice as above)");

    printed.reset();
    new NoticePrinter(new PrintStream(printed, true, UTF_8)).print(two);
    assertThat(printed.toString(UTF_8).lines()).isEqualTo(two);
  }

  @Test
  void neverRefersToTheAdviceOfAnotherNotice() {
    List<String> three =
        List.of("table a is old. Drop it", "it failed. Try again", "table b is old. Drop it");
    printer.print(three);
    assertThat(printed.toString(UTF_8).lines()).isEqualTo(three);
  }
}
