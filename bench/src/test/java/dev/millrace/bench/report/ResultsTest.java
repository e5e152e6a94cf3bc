package dev.millrace.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.junit.jupiter.api.Test;

final class ResultsTest {
  @Test
  void comparesRoundByRound() {
    Results results = new Results();
    for (double slowness : new double[] {1, 10, 2}) {
      results.add("anchor", run(2 * slowness));
      results.add("own", run(1 * slowness));
    }
    assertThat(results.ratio("own", "anchor")).isEqualTo(2);
  }

  @Test
  void comparesEveryRoundWithABaselineThatRanOnce() {
    Results results = new Results();
    results.add("anchor", run(25));
    for (double seconds : new double[] {5, 12.5, 6.25}) {
      results.add("own", run(seconds));
    }
    assertThat(shown(results.compare("own", "anchor"))).contains(" × (2.00–5.00)");
    assertThat(results.ratio("own", "anchor")).isEqualTo(4);
  }

  @Test
  void showsTheRangeOfSeveralRounds() {
    assertThat(shown(Ratio.of(1.1, 0.8, 0.9))).contains(" 0.90 × (0.80–1.10)");
    assertThat(shown(Ratio.of(0.9))).contains(" 0.90 ×").doesNotContain("(");
  }

  private static String shown(Ratio ratio) {
    Bar bar = Bar.withoutGoal("x", ratio.median(), " ×").within(ratio.range());
    return Bar.table(List.of(bar.comparing(1, 1, "")), Goals.IGNORED).plain();
  }

  @Test
  void medianIsTheMiddleOrTheMeanOfTheTwoMiddleValues() {
    assertThat(Results.median(new double[] {9, 1, 5})).isEqualTo(5);
    assertThat(Results.median(new double[] {9, 1, 5, 6})).isEqualTo(5.5);
    assertThat(Results.median(new double[0])).isNaN();
  }

  @Test
  void limitWithoutAValueIsNotMet() {
    assertThat(Bar.atLeast("x", Double.NaN, 1, "").met()).isFalse();
    assertThat(Bar.atMost("x", Double.NaN, 1, "").met()).isFalse();
    assertThat(Bar.atLeast("x", 1, 1, "").met()).isTrue();
    assertThat(Bar.atMost("x", 1.01, 1, "").met()).isFalse();
  }

  private static BsonDocument run(double seconds) {
    return new BsonDocument("events", new BsonInt64(100))
        .append("seconds", new BsonDouble(seconds));
  }
}
