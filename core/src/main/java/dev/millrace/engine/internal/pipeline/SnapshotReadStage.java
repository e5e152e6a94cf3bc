package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.internal.snapshot.ReadRequests;
import dev.millrace.engine.internal.snapshot.ReadRequests.Errand;
import dev.millrace.source.CopySource;

/** Reads what the desk asks for: several beside each other for chunks, one for all the rest. */
final class SnapshotReadStage implements Stage {
  private final CopySource source;
  private final ReadRequests desk;
  private final boolean ofChunks;

  SnapshotReadStage(CopySource source, ReadRequests desk, boolean ofChunks) {
    this.source = source;
    this.desk = desk;
    this.ofChunks = ofChunks;
  }

  @Override
  public Progress step() {
    if (desk.isClosed()) {
      return Progress.DONE;
    }
    Errand<?> errand = desk.take(ofChunks);
    if (errand == null) {
      return Progress.IDLE;
    }
    desk.lay(errand.run(source));
    return Progress.WORKED;
  }

  @Override
  public void rest() throws InterruptedException {
    desk.await(ofChunks, LONGEST_WAIT_MILLIS);
  }
}
