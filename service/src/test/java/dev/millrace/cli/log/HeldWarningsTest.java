package dev.millrace.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldWarningsTest {
  private static final String MISMATCH = "MR-SQLITE-MISMATCH: column a is NULL";

  private final HeldWarnings held = new HeldWarnings();

  private boolean passes(String warning) {
    LoggingEvent event = new LoggingEvent();
    event.setLevel(Level.WARN);
    event.setMessage(warning);
    return held.decide(event) == FilterReply.NEUTRAL;
  }

  @Test
  void holdsRepetitionsAndMismatchesUntilTheRelease() {
    assertThat(passes("MR-ROWS-KEPT: table a is old. Drop it")).isTrue();
    assertThat(passes("MR-ROWS-KEPT: table b is old. Drop it")).isFalse();
    assertThat(passes(MISMATCH)).isFalse();
    assertThat(held.release())
        .containsExactly("MR-ROWS-KEPT: table b is old (advice as above)", MISMATCH);
    assertThat(passes(MISMATCH)).isTrue();
    assertThat(held.release()).isEmpty();
  }

  @Test
  void dropsAWarningThatTheCommandHasPrinted() {
    held.omit(List.of("MR-VIEW-INDEX: view a needs an index"));

    assertThat(passes("MR-VIEW-INDEX: view a needs an index")).isFalse();
    assertThat(passes("MR-VIEW-INDEX: view b needs an index")).isTrue();
    assertThat(held.release()).isEmpty();
  }

  @Test
  void neverDelaysAWarningThatPrivateValuesMayBeDelivered() {
    assertThat(List.of("a", "b"))
        .allMatch(it -> passes("MR-FIELD-UNKNOWN: no document has field " + it))
        .allMatch(it -> passes("MR-PRIVATE-UNUSED: no document has field " + it));
  }

  @Test
  void neverDelaysTheAnnouncementOfADeletion() {
    assertThat(List.of("a", "b"))
        .allMatch(it -> passes("MR-SINK-LEFTOVER: Millrace DELETES table " + it));
  }
}
