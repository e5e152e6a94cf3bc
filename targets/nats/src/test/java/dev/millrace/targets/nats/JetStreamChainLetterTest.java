package dev.millrace.targets.nats;

import dev.millrace.testing.SystemTest;

@SystemTest
class JetStreamChainLetterTest extends JetStreamLetterCases {
  JetStreamChainLetterTest() {
    super(NatsKind.CHAIN);
  }
}
