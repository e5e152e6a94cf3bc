package dev.millrace.connect.offsets;

import dev.millrace.model.Batch;
import dev.millrace.source.Source;
import dev.millrace.source.internal.exact.TimedSource;
import dev.millrace.source.internal.views.ViewProgress;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class ResumedOpenerTest {
  private static ResumedOpener.Resumed resumed(Source source) {
    return new ResumedOpener.Resumed(source, "hash/", DeliveredChanges.NONE);
  }

  @Test
  void theSourceForwardsAllButItsScope() {
    Forwarding.of(Source.class, ResumedOpenerTest::resumed)
        .declines("scope", "offsets have a hash of the names")
        .declines(TimedSource.class, "the connector's lookups read the present")
        .check();
  }

  @Test
  void aBatchForwardsAllThatIsAboutEvents() {
    Forwarding.of(Batch.class, it -> resumed(Forwarding.stub(Source.class)).new Remaining(it))
        .declines("ofViews", "the connector follows no views")
        .declines(ViewProgress.InBatch.class, "the connector follows no views")
        .check();
  }
}
