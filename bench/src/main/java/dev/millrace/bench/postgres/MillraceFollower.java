package dev.millrace.bench.postgres;

import dev.millrace.bench.process.ComparedPipeline.Running;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.Program;
import dev.millrace.lab.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bson.types.ObjectId;

/** {@code millrace run} from the orders into a schema with the name of their database. */
final class MillraceFollower implements Follower, AutoCloseable {
  private final Build build;
  private final OrdersDatabase source;
  private final TargetSchema target;
  private final Path file;
  private final int port = Ports.free();
  private final Running running;

  /**
   * @param launcher a script {@code millrace}
   * @param setting a line of YAML for the pipeline; empty for the defaults
   */
  record Build(Path launcher, String setting) {}

  /** Takes the snapshot in one process, and starts another that follows the changes. */
  MillraceFollower(Build build, OrdersDatabase source, TargetSchema target, Path folder)
      throws IOException, InterruptedException {
    this.build = build;
    this.source = source;
    this.target = target;
    this.file = folder.resolve(source.name() + ".yaml");
    Cost.of(configured("only"));
    Program program = configured("initial");
    this.running = new Running(program, program.start(), port);
  }

  private Program configured(String snapshot) throws IOException {
    Files.writeString(
        file,
        """
        http: {port: %d}
        pipelines:
          - name: bench
            source: {uri: '%s'}
            sink: {type: postgres, url: '%s', schema: %s}
            snapshot: %s
            %s
        """
            .formatted(port, source.uri(), target.uri(), source.name(), snapshot, build.setting()));
    return Program.launchedBy(build.launcher(), "run", file.toString());
  }

  @Override
  public String table() {
    return source.name() + ".orders";
  }

  @Override
  public String key(ObjectId order) {
    return order.toHexString();
  }

  @Override
  public List<Long> pids() {
    return List.of(running.process().pid());
  }

  @Override
  public void verify() throws IOException, InterruptedException {
    running.requireAlive();
    Cost.of(Program.launchedBy(build.launcher(), "verify", "-f", file.toString()));
  }

  @Override
  public void close() {
    running.close();
  }
}
