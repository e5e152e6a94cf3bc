package dev.millrace.views.remembered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

class RecentRowsTest {
  private final RecentRows rows = new RecentRows();

  private void take(int id) {
    rows.taken(RawValue.of(new BsonInt32(id)));
  }

  private static Position at(long second) {
    return Position.ofScan(second << 32);
  }

  @Test
  void onlyALaterPositionConfirmsABatch() {
    take(1);
    rows.sentAfter(at(1));
    take(2);
    rows.sentAfter(at(2));
    take(3);

    assertThat(rows.unconfirmedAt(at(2)).orElseThrow())
        .map(it -> CanonicalKey.of(it))
        .containsExactlyInAnyOrder("2", "3");
  }

  @Test
  void forgottenRowsMustBeConfirmed() {
    IntStream.range(0, 10_000).forEach(this::take);
    rows.sentAfter(at(1));

    assertThat(rows.unconfirmedAt(at(1))).isEmpty();
    assertThat(rows.unconfirmedAt(at(2))).contains(List.of());
  }

  @Test
  void forgetsOldPositionsButNotOneThatIsHeld() {
    for (int batch = 0; batch < 100; batch++) {
      take(batch);
      rows.sentAfter(at(Math.min(batch + 1, 51)));
    }

    assertThat(rows.unconfirmedAt(at(1))).isEmpty();
    assertThat(rows.unconfirmedAt(at(51)).orElseThrow()).hasSize(50);
  }
}
