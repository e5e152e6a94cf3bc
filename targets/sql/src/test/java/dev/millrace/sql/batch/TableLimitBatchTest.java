package dev.millrace.sql.batch;

import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnRules;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class TableLimitBatchTest {
  @Test
  void forwardsEverything() {
    Forwarding.of(Parcel.class, it -> new TableLimitBatch(it, ColumnRules.USUAL, 10)).check();
  }
}
