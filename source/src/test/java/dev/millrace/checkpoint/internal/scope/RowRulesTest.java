package dev.millrace.checkpoint.internal.scope;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.mongo.privacy.RuleHashes;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowRulesTest {
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  private static RowRules masking(String collections, String... paths) {
    PrivateFingerprints hashes =
        RuleHashes.ofCollections(
            new PrivateFields(
                Stream.of(paths)
                    .map(it ->
                        new PrivateFields.Field(collections, it, PrivateFields.Treatment.MASK))
                    .toList(),
                ""),
            "shop");
    return RowRules.of(hashes.ofAll() + " shop/*", hashes);
  }

  @ParameterizedTest
  @CsvSource({
    "a.b, a.b, false",
    "a.b, a, false",
    "a.b, a.*, false",
    "a.*, a, false",
    "a, a.*, true",
    "a, a.b, true",
    "ab, a, true"
  })
  void aFieldIsExposedUnlessANewPathCoversIt(String former, String next, boolean exposes) {
    assertThat(masking("*", next, "more").mayExpose(masking("users", former), USERS))
        .isEqualTo(exposes);
  }

  @Test
  void theRulesOfOneCollectionDoNotConcernAnother() {
    RowRules masked = masking("users", "email");
    assertThat(RowRules.NONE.mayExpose(masked, ORDERS)).isFalse();
    assertThat(RowRules.NONE.agreeWith(masked, ORDERS)).isTrue();
    assertThat(RowRules.NONE.agreeWith(masked, USERS)).isFalse();
  }

  @Test
  void aRecordWithoutPathsStillProtectsItsFields() {
    RowRules masked = masking("users", "email");
    RowRules older = RowRules.parse(masked.documents().text());
    assertThat(RowRules.NONE.mayExpose(older, USERS)).isTrue();
    assertThat(masked.mayExpose(older, USERS)).isFalse();
    assertThat(masked.agreeWith(older, USERS)).isTrue();
  }

  @Test
  void theStoredFormKeepsAnyNames() {
    Random random = new Random(1);
    String letters = " ,;=+%/~é語";
    Supplier<String> names =
        () ->
            random
                .ints(6, 0, letters.length())
                .mapToObj(it -> letters.substring(it, it + 1))
                .collect(Collectors.joining());
    for (int i = 0; i < 200; i++) {
      RowRules rules = masking(names.get(), names.get(), "a." + names.get());
      assertThat(RowRules.parse(rules.text())).isEqualTo(rules);
    }
  }
}
