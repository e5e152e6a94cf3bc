package dev.millrace.bench.postgres;

import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.Jvm;
import dev.millrace.bench.process.Program;
import dev.millrace.lab.Ports;
import dev.millrace.lab.ProcStat;
import dev.millrace.lab.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Times {@code ./millrace run} from the start of the process to its first commit point. */
final class Snapshots {
  static final int HEAP_MEBIBYTES = 512;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
  private static final Duration DEADLINE = Duration.ofMinutes(30);

  private final Path file;

  Snapshots(Path folder) {
    this.file = folder.resolve("millrace.yaml");
  }

  Loader withDefaults() {
    return (source, target) -> run(source, target, "url: '%s'".formatted(target.uri()));
  }

  /** With the default settings of another release. */
  Loader by(Path launcher) {
    return (source, target) -> run(launcher, source, target, "url: '%s'".formatted(target.uri()));
  }

  Loader withRest() {
    return (source, target) ->
        run(source, target, "url: '%s', document: rest".formatted(target.uri()));
  }

  /** Fails if a row of the latest snapshot differs from its document. */
  void verify() throws IOException, InterruptedException {
    Cost.of(Program.launched("verify", "-f", file.toString()));
  }

  /** Through a proxy that limits each connection to this rate. */
  Loader throttled(int connections, int bytesPerSecond) {
    return (source, target) -> {
      try (TcpProxy proxy = TcpProxy.to("127.0.0.1", target.port())) {
        proxy.throttle(bytesPerSecond);
        String url = target.uri().replace(":" + target.port(), ":" + proxy.port());
        return run(
            source, target, "url: '%s', snapshot_connections: %d".formatted(url, connections));
      }
    };
  }

  private Cost run(OrdersDatabase source, TargetSchema target, String sinkSettings)
      throws Exception {
    return run(Program.script(), source, target, sinkSettings);
  }

  private Cost run(Path launcher, OrdersDatabase source, TargetSchema target, String sinkSettings)
      throws Exception {
    String yaml =
        """
        http: {port: %d}
        pipelines:
          - name: bench
            source: {uri: '%s'}
            sink: {type: postgres, schema: %s, %s}
        """
            .formatted(Ports.free(), source.uri(), TargetSchema.NAME, sinkSettings);
    Program program =
        Program.launchedBy(launcher, "run", Files.writeString(file, yaml).toString())
            .withHeap(HEAP_MEBIBYTES);
    long start = System.nanoTime();
    Process process = program.start();
    try {
      while (!target.hasCommitPoint()) {
        program.requireAlive(process);
        if (System.nanoTime() - start > DEADLINE.toNanos()) {
          throw new IOException("the snapshot did not complete:\n" + program.logTail());
        }
        Thread.sleep(POLL_INTERVAL);
      }
      return new Cost((System.nanoTime() - start) / 1e9, ProcStat.peakBytes(process.pid()));
    } finally {
      Jvm.stop(process);
    }
  }
}
