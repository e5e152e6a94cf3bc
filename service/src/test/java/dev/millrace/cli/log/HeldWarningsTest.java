package dev.millrace.cli.log;

import static dev.millrace.cli.log.WarningEvents.isOld;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.core.spi.FilterReply;
import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HeldWarningsTest {
  private final HeldWarnings held = new HeldWarnings();

  private boolean passes(Object warning) {
    return held.decide(WarningEvents.event(warning, "shop")) == FilterReply.NEUTRAL;
  }

  @Test
  void holdsRepetitionsAndMismatchesUntilTheRelease() {
    Warning mismatch =
        Warning.of("MR-SQLITE-MISMATCH", "column a is NULL").risk(Warning.Risk.MISSES_VALUES);
    assertThat(passes(isOld("a"))).isTrue();
    assertThat(passes(isOld("DELETE"))).isFalse();
    assertThat(passes(mismatch)).isFalse();

    assertThat(held.release())
        .extracting(Remark::toString)
        .containsExactly(
            "MR-ROWS-KEPT: table DELETE is old (advice as above)", mismatch.toString());
    assertThat(passes(mismatch)).isTrue();
    assertThat(held.release()).isEmpty();
  }

  @Test
  void dropsAWarningThatTheCommandHasPrinted() {
    held.omit(List.of(isOld("a").line()));

    assertThat(passes(isOld("a"))).isFalse();
    assertThat(passes(isOld("b"))).isTrue();
    assertThat(held.release()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETES", "EXPOSES"})
  void neverDelaysAnUrgentWarning(Warning.Risk risk) {
    assertThat(List.of("a", "b")).allMatch(it -> passes(isOld(it).risk(risk)));
  }

  @Test
  void neverDelaysThePlainTextOfAPlugin() {
    assertThat(List.of("a", "b")).allMatch(it -> passes(isOld(it).toString()));
  }
}
