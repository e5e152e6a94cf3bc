package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A collection that a later listing shows gets a snapshot only if no event explains it. */
class UnreportedCollectionsTest {
  private static final Namespace USERS = Fakes.NAMESPACE;
  private static final UUID FIRST = new UUID(0, 1);

  private final CatalogFixture fixture = CatalogFixture.startingFrom(CopyState.NEW, any -> true);
  private final SnapshotContext context = fixture.context();
  private final SnapshotCatalog catalog = fixture.catalog();

  @BeforeEach
  void listNothing() {
    assertThat(catalog.takeListingWanted()).isTrue();
    catalog.listed(new Listing(Map.of(), time(1)));
  }

  private static long time(int tick) {
    return Fakes.position(tick).clusterTime();
  }

  private void list(UUID uuid, int tick) {
    catalog.listed(new Listing(Map.of(USERS, new Entry.Copyable(uuid, true, 1, 1)), time(tick)));
  }

  private void streamReaches(int tick) {
    context.watermarks().advanceFrontier(time(tick));
  }

  private static Event event(Operation operation, int tick) {
    return CatalogFixture.event(operation, USERS, FIRST, tick);
  }

  private boolean getsSnapshot() {
    return !context.progress().pending().isEmpty();
  }

  @Test
  void takesASnapshotAfterTheStreamHasPassedTheListingWithoutAnEvent() {
    list(FIRST, 5);
    streamReaches(5);
    assertThat(catalog.takeListingWanted()).isFalse();
    list(FIRST, 7);
    assertThat(getsSnapshot()).isFalse();

    streamReaches(6);
    assertThat(catalog.takeListingWanted()).isTrue();
    list(FIRST, 8);
    assertThat(getsSnapshot()).isTrue();
    assertThat(catalog.takeListingWanted()).isFalse();
  }

  @Test
  void leavesACollectionToTheEventThatCreatesIt() {
    list(FIRST, 5);
    catalog.events().afterEvent(new Change.Created(event(Operation.CREATE, 4)));
    streamReaches(6);
    assertThat(catalog.takeListingWanted()).isFalse();
    list(FIRST, 7);
    assertThat(getsSnapshot()).isFalse();
  }

  @Test
  void believesNoListingThatADropHasOvertaken() {
    list(FIRST, 5);
    streamReaches(6);
    catalog.events().afterEvent(new Change.Dropped(event(Operation.DROP, 8)));
    list(FIRST, 7);
    assertThat(getsSnapshot()).isFalse();

    streamReaches(9);
    catalog.listed(new Listing(Map.of(), time(9)));
    assertThat(catalog.takeListingWanted()).isFalse();
    assertThat(getsSnapshot()).isFalse();
  }

  @Test
  void waitsAgainIfAnotherCollectionHasTheName() {
    list(FIRST, 5);
    streamReaches(6);
    list(new UUID(0, 2), 7);
    assertThat(getsSnapshot()).isFalse();
    assertThat(catalog.takeListingWanted()).isFalse();
  }
}
