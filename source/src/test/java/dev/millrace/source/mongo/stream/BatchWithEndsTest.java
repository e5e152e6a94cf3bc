package dev.millrace.source.mongo.stream;

import dev.millrace.model.Batch;
import dev.millrace.testing.Forwarding;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BatchWithEndsTest {
  @Test
  void forwardsAllButTheEndsOfTransactions() {
    Forwarding.of(Batch.class, it -> new ShardTransactions.WithEnds(it, Map.of(), 0))
        .declines("transactionEnd", "it knows the ends across shards")
        .declines("ofViews", "it wraps only batches of events")
        .check();
  }
}
