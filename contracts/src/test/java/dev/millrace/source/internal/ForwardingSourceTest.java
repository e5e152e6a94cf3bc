package dev.millrace.source.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Batch;
import dev.millrace.source.Source;
import dev.millrace.source.internal.exact.TimedSource;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class ForwardingSourceTest {

  @Test
  void forwardsEverything() {
    Forwarding.of(Source.class, it -> new ForwardingSource(it) {})
        .declines(TimedSource.class, "a subclass may deliver other documents")
        .check();
  }

  @Test
  void theCheckNamesEachMistakeOfAWrapper() {
    assertThatThrownBy(
            Forwarding.of(Source.class, Careless::new).declines("scope", "no reason")::check)
        .hasMessageContainingAll(
            "keepAlive is not forwarded",
            "poll is not forwarded",
            "TimedSource is not implemented",
            "scope is declined needlessly");
  }

  private static final class Careless extends ForwardingSource {
    Careless(Source source) {
      super(source);
      source.keepAlive();
    }

    @Override
    public void keepAlive() {}

    @Override
    public Batch poll(long waitMillis) {
      return super.poll(0);
    }
  }
}
