package dev.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MissingValuesTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private final MissingValues missing = new MissingValues();

  @Test
  void namesNoKeyThatLooksLikeData() {
    assertThat(missing.add(ORDERS, MissingField.of("visits.ann@example\\.org.n"), 1)).isTrue();
    assertThat(missing.add(ORDERS, MissingField.of("visits.+49 30 1234.n"), 2)).isFalse();

    assertThat(missing.of(ORDERS)).isEqualTo(Map.of(MissingField.of("visits.*.n"), 3L));
    assertThat(ColumnAdvice.phrase(ORDERS, "visits.ann@example\\.org").toString())
        .contains("'shop.orders.visits.*'` (replace * with the field's name)");
  }

  @Test
  void raisesACountWithoutCountingAValueTwiceOrForgettingItsCause() {
    MissingField total = Cause.RIGHT_TYPE.in("total");
    missing.addAll(ORDERS, Map.of(total, 2L, MissingField.of("zip"), 5L));

    missing.raiseTo(
        ORDERS,
        Map.of(
            MissingField.of("total"), 3L, MissingField.of("zip"), 1L, MissingField.of("age"), 4L));

    assertThat(missing.of(ORDERS))
        .isEqualTo(Map.of(total, 3L, MissingField.of("zip"), 5L, MissingField.of("age"), 4L));
  }

  @Test
  void limitsTheNamesAndLosesNoValue() {
    for (int i = 0; i < 10_000; i++) {
      missing.add(new Namespace("shop", "c" + i / 100), MissingField.of("field" + i), 1);
    }

    assertThat(missing.of(new Namespace("shop", "c0")))
        .hasSize(21)
        .containsEntry(MissingField.of("*"), 80L);
    assertThat(missing.of(new Namespace("shop", "c99")))
        .isEqualTo(Map.of(MissingField.of("*"), 100L));
    missing.counts().keySet().forEach(missing::forget);
    missing.add(ORDERS, MissingField.of("zip"), 1);
    assertThat(missing.counts()).isEqualTo(Map.of(ORDERS, Map.of(MissingField.of("zip"), 1L)));
  }

  @Test
  void quotesAFieldForTheShell() {
    assertThat(ColumnAdvice.phrase(ORDERS, "it's $x").toString())
        .contains(" 'shop.orders.it'\\''s $x'`");
  }

  @Test
  void anEmptyNameIsVisibleInASentence() {
    assertThat(MissingValues.inSentence("First Name")).isEqualTo("\"First Name\"");
    assertThat(MissingValues.inSentence("")).isEqualTo("\"\"");
    assertThat(MissingValues.inSentence(" ")).isEqualTo("\" \"");
    assertThat(MissingValues.inSentence("visits.2024")).isEqualTo("visits.*");
  }
}
