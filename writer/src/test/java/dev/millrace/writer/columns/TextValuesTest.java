package dev.millrace.writer.columns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.internal.ExactValue;
import dev.millrace.table.internal.NullValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextValuesTest {
  private final Random random = new Random(1);

  private static Cell text(String value) {
    return new Cell("a", ColumnType.TEXT, value);
  }

  @ParameterizedTest
  @CsvSource({"0,0", "-0,0", "-7,-7", "10.50,10.50", "9223372036854775808,9223372036854775808"})
  void readsPlainNumbers(String text, String number) {
    assertThat(TextValues.read(text(text), ColumnType.NUMBER)).hasToString(number);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-05-01,2026-05-01T00:00:00.000Z",
    "2026-05-01 08:30,2026-05-01T08:30:00.000Z",
    "2026-05-01T08:30:00+02:00,2026-05-01T06:30:00.000Z",
    "2026-05-01T08:30:00.123456789Z,2026-05-01T08:30:00.123456Z"
  })
  void readsFullDates(String text, String time) {
    assertThat(TextValues.read(text(text), ColumnType.TIMESTAMP)).hasToString(time);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-",
        "01",
        "+1",
        "1.",
        ".5",
        "1e5",
        "1,5",
        " 1",
        "1\n",
        "0x1",
        "NaN",
        "١",
        "2026-05",
        "2026-02-30",
        "01/05/2026",
        "08:30",
        "2026-05-01T25:00",
        "2026-05-01T08:30 CET"
      })
  void readsNoOtherText(String text) {
    for (ColumnType type : ColumnType.values()) {
      assertThat(TextValues.readsAs(text(text), type)).as(type.word()).isFalse();
    }
  }

  @Test
  void readsOnlyText() {
    assertThat(
            new Cell[] {
              new Cell("a", ColumnType.OBJECT_ID, "123456789012345678901234"),
              new Cell("a", ColumnType.TEXT, NullValue.INSTANCE),
              new Cell("a", ColumnType.TEXT, null)
            })
        .noneMatch(it -> TextValues.readsAs(it, ColumnType.NUMBER));
    assertThat(TextValues.readsAs(text("20260501"), ColumnType.TIMESTAMP)).isFalse();
  }

  @Test
  void keepsEveryDigitOfANumber() {
    for (int i = 0; i < 2_000; i++) {
      BigInteger digits = new BigInteger(1 + random.nextInt(130), random);
      String text =
          new BigDecimal(random.nextBoolean() ? digits : digits.negate(), random.nextInt(4))
              .toPlainString();

      assertThat(TextValues.read(text(text), ColumnType.NUMBER)).hasToString(text);
    }
  }

  @Test
  void readsTheSameTimeAtEveryOffset() {
    for (int i = 0; i < 2_000; i++) {
      Instant time =
          Instant.ofEpochSecond(
              random.nextLong(-60_000_000_000L, 250_000_000_000L),
              1_000L * random.nextInt(1_000_000));
      ZoneOffset offset = ZoneOffset.ofTotalSeconds(900 * random.nextInt(-48, 57));
      String text = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.atOffset(offset));

      assertThat(TextValues.read(text(text), ColumnType.TIMESTAMP))
          .as(text)
          .isInstanceOfSatisfying(ExactValue.class, it -> assertThat(it.value()).isEqualTo(time));
    }
  }
}
