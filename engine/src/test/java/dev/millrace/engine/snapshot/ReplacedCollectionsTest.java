package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplacedCollectionsTest {
  private static final Namespace REPORT = new Namespace("shop", "report");

  private final SnapshotProgress progress =
      CatalogFixture.startingFrom(CopyState.NEW, any -> true).context().progress();
  private final ReplacedCollections replaced = new ReplacedCollections(progress);

  @Test
  void isBlockedFromTheThirdReplacementUntilTheyStop() {
    List.of(0, 10, 20).forEach(this::beginAt);
    assertThat(replaced.isBlocked(REPORT, 25)).isFalse();
    beginAt(30);
    assertThat(replaced.isBlocked(REPORT, 45)).isTrue();
    assertThat(replaced.isBlocked(REPORT, 55)).isFalse();
  }

  @Test
  void completeSnapshotEndsTheCount() {
    List.of(0, 10, 20, 30).forEach(this::beginAt);
    progress.become(REPORT, CollectionCopy.empty(new UUID(0, 30), Generation.NONE));
    replaced.advance(35);
    beginAt(40);
    assertThat(replaced.isBlocked(REPORT, 41)).isFalse();
  }

  private void beginAt(int now) {
    progress.become(REPORT, CollectionCopy.pending(new UUID(0, now), Generation.NONE, true));
    replaced.advance(now);
  }
}
