package dev.millrace.targets.nats;

import dev.millrace.testing.SystemTest;

@SystemTest
class JetStreamChainFullStorageTest extends JetStreamFullStorageCases {
  JetStreamChainFullStorageTest() {
    super(NatsKind.CHAIN);
  }
}
