package dev.millrace.connect;

import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Entry.Copyable;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.MongoSourceOpener;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** What a plan makes of the changes and documents of a deployment, without tasks and a worker. */
public final class MillraceRecords {
  private static final int MOST_POLLS = 60;

  private MillraceRecords() {}

  /** The records of all changes after a position, up to and with {@link Writes#end}. */
  public static List<OutgoingRecord> after(Position from, CapturePlan plan) {
    List<OutgoingRecord> records = new ArrayList<>();
    try (Source source =
        new MongoSourceOpener(plan.source())
            .open(Optional.empty(), new StartFrom.After(from), CopyState.Edits.NONE)) {
      for (int polls = 0; polls < MOST_POLLS; polls++) {
        Batch batch = source.poll(1_000);
        for (Iterator<Change.Streamed> all = batch.changes(); all.hasNext(); ) {
          Change change = all.next();
          plan.format().write(change, records::add);
          if (change instanceof Change.OnDocument on && on.id().toValue().equals(Writes.END)) {
            return records;
          }
        }
      }
    }
    throw new AssertionError("The last change did not come, only " + records.size() + " records");
  }

  /** The records of a collection's documents, as a snapshot reads them. */
  public static List<OutgoingRecord> snapshot(Namespace namespace, CapturePlan plan) {
    List<OutgoingRecord> records = new ArrayList<>();
    try (CopySource source = new MongoSourceOpener(plan.source()).copying(CopyState.Edits.NONE)) {
      long at = source.now();
      Copyable collection = (Copyable) source.list(at).collections().get(namespace);
      Span span = new Span(null, null, null);
      boolean complete = false;
      while (!complete) {
        Chunk chunk = new Chunk(namespace, collection.uuid(), span, at, collection.exact(), 1_000);
        Outcome.Rows rows = (Outcome.Rows) source.read(chunk);
        for (CopySource.Row row : rows.rows()) {
          plan.format()
              .write(
                  new Change.Read(namespace, row.id(), row.document(), Generation.NONE, at),
                  records::add);
        }
        complete = rows.complete();
        span = new Span(rows.last(), null, null);
      }
    }
    return records;
  }
}
