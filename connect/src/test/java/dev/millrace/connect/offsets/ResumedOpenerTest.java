package dev.millrace.connect.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Batch;
import dev.millrace.source.Source;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResumedOpenerTest {
  private static ResumedOpener.Resumed resumed(Source source) {
    return new ResumedOpener.Resumed(source, "hash/", DeliveredChanges.NONE);
  }

  /** Offsets of released versions have these texts. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/*                             | c01f2083921271a6/
          shop/my orders                     | 45f2b3736956ec85/
          fe28 shop/a,b/delete,insert        | fe28 9403031fcbc959d9/
          ;shop.a=03f1 */*/-shop.b/03f1      | ;shop.a=03f1 4ecf919cbec4b663/
          */*/{"collections": ["a b"]}       | 12a1104b50053174/
          """)
  void theHashedScopeKeepsTheRules(String full, String stored) {
    assertThat(ResumedOpener.scope(full)).isEqualTo(stored);
  }

  @Test
  void theSourceForwardsAllButItsScope() {
    Forwarding.of(Source.class, ResumedOpenerTest::resumed)
        .declines("scope", "offsets have a hash of the names")
        .check();
  }

  @Test
  void aBatchForwardsAllThatIsAboutEvents() {
    Forwarding.of(Batch.class, it -> resumed(Forwarding.stub(Source.class)).new Remaining(it))
        .declines("ofViews", "the connector follows no views")
        .check();
  }
}
