package dev.millrace.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import dev.millrace.config.LogConfig.Format;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LineEncoderTest {
  private static String warn(LineEncoder encoder, String table, int second) {
    return warn(encoder, "shop", table, second);
  }

  private static String warn(LineEncoder encoder, String pipeline, String table, int second) {
    LoggingEvent event = WarningEvents.event(WarningEvents.isOld(table), pipeline);
    event.setInstant(Instant.ofEpochSecond(second));

    return new String(encoder.encode(event), UTF_8);
  }

  @Test
  void textRepeatsAdviceOnlyAfterAMinute() {
    LineEncoder text = new LineEncoder(Format.TEXT);
    assertThat(warn(text, "a", 0)).endsWith("table a is old. Drop it\n");
    assertThat(warn(text, "b", 59)).endsWith("table b is old (advice as above)\n");
    assertThat(warn(text, "c", 60)).endsWith("table c is old. Drop it\n");
  }

  @Test
  void jsonHasEachMessageInFull() {
    LineEncoder json = new LineEncoder(Format.JSON);
    warn(json, "a", 0);
    assertThat(warn(json, "b", 0)).contains("table b is old. Drop it");
  }

  @Test
  void eachPipelineGetsItsOwnAdvice() {
    LineEncoder text = new LineEncoder(Format.TEXT);
    warn(text, "one", "a", 0);

    assertThat(warn(text, "two", "b", 0)).endsWith("Drop it\n");
  }
}
