package dev.millrace.engine.pipeline;

import dev.millrace.engine.snapshot.ReadRequests;
import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.source.CopySource;

/**
 * Executes {@link ReadRequests} on the source. A pipeline has several of these stages for snapshot
 * chunks, and one for all other requests.
 */
final class SnapshotReadStage implements Stage {
  private final CopySource source;
  private final ReadRequests reads;
  private final boolean ofChunks;

  SnapshotReadStage(CopySource source, ReadRequests reads, boolean ofChunks) {
    this.source = source;
    this.reads = reads;
    this.ofChunks = ofChunks;
  }

  @Override
  public Progress step() {
    if (reads.isClosed()) {
      return Progress.DONE;
    }
    Request<?> request = reads.take(ofChunks);
    if (request == null) {
      return Progress.IDLE;
    }
    reads.complete(request.run(source));
    return Progress.WORKED;
  }

  @Override
  public void awaitWork() throws InterruptedException {
    reads.await(ofChunks, LONGEST_WAIT_MILLIS);
  }
}
