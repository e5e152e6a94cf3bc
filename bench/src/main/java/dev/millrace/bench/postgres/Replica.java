package dev.millrace.bench.postgres;

import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A table of orders that whole runs of {@code millrace copy} keep up to date.
 *
 * @param launcher the script {@code millrace}
 * @param settings the target's settings, as for {@code --set}
 */
record Replica(
    Path launcher,
    OrdersDatabase source,
    TargetSchema target,
    String schema,
    List<String> settings) {

  static Replica withDefaults(OrdersDatabase source, TargetSchema target) {
    return new Replica(Program.script(), source, target, source.name() + "_default", List.of());
  }

  static Replica withRest(OrdersDatabase source, TargetSchema target) {
    return new Replica(
        Program.script(), source, target, source.name() + "_rest", List.of("document=rest"));
  }

  static Replica withReaders(OrdersDatabase source, TargetSchema target, int readers) {
    return new Replica(
        Program.script(),
        source,
        target,
        source.name() + "_readers" + readers,
        List.of("read_ahead_connections=" + readers));
  }

  /** With the default settings of another release. */
  static Replica by(Path launcher, OrdersDatabase source, TargetSchema target) {
    return new Replica(launcher, source, target, source.name() + "_baseline", List.of());
  }

  /** The first run takes the snapshot, and each later one delivers the backlog. */
  Cost copy() throws IOException, InterruptedException {
    return run("copy");
  }

  /** Fails if a row differs from its document. */
  void verify() throws IOException, InterruptedException {
    run("verify");
  }

  /** The size of the table with its indexes. */
  long bytes() throws SQLException {
    return target.number("SELECT pg_total_relation_size('%s.orders')".formatted(schema));
  }

  private Cost run(String command) throws IOException, InterruptedException {
    List<String> words =
        new ArrayList<>(List.of(command, source.uri(), target.uri(), "--set", "schema=" + schema));
    settings.forEach(setting -> words.addAll(List.of("--set", setting)));
    return Cost.of(Program.launchedBy(launcher, words.toArray(String[]::new)));
  }
}
