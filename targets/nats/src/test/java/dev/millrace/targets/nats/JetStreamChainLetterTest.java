package dev.millrace.targets.nats;

import dev.millrace.testing.GuardsData;

@GuardsData
class JetStreamChainLetterTest extends JetStreamLetterCases {
  JetStreamChainLetterTest() {
    super(NatsKind.CHAIN);
  }
}
