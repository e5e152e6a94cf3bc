package dev.millrace.targets.nats;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsServer;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.RepeatsInherited;
import org.junit.jupiter.api.BeforeEach;

/** The same on a server from before atomic batches. */
@GuardsData
@RepeatsInherited(
    except = {
      "fencesAgainWithinATerm",
      "rejectsAFencedInstanceAtOnceOrFindsItsLateWrites",
      "rejectsWritesOfAFencedInstanceUnlessItCannotFence",
      "reportsAHigherTermAndAcceptsOneAboveIt",
      "reportsAHigherTermThatWroteNothingOrDoesNotKnowIt",
      "resumesAfterTheLastConfirmedBatch",
      "resumesFromAPositionThatWasSetInAHigherTerm"
    })
class JetStreamOlderSinkTest extends JetStreamSinkTest {
  @BeforeEach
  void requiresAnOlderServer() {
    assumeThat(Lab.natsOld())
        .as("no nats-server before 2.12.1 here: set NATS_SERVER_OLD to one")
        .isPresent();
  }

  @Override
  NatsServer server() {
    return Lab.natsOld().orElseThrow();
  }

  /** Each message gets a reply. */
  @Override
  long mostBytesPerChange() {
    return 8_700;
  }
}
