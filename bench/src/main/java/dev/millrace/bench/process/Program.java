package dev.millrace.bench.process;

import com.mongodb.client.MongoClient;
import dev.millrace.lab.Ports;
import dev.millrace.lab.QuickJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/** Millrace itself as its users start it: the runnable jar in a process of its own. */
public final class Program {
  private final List<String> command;
  private final Map<String, String> environment;
  private final Path log;

  private Program(List<String> command, Map<String, String> environment, Path log) {
    this.command = command;
    this.environment = environment;
    this.log = log;
  }

  /** The root of the checkout. */
  public static Path home() {
    return Path.of(System.getProperty("millrace.home", "."));
  }

  /** Replicates one database to one stream, configured by environment variables. */
  public static Program relay(List<String> command, String mongoUri, String natsUrl, String stream)
      throws IOException {
    Map<String, String> environment = new TreeMap<>();
    environment.put("MONGO_URI", mongoUri);
    environment.put("NATS_SERVER_URL", natsUrl);
    environment.put("NATS_STREAM_NAME", stream);
    environment.put("HTTP_PORT", Integer.toString(Ports.free()));
    environment.put("RAFT_CLUSTER_SIZE", "1");
    return new Program(command, environment, log());
  }

  /** Runs the jar with a configuration file. */
  public static Program file(Path file) throws IOException {
    List<String> command = new ArrayList<>(jar());
    command.add(file.toString());
    return new Program(command, Map.of(), log());
  }

  /** As {@link #file}, in a {@link QuickJvm} with this JVM's classes, so tests need no jar. */
  public static Program onClassPath(Path file, String... jvmOptions) throws IOException {
    List<String> command = QuickJvm.command(jvmOptions);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of("dev.millrace.cli.Main", "run", file.toString()));
    return new Program(command, Map.of(), log());
  }

  /** As {@link #file}, started by the launcher. */
  public static Program launched(Path file) throws IOException {
    List<String> command = new ArrayList<>(launcher());
    command.add(file.toString());
    return new Program(command, Map.of(), log());
  }

  /** Starts a command other than {@code run} with the launcher. */
  public static Program launched(String... arguments) throws IOException {
    return launchedBy(script(), arguments);
  }

  /** The script {@code millrace} of this checkout. */
  public static Path script() {
    return home().resolve("millrace");
  }

  /** Starts a command with the launcher of any release. */
  public static Program launchedBy(Path launcher, String... arguments) throws IOException {
    return new Program(
        Stream.concat(Stream.of(launcher.toString()), Stream.of(arguments)).toList(),
        Map.of(),
        log());
  }

  /** {@code java -jar … run}, in this JDK. */
  public static List<String> jar() {
    return List.of(
        Jvm.java().toString(),
        "-Xmx256m",
        "-jar",
        home().resolve("service/target/millrace.jar").toString(),
        "run");
  }

  /** {@code ./millrace run}. */
  public static List<String> launcher() {
    return List.of(home().resolve("millrace").toString(), "run");
  }

  /** Sets the maximum heap. It applies only if the launcher starts the program. */
  public Program withHeap(int mebibytes) {
    return withVariable("JAVA_OPTS", "-Xmx" + mebibytes + "m");
  }

  public Program withVariable(String name, String value) {
    Map<String, String> all = new TreeMap<>(environment);
    all.put(name, value);
    return new Program(command, all, log);
  }

  public static boolean hasLauncher() {
    return Files.isExecutable(home().resolve("millrace"));
  }

  private static Path log() throws IOException {
    Path log = Files.createTempFile("millrace-bench-", ".log");
    log.toFile().deleteOnExit();
    return log;
  }

  /** Starts it; standard output goes to the log as well. */
  public Process start() throws IOException {
    return Jvm.start(builder().redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
  }

  /** Starts it; the caller reads its standard output. */
  public Process startPiped() throws IOException {
    return Jvm.start(builder());
  }

  private ProcessBuilder builder() {
    ProcessBuilder builder = new ProcessBuilder(command);
    Jvm.cleanEnvironment(builder.environment());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    // The input stays a pipe, because a benchmark child exits when that closes.
    return builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
  }

  /**
   * Waits until the pipeline has stored a position in MongoDB. From then on it misses no change.
   */
  public static void awaitPosition(
      MongoClient client, String database, Process process, Program program) throws IOException {
    long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (client
            .getDatabase(database)
            .getCollection("cs_resume_tokens", BsonDocument.class)
            .countDocuments(BsonDocument.parse("{checkpoint: {$type: 'object'}}"))
        == 0) {
      program.requireAlive(process);
      if (System.nanoTime() > end) {
        throw new IOException("no stored position after a minute; its log:\n" + program.logTail());
      }
      LockSupport.parkNanos(20_000_000L);
    }
  }

  public void requireAlive(Process process) throws IOException {
    if (!process.isAlive()) {
      throw new IOException(
          "Millrace ended with exit code " + process.exitValue() + ":\n" + logTail());
    }
  }

  /** Returns the last lines of the log. */
  public String logTail() throws IOException {
    List<String> lines = Files.readAllLines(log);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
  }

  public List<String> lines() throws IOException {
    return Files.readAllLines(log);
  }
}
