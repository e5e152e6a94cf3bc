package dev.millrace.targets.nats;

import dev.millrace.testing.GuardsData;

@GuardsData
class JetStreamAtomicLetterTest extends JetStreamLetterCases {
  JetStreamAtomicLetterTest() {
    super(NatsKind.ATOMIC);
  }
}
