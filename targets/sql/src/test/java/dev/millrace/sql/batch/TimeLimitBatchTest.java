package dev.millrace.sql.batch;

import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class TimeLimitBatchTest {
  @Test
  void forwardsEverything() {
    Forwarding.of(Parcel.class, it -> new TimeLimitBatch(new Escalation().batchLimit(), any -> it))
        .check();
  }
}
