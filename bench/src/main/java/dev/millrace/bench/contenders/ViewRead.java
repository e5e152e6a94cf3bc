package dev.millrace.bench.contenders;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.source.FullDocument;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Views;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import dev.millrace.views.ViewOpener;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32C;
import org.bson.RawBsonDocument;

/** Reads a whole view, and stores only a checksum. Each way of reading includes connecting. */
public final class ViewRead {
  private static final int READERS = 4;

  private final LongAdder sum = new LongAdder();

  private ViewRead() {}

  /** Returns the checksum of the rows of one cursor, which does not decode them. */
  public static long byCursor(String uri, Namespace view) {
    ViewRead read = new ViewRead();
    try (MongoClient client = MongoClients.create(uri)) {
      client
          .getDatabase(view.database())
          .getCollection(view.collection(), RawBsonDocument.class)
          .find()
          .forEach(row -> read.add(row.getByteBuffer().asNIO()));
    }
    return read.sum.sum();
  }

  /** Returns the checksum of the rows that a snapshot by Millrace's engine gives its target. */
  public static long bySnapshot(String uri, Namespace view) {
    ViewRead read = new ViewRead();
    List<String> names = List.of(view.collection());
    MongoSourceOptions options =
        Plans.source(uri, new Scope(view.database(), names, Set.of()), FullDocument.LOOKUP);
    Sink sink =
        new NullSink(
            event -> 0, row -> read.add(ByteBuffer.wrap(row.bytes(), row.offset(), row.length())));
    MemoryStore store = new MemoryStore();
    CopyRun.toTheEnd(
        Plans.plan(
            "bench",
            new ViewOpener(options, new Views(names, Map.of()), false),
            SinkOpener.of(TargetTraits.USUAL, _ -> sink),
            () -> store,
            new StartFrom.Now(),
            CopyRun.snapshotOnly(READERS)));
    return read.sum.sum();
  }

  private void add(ByteBuffer row) {
    CRC32C checksum = new CRC32C();
    checksum.update(row);
    sum.add(checksum.getValue());
  }
}
