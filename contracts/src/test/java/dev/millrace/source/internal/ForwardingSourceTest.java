package dev.millrace.source.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Batch;
import dev.millrace.model.Landmark;
import dev.millrace.source.Source;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.parts.RestoreCheck;
import dev.millrace.source.parts.SourceParts;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class ForwardingSourceTest {

  @Test
  void forwardsEverything() {
    Forwarding.of(Source.class, it -> new ForwardingSource(it) {}).check();
  }

  @Test
  void handsOutThePartsOfItsSourceButNotTheTimesOfDocuments() {
    RestoreCheck restoreCheck = _ -> Landmark.NOT_FOUND;
    SourceParts all =
        SourceParts.NONE
            .withRestoreCheck(restoreCheck)
            .withDocumentTimes(Forwarding.stub(DocumentTimes.class));

    SourceParts parts = new ForwardingSource(Forwarding.stub(Source.class, all)) {}.parts();

    assertThat(parts.restoreCheck()).containsSame(restoreCheck);
    assertThat(parts.documentTimes()).isEmpty();
  }

  @Test
  void theCheckNamesEachMistakeOfAWrapper() {
    assertThatThrownBy(
            Forwarding.of(Source.class, Careless::new).declines("scope", "no reason")::check)
        .hasMessageContainingAll(
            "keepAlive is not forwarded", "poll is not forwarded", "scope is declined needlessly");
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
