package dev.millrace.bench.process;

import dev.millrace.api.AuditInfo;
import dev.millrace.api.PipelineInfo;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.HttpConfig;
import dev.millrace.lab.Folders;
import dev.millrace.lab.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** A pipeline on which {@code ./millrace} takes snapshots, streams, verifies and cuts over. */
public final class ComparedPipeline implements AutoCloseable {
  private final Path folder = Files.createTempDirectory("millrace-bench-");
  private final int port = Ports.free();
  private final String uri;
  private final String sink;
  private List<String> views = List.of();

  private ComparedPipeline(String uri, Function<Path, String> sink) throws IOException {
    this.uri = uri;
    this.sink = sink.apply(folder);
  }

  public static ComparedPipeline intoSqlite(String uri) throws IOException {
    return new ComparedPipeline(
        uri, folder -> "{type: sqlite, file: '%s'}".formatted(folder.resolve("bench.db")));
  }

  public static ComparedPipeline intoPostgres(String uri, String url, String schema)
      throws IOException {
    return new ComparedPipeline(
        uri, folder -> "{type: postgres, url: '%s', schema: %s}".formatted(url, schema));
  }

  /** Moves the database to another deployment, with its name. */
  public static ComparedPipeline intoMongo(String uri, String target, String own)
      throws IOException {
    return new ComparedPipeline(
        uri,
        folder ->
            "{type: mongodb, uri: '%s', database: %s, definitions: true}".formatted(target, own));
  }

  /** Selects this view instead of the database's collections. */
  public ComparedPipeline ofView(String name) {
    return ofViews(List.of(name));
  }

  public ComparedPipeline ofViews(List<String> names) {
    views = names;
    return this;
  }

  /** Runs {@code cutover} without a quiet period. Fails if the command refuses. */
  public Cost cutover(String... options) throws IOException, InterruptedException {
    Stream<String> command =
        Stream.of("cutover", file("initial", "false").toString(), "--quiet-for", "1ms");
    return Cost.of(
        Program.launched(Stream.concat(command, Stream.of(options)).toArray(String[]::new)));
  }

  public Cost snapshot() throws IOException, InterruptedException {
    return Cost.of(Program.launched(file("only", "false")));
  }

  /** Fails if a row differs. */
  public Cost verify() throws IOException, InterruptedException {
    return Cost.of(Program.launched("verify", "-f", file("only", "false").toString()));
  }

  /**
   * @param audit the value of the configuration key {@code audit}
   */
  public Running follow(String audit) throws IOException {
    return start(Program.launched(file("initial", audit)));
  }

  public Running followWithHeap(int mebibytes) throws IOException {
    return start(Program.launched(file("initial", "false")).withHeap(mebibytes));
  }

  private Running start(Program program) throws IOException {
    return new Running(program, program.start(), port);
  }

  /** A process that delivers changes until it is closed. */
  public record Running(Program program, Process process, int port) implements AutoCloseable {
    public void requireAlive() throws IOException {
      program.requireAlive(process);
    }

    /** What {@code millrace status} shows. */
    public PipelineInfo status() throws IOException {
      return pipelines().getFirst();
    }

    public List<PipelineInfo> pipelines() throws IOException {
      return RunningInstance.of(new HttpConfig(HttpConfig.LOOPBACK, port))
          .pipelineInfos()
          .orElseThrow(() -> new IOException("Millrace does not answer"));
    }

    /** The documents and rows that its audit has read. Fails after a false alarm. */
    public long audited() throws IOException {
      Optional<AuditInfo> audit = status().audit();
      if (audit.map(AuditInfo::found).orElse(0L) > 0) {
        throw new IOException("the audit has reported a difference:\n" + program.logTail());
      }
      return audit.map(it -> it.documents() + it.rows()).orElse(0L);
    }

    @Override
    public void close() {
      try {
        Jvm.stop(process);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private Path file(String snapshot, String audit) throws IOException {
    String yaml =
        """
        http: {port: %d}
        pipelines:
          - name: bench
            source: {uri: '%s'%s}
            sink: %s
            snapshot: %s
            audit: %s
        """
            .formatted(
                port, uri, views.isEmpty() ? "" : ", views: " + views, sink, snapshot, audit);
    return Files.writeString(folder.resolve("millrace.yaml"), yaml);
  }

  @Override
  public void close() throws IOException {
    Folders.delete(folder);
  }
}
