package dev.millrace.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.health.RemarkGroup;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NoticePrinterTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final Advice advice = new Advice();
  private final NoticePrinter printer =
      new NoticePrinter(new AdvisingStream(new PrintStream(printed, true, UTF_8), advice), 24);

  @Test
  void wrapsWordsButNothingThatIsPasted() {
    advice.use(new Advice.Arguments("-f shop.yaml", false, ""));
    printer.print(plain("Run `millrace status`, or add:\n    exclude: [one, two, three, four]"));
    assertThat(printed.toString(UTF_8).lines())
        .containsExactly(
            "Run",
            "  `millrace status -f shop.yaml`,",
            "  or add:",
            "    exclude: [one, two, three, four]");
  }

  @Test
  void countsTheRestOfALongTable() {
    printer.printBriefly(RemarkGroup.of(oldTables(300)), "`all`");
    assertThat(printed.toString(UTF_8).lines())
        .startsWith("table t0 is old", "  This is the first of", "  300 similar messages.")
        .containsSequence("    TABLE", "    t0")
        .endsWith("    t11", "    and 288 more: see `all`");
  }

  @Test
  void omitsNoRowOutsideATerminal() {
    new NoticePrinter(new PrintStream(printed, true, UTF_8))
        .printBriefly(RemarkGroup.of(oldTables(30)), "`all`");

    assertThat(printed.toString(UTF_8).lines()).hasSize(33).endsWith("    t29");
  }

  @Test
  void neverSeparatesADeleteFromItsCondition() {
    printer.print(plain("Run DELETE FROM users WHERE deleted_at IS NOT NULL"));
    assertThat(printed.toString(UTF_8)).contains("DELETE FROM users WHERE deleted_at IS NOT NULL");
  }

  @Test
  void labelsEachRowOutsideATerminal() {
    new NoticePrinter(new PrintStream(printed, true, UTF_8)).print("WARNING ", oldTables(3));
    assertThat(printed.toString(UTF_8).lines())
        .hasSize(6)
        .allMatch(it -> it.startsWith("WARNING "));
  }

  @Test
  void countsTheRestOfManyDifferentNotices() {
    printer.printBriefly(RemarkGroup.of(plain("a", "b", "c", "d", "e", "f", "g", "h")), "`all`");
    assertThat(printed.toString(UTF_8).lines()).endsWith("f", "and 2 more: see `all`");
  }

  @Test
  void countsWideCharactersTwice() {
    printer.print(plain("注文注文注文 注文注文注文"));
    assertThat(printed.toString(UTF_8).lines()).containsExactly("注文注文注文", "  注文注文注文");
  }

  @Test
  void givesTheAdviceOfTwoNoticesOnceOnlyInATerminal() {
    List<Remark> two = List.of(advised("a"), advised("b"));
    printer.print(two);
    assertThat(printed.toString(UTF_8))
        .isEqualToNormalizingWhitespace("table a is old. Drop it table b is old (advice as above)");

    printed.reset();
    new NoticePrinter(new PrintStream(printed, true, UTF_8)).print(two);
    assertThat(printed.toString(UTF_8).lines())
        .isEqualTo(two.stream().map(Remark::toString).toList());
  }

  @Test
  void neverRefersToTheAdviceOfAnotherNotice() {
    List<Remark> three = List.of(advised("a"), Remark.plain("it failed. Try again"), advised("b"));
    printer.print(three);
    assertThat(printed.toString(UTF_8).lines())
        .isEqualTo(three.stream().map(Remark::toString).toList());
  }

  private static List<Remark> plain(String... texts) {
    return Stream.of(texts).map(Remark::plain).toList();
  }

  private static List<Remark> oldTables(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Remark.of("table {table} is old", "t" + i))
        .toList();
  }

  private static Remark advised(String table) {
    return new Remark(Phrase.of("table {table} is old", table), Phrase.of("Drop it"));
  }
}
