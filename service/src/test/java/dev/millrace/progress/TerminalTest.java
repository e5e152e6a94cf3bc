package dev.millrace.progress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TerminalTest {
  private static final long SECOND = 1_000_000_000L;
  private static final ProgressRow SHORT = new ProgressRow("a", List.of("1"));

  private final ByteArrayOutputStream device = new ByteArrayOutputStream();
  private Optional<TerminalSize> size = Optional.of(TerminalSize.USUAL);
  private final Terminal terminal = new Terminal(new PrintStream(device, true, UTF_8), () -> size);

  private static List<ProgressRow> snapshotOf(String name) {
    return List.of(new CollectionProgress("p", name, 1_200, 3_000, 100, 0, 1).row());
  }

  private String written() {
    String text = device.toString(UTF_8);
    device.reset();
    return text.replace('\u001b', '^');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          79 | p shop.order_lines  [=======           ]  40%  1,200/3,000  100/s  18 s left
          60 | p shop.order_lines  40%  1,200/3,000  100/s  18 s left
          48 | p s…er_lines  40%  1,200/3,000  100/s  18 s left
          47 | p shop.order_lines  40%  1,200/3,000  100/s
          17 | p s…er_lines  40%
          """)
  void givesUpTheBarThenTheNameThenWholeFigures(int width, String line) {
    assertThat(RowLayout.fit(snapshotOf("shop.order_lines"), width)).containsExactly(line);
  }

  @ParameterizedTest
  @CsvSource({"注, 2", "한, 2", "😀, 2", "я, 1", "e\u0301, 1"})
  void fitsEveryWidthAndSplitsNoCharacter(String character, int columns) {
    for (int width = 0; width < 130; width++) {
      String line = RowLayout.fit(snapshotOf(character.repeat(40)), width).getFirst();

      assertThat(line.replace(character, "x".repeat(columns)))
          .hasSizeLessThanOrEqualTo(width)
          .matches("[ -~…]*");
    }
  }

  @Test
  void aNameCannotMoveTheCursor() {
    assertThat(terminal.fit(snapshotOf("a\n\u001b[2J"), 0).getFirst()).startsWith("p a??[2J ");
  }

  @Test
  void followsTheSizeOfTheWindow() {
    List<ProgressRow> rows = Collections.nCopies(20, snapshotOf("x".repeat(200)).getFirst());
    assertThat(terminal.fit(rows, 0)).hasSize(9).first().asString().hasSize(79);

    size = Optional.of(new TerminalSize(5, 50));
    assertThat(terminal.fit(rows, SECOND)).endsWith("and 17 more").first().asString().hasSize(49);

    size = Optional.empty();
    assertThat(terminal.fit(rows, 2 * SECOND).getFirst()).hasSize(49);
  }

  @Test
  void aMessageReplacesTheRowsAndIsNeverErased() {
    terminal.draw(List.of(SHORT, SHORT), 0);
    assertThat(written()).isEqualTo("\r^[J^[?7la  1\na  1\r^[?7h^[A");

    terminal.messages().print("half");
    terminal.draw(List.of(SHORT), 0);
    terminal.messages().println(" a line");
    terminal.erase();
    assertThat(written()).isEqualTo("^[?7h\r^[Jhalf a line\n");

    terminal.draw(List.of(SHORT), 0);
    assertThat(written()).contains("a  1");
  }

  @Test
  void leavesNoRowsAtTheExit() {
    terminal.draw(List.of(SHORT), 0);
    device.reset();

    terminal.close();
    terminal.draw(List.of(SHORT), 0);

    assertThat(written()).isEqualTo("^[?7h\r^[J");
  }

  @Test
  void theLineWidthFollowsTheWindow() {
    assertThat(terminal.lineWidthAt(0)).isEqualTo(79);
    size = Optional.of(new TerminalSize(24, 50));
    assertThat(terminal.lineWidthAt(SECOND)).isEqualTo(49);
  }
}
