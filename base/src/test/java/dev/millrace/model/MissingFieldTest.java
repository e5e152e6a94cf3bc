package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingFieldTest {
  /** Release 1.3.0 stores these texts. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.b | a.b | OTHER_TYPE
          a.\\\\! | a.\\\\! | OTHER_TYPE
          a.\\~ | a | UNKNOWN_TYPE
          a.\\? | a | MAPPING
          a.\\= | a | KEPT_MAPPING
          a.\\- | a | UNMAPPED
          a.\\: | a | NOT_CONVERTIBLE
          a.\\! | a | RIGHT_TYPE
          a.\\# | a | ROUNDED
          """)
  void readsAndWritesStoredTexts(String stored, String path, MissingField.Cause cause) {
    assertThat(MissingField.decode(stored)).isEqualTo(cause.in(path));
    assertThat(cause.in(path).encoded()).isEqualTo(stored);
  }
}
