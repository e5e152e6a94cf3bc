package dev.millrace.bench.contenders;

import dev.millrace.bench.setup.Lags;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class MarkedSinkTest {
  @Test
  void forwardsEverything() {
    Lags lags = new Lags();
    Forwarding.of(Sink.class, it -> new MarkedSink(it, lags)).check();
    Forwarding.of(
            Parcel.class, it -> new MarkedSink(Forwarding.stub(Sink.class, it), lags).newParcel())
        .check();
  }
}
