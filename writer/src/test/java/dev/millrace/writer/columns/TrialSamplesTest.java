package dev.millrace.writer.columns;

import dev.millrace.table.DeclaredTypes;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class TrialSamplesTest {
  @Test
  void forwardsAllButSamples() {
    Forwarding.of(DeclaredTypes.class, TrialSamples::new)
        .declines("sample", "the samples are read before the trial takes its locks")
        .declines("close", "the source outlives the trial")
        .check();
  }
}
