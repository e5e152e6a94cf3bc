package dev.millrace.bench.process;

import dev.millrace.lab.ProcStat;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;

/**
 * The time and memory of a whole process.
 *
 * @param bytes its peak memory
 */
public record Cost(double seconds, long bytes) {
  /** Runs a program to its end, which must be a success. */
  public static Cost of(Program program) throws IOException, InterruptedException {
    long start = System.nanoTime();
    Process process = program.start();
    long bytes = 0;
    while (!process.waitFor(20, TimeUnit.MILLISECONDS)) {
      bytes = Math.max(bytes, ProcStat.peakBytes(process.pid()));
    }
    if (process.exitValue() != 0) {
      throw new IOException("Millrace failed:\n" + program.logTail());
    }
    return new Cost((System.nanoTime() - start) / 1e9, bytes);
  }

  /**
   * Returns this as the result of a run that handled so many events. Unknown memory is left out.
   */
  public BsonDocument toRun(long events) {
    BsonDocument run =
        new BsonDocument("events", new BsonInt64(events))
            .append("seconds", new BsonDouble(seconds));
    return bytes == 0 ? run : run.append("rss", new BsonInt64(bytes));
  }
}
