package dev.millrace.targets.nats;

import dev.millrace.testing.GuardsData;

@GuardsData
class JetStreamChainFenceTest extends JetStreamFenceCases {
  JetStreamChainFenceTest() {
    super(NatsKind.CHAIN);
  }
}
