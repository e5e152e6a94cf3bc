package dev.millrace.targets.nats;

class JetStreamChainFullStorageTest extends JetStreamFullStorageCases {
  JetStreamChainFullStorageTest() {
    super(NatsKind.CHAIN);
  }
}
