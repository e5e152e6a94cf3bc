package dev.millrace.targets.nats;

import dev.millrace.testing.GuardsData;

@GuardsData
class JetStreamAtomicFenceTest extends JetStreamFenceCases {
  JetStreamAtomicFenceTest() {
    super(NatsKind.ATOMIC);
  }
}
