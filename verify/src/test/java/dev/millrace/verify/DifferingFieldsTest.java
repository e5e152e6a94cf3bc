package dev.millrace.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DifferingFieldsTest {
  @Test
  void namesTheOrderOfFieldsOnlyIfNothingElseDiffers() {
    Map<String, String> document = Map.of("a", "1", "b", "2", "$order", "ab");
    assertThat(DifferingFields.between(document, Map.of("a", "1", "b", "2", "$order", "ba")))
        .containsExactly("the order of fields");
    assertThat(DifferingFields.between(document, Map.of("a", "1", "$order", "a")))
        .containsExactly("b");
    assertThat(DifferingFields.between(document, document)).isEmpty();
  }
}
