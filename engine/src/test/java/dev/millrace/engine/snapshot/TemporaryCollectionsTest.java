package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Listing;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The target has rows of a collection that is gone, and no event will remove them. */
class TemporaryCollectionsTest {
  @ParameterizedTest
  @CsvSource({"tmp.agg_out.1, true", "orders, false"})
  void dropsOnlyTheTableWhoseNameIsNeverUsedAgain(String collection, boolean isDropped) {
    Map<Namespace, CollectionCopy> stored =
        Map.of(new Namespace("shop", collection), CollectionCopy.left(new Generation("first", 1)));
    CatalogFixture fixture =
        CatalogFixture.startingFrom(
            new CopyState(true, 1, true, stored, 1, 0, false, CopyState.Edits.NONE), any -> true);

    fixture.catalog().listed(new Listing(Map.of(), Fakes.position(1).clusterTime()));

    Announcements queue = fixture.context().announcements();
    while (!queue.isEmpty()) {
      queue.taken();
    }
    fixture.catalog().scanDrops().advance(Long.MAX_VALUE);

    assertThat(queue.next() instanceof Change.Dropped).isEqualTo(isDropped);
  }
}
