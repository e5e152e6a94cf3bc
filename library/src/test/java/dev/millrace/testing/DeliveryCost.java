package dev.millrace.testing;

import com.sun.management.ThreadMXBean;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/**
 * What a target takes to deliver inserts of 1 KB, counted instead of timed. Tests set their limits
 * a third above the usual figures; {@code ./bench/run} measures the speed.
 *
 * @param bytesPerChange allocated by all threads
 * @param writesPerBatch system calls that write, to files and sockets; 0 except on Linux
 */
public record DeliveryCost(long bytesPerChange, long writesPerBatch) {
  private static final int CHANGES = 900;
  private static final int BATCHES = 5;
  private static final Path COUNTERS = Path.of("/proc/self/io");
  private static final String WRITES = "syscw: ";

  /**
   * The least of several batches: the first one loads classes, and other threads only add to it.
   */
  public static DeliveryCost of(Sink sink, Changes source, Term term) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long bytes = Long.MAX_VALUE;
    long writes = Long.MAX_VALUE;
    for (int batch = 0; batch < BATCHES; batch++) {
      List<Change> inserts = inserts(source, batch * CHANGES);
      long writesBefore = writes();
      long bytesBefore = threads.getTotalThreadAllocatedBytes();
      Parcel parcel = sink.newParcel();
      inserts.forEach(parcel::add);
      parcel.send(source.checkpoint(term)).await();
      bytes = Math.min(bytes, threads.getTotalThreadAllocatedBytes() - bytesBefore);
      writes = Math.min(writes, writes() - writesBefore);
    }
    return new DeliveryCost(bytes / CHANGES, writes);
  }

  private static List<Change> inserts(Changes source, int first) {
    List<Change> inserts = new ArrayList<>();
    for (int id = first; id < first + CHANGES; id++) {
      BsonDocument document =
          new BsonDocument("_id", new BsonInt32(id))
              .append("value", new BsonString("x".repeat(1_000)));
      inserts.add(source.insert(new Namespace("shop", "orders"), document));
    }
    return inserts;
  }

  private static long writes() throws IOException {
    List<String> lines = Files.isReadable(COUNTERS) ? Files.readAllLines(COUNTERS) : List.of();
    return lines.stream()
        .filter(line -> line.startsWith(WRITES))
        .mapToLong(line -> Long.parseLong(line.substring(WRITES.length())))
        .sum();
  }
}
