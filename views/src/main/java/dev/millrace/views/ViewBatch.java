package dev.millrace.views;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.model.ViewChanges;
import java.util.Collections;
import java.util.Iterator;
import org.bson.BsonTimestamp;

/** A batch of a {@link ViewSource}. It has rows in place of events. */
record ViewBatch(ViewChanges ofViews, Position through, long frontier, BsonTimestamp sourceTime)
    implements Batch {
  private static final int OVERHEAD_BYTES = 128;

  @Override
  public Iterator<Change.Streamed> changes() {
    return Collections.emptyIterator();
  }

  @Override
  public long bytes() {
    long bytes = OVERHEAD_BYTES;
    for (Change.Renewed row : ofViews.rows()) {
      RawValue document = row.document();
      bytes += OVERHEAD_BYTES + (document == null ? 0 : document.length());
    }
    return bytes;
  }
}
