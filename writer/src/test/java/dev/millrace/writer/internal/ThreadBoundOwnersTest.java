package dev.millrace.writer.internal;

import dev.millrace.model.Failure;
import dev.millrace.owner.OwnerStore;
import dev.millrace.testing.Forwarding;
import dev.millrace.writer.batch.WritingThread;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class ThreadBoundOwnersTest {
  @Test
  void forwardsEverything() {
    try (WritingThread thread =
        new WritingThread(
            Executors.newSingleThreadExecutor(),
            "target",
            cause -> Failure.transientFailure("MR-INTERRUPTED", "closed", cause))) {
      Forwarding.of(OwnerStore.class, it -> new ThreadBoundOwners(it, thread)).check();
    }
  }
}
