package dev.millrace.bench.process;

import dev.millrace.lab.ProcStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;

/**
 * Runs a Singer tap as its users do, and discards its messages.
 *
 * @param command the command line without arguments
 */
public record TapProcess(List<String> command) {
  private static final long POLL_MILLIS = 20;

  /**
   * Runs the tap to its end.
   *
   * @param arguments config, catalog and state
   * @param documents the number that it will emit
   * @return the measurements; memory is sampled every 20 ms
   * @throws IOException with the end of the log, if the tap fails
   */
  public BsonDocument run(List<String> arguments, long documents, long mongodPid)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile("millrace-bench-tap-", ".log");
    try {
      List<String> line = new ArrayList<>(command);
      line.addAll(arguments);
      ProcessBuilder builder =
          new ProcessBuilder(line)
              .redirectInput(Path.of("/dev/null").toFile())
              .redirectOutput(Path.of("/dev/null").toFile())
              .redirectError(log.toFile());
      Jvm.cleanEnvironment(builder.environment());
      builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
      return measured(builder, log, documents, mongodPid);
    } finally {
      Files.deleteIfExists(log);
    }
  }

  private BsonDocument measured(ProcessBuilder builder, Path log, long documents, long mongodPid)
      throws IOException, InterruptedException {
    double mongodBefore = ProcStat.cpuSeconds(mongodPid);
    double cpu = 0;
    long peak = 0;
    long start = System.nanoTime();
    Process process = Jvm.start(builder);
    do {
      cpu = Math.max(cpu, ProcStat.cpuSeconds(process.pid()));
      peak = Math.max(peak, ProcStat.peakBytes(process.pid()));
    } while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS));
    double seconds = (System.nanoTime() - start) / 1e9;
    if (process.exitValue() != 0) {
      List<String> logTail = Files.readAllLines(log);
      throw new IOException(
          "%s ended with exit code %d:%n%s"
              .formatted(
                  command.getFirst(),
                  process.exitValue(),
                  String.join(
                      "\n", logTail.subList(Math.max(0, logTail.size() - 20), logTail.size()))));
    }
    return new BsonDocument("events", new BsonInt64(documents))
        .append("seconds", new BsonDouble(seconds))
        .append("cpu", new BsonDouble(cpu))
        .append("mongodCpu", new BsonDouble(ProcStat.cpuSeconds(mongodPid) - mongodBefore))
        .append("rss", new BsonInt64(peak));
  }

  /** Runs the tap and counts its records. */
  public long records(List<String> arguments) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(command);
    line.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    Jvm.cleanEnvironment(builder.environment());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = Jvm.start(builder);
    long records;
    try (var lines = process.inputReader()) {
      records = lines.lines().filter(each -> each.startsWith("{\"type\": \"RECORD\"")).count();
    }
    process.waitFor();
    return records;
  }
}
