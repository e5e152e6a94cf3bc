package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Term;
import dev.millrace.model.internal.Exactness;
import dev.millrace.source.internal.exact.DocumentTimes;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ExactPointsTest {
  /** A source that has looked up all documents as of the last event of a window. */
  private record Window(long newest) implements DocumentTimes {
    @Override
    public void begin(long stored) {}

    @Override
    public void skipToPresent() {}

    @Override
    public boolean isNewestNear() {
      return true;
    }
  }

  /** An empty reply between two consecutive events moves the frontier to the time of the second. */
  @Test
  void waitsForTheLastEventOfAWindowWhenTheFrontierHasReachedItsTime() {
    long end = Fakes.position(2).clusterTime();
    Checkpoint start =
        Checkpoint.initial(Fakes.position(0), new Term(1))
            .with(CopyState.over(Set.of()))
            .withExactness(new Exactness(Fakes.position(0).clusterTime(), true));
    ExactPoints points = new ExactPoints(new Window(end), start);

    points.emitted(update(1));
    assertThat(points.state(end).isExact()).isFalse();
    assertThat(points.isNear(end)).isTrue();

    points.emitted(update(2));
    assertThat(points.state(end).isExact()).isTrue();
    assertThat(points.isNear(end)).isFalse();
  }

  private static Event update(int tick) {
    return CatalogFixture.event(
        Operation.UPDATE, new Namespace("shop", "orders"), new UUID(0, 1), tick);
  }
}
