package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code audit} as it stands in the file. */
class AuditConfigTest extends ConfigFixture {
  private static final String TABLES = "{type: sqlite, file: rows.db}";

  private static String file(String source, String sink, String more) {
    return """
    pipelines:
      - name: a
        source: {uri: "mongodb://h/a"%s}
        sink: %s
        %s
    """
        .formatted(source, sink, more.replace(";", "\n   "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "audit: false", "audit: off"})
  void isOffUnlessTheFileAsksForIt(String audit) throws IOException {
    assertThat(one(file("", TABLES, audit)).audit()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"audit:", "audit: {}", "audit: true"})
  void onlyReportsByDefault(String audit) throws IOException {
    assertThat(one(file("", TABLES, audit)).audit())
        .contains(
            new AuditConfig(1_000, Duration.ofMinutes(15), Duration.ofSeconds(5), false, 1_000));
  }

  @Test
  void readsEachSetting() throws IOException {
    String audit = "audit: {rate: 50, interval: 2h, max_lag: 30s, repair: true, max_deletes: 0}";
    assertThat(one(file("", TABLES, audit)).audit())
        .contains(new AuditConfig(50, Duration.ofHours(2), Duration.ofSeconds(30), true, 0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          audit: sometimes                       | true, false or a mapping
          audit: {rate: 0}                       | documents a second
          audit: {max_deletes: 10001}            | 0 to 10000
          audit: {repare: true}                  | repair
          audit: true; snapshot: only            | millrace verify
          audit: {repair: true}; snapshot: never | snapshot: initial
          """)
  void refusesWhatCannotWork(String settings, String advice) throws IOException {
    assertThat(faults(file("", TABLES, settings))).singleElement().asString().contains(advice);
  }

  @Test
  void refusesATargetThatCannotEqualTheSource() throws IOException {
    assertThat(faults(file("", "{type: stdout}", "audit: true")))
        .singleElement()
        .asString()
        .contains("target of type stdout");
    assertThat(faults(file(", operations: [insert]", TABLES, "audit: true")))
        .singleElement()
        .asString()
        .contains("source.operations");
  }
}
