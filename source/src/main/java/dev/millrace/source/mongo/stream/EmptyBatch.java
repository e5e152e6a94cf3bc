package dev.millrace.source.mongo.stream;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Position;
import java.util.Collections;
import java.util.Iterator;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/** A reply of the change stream that has no events. */
record EmptyBatch(@Nullable Position through, long frontier, BsonTimestamp sourceTime)
    implements Batch {
  @Override
  public Iterator<Change.Streamed> changes() {
    return Collections.emptyIterator();
  }

  @Override
  public long bytes() {
    return 64;
  }
}
