package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.codes.Codes;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

class TapErrorsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"a": "s3cret",}            | trailing comma
          {"a": ["s3cret",], // b     | trailing comma
          {"a": 1 /* s3cret */,}      | comments
          { # s3cret                  | comments
          {'a': 's3cret'}             | single quotes
          {s3cret: 1}                 | key without quotes
          {"a": s3cret}               | word without quotes
          {"a": True}                 | lower case
          {“a”: “s3cret”}             | typographic
          {"a": "\\s3cret"}           | backslash
          {"a": "s3cret" "b": 1}      | comma is missing
          {"a": "s3cret"              | ends too early
          """)
  void namesTheFirstMistakeOfAFileWithoutQuotingIt(String text, String cause) {
    JacksonException error =
        Assertions.catchThrowableOfType(
            JacksonException.class, () -> JsonMapper.shared().readTree(text));

    assertThat(JsonMistakes.explain(text, error))
        .contains("line 1", cause)
        .doesNotContain("s3cret");
  }

  @Test
  void noErrorOfTheSourceAdvisesWhatOnlyAPipelineHas() {
    assertThat(Codes.all().sections().stream().flatMap(it -> it.codes().stream()))
        .filteredOn(it -> it.name().startsWith("MR-SOURCE-"))
        .isNotEmpty()
        .extracting(it -> TapAdvice.explain(new Failure.Fatal(it.name(), "it failed. Add --scan")))
        .allSatisfy(it ->
            assertThat(it)
                .startsWith("it failed.")
                .doesNotContain("`source.", "scan_limit", "--scan", "`millrace "));
  }

  @Test
  void givesUpAReadThatAlwaysFailsAtTheSamePlace() {
    AtomicLong nanos = new AtomicLong();
    // A stopped tap does not pause: it throws InterruptedException in place of each retry.
    TapRetries retries = new TapRetries(false, new CountDownLatch(0), nanos::get);
    MillraceException error = Failure.transientFailure("MR-TAP-REPLACED", "again", null);

    for (long documents : new long[] {10, 20}) {
      retries.reached(documents);
      assertThatThrownBy(() -> retries.failed(error)).isInstanceOf(InterruptedException.class);
      nanos.addAndGet(Duration.ofMinutes(6).toNanos());
    }
    retries.reached(20);

    assertThatThrownBy(() -> retries.failed(error)).isSameAs(error);
  }
}
