package dev.millrace.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.ProgramInThisJvm;
import dev.millrace.lab.Processes;
import dev.millrace.lab.QuickJvm;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Millrace as a process of its own, as an operator runs it: started any number of times, and looked
 * at from outside alone. Tests that need no signal, exit code, stdout or limit of a process run it
 * {@link #inThisJvm}.
 */
public final class Relay implements AutoCloseable {
  private static final Pattern PAGE = Pattern.compile("page at (http://\\S+/)");
  private static final Pattern HTTP_TOKEN = Pattern.compile("http: \\{.*?token: ([^\\s,}]+)");

  // Waits for the end of its input, whose other end only this JVM holds: no Millrace outlives it.
  private static final String WATCHDOG =
      "trap '' INT TERM HUP; read -r word || kill -KILL \"$1\" 2>/dev/null";

  private static final HttpClient HTTP =
      HttpClient.newBuilder().connectTimeout(Patience.LIMIT).build();

  private final Path folder;
  private final String name;
  private final Map<String, String> environment;
  private final String word;
  private final List<String> arguments;
  private String heap = "-Xmx256m";
  private String wrap = "exec \"$@\"";
  private int runs;
  private volatile int runOfToken;
  private volatile String token = "none";
  private @Nullable Process process;
  private boolean inThisJvm;
  private @Nullable ProgramInThisJvm program;

  /**
   * @param name of the files that it prints to
   * @param command the word for what it does
   * @param arguments behind that
   */
  public Relay(
      Path folder,
      String name,
      Map<String, String> environment,
      String command,
      String... arguments) {
    this.folder = folder;
    this.name = name;
    this.environment = Map.copyOf(environment);
    this.word = command;
    this.arguments = List.of(arguments);
  }

  /** From the next start on it runs in this shell line, where {@code "$@"} is the process. */
  public void wrapIn(String line) {
    wrap = line;
  }

  /** From the next start on. */
  public void heapMebibytes(int size) {
    heap = "-Xmx" + size + "m";
  }

  /** From the next start on it has no process of its own. */
  public Relay inThisJvm() {
    inThisJvm = true;
    return this;
  }

  /** Starts it; returns at once. */
  public void start() {
    runs++;
    if (inThisJvm) {
      process = null;
      program = new ProgramInThisJvm(environment, arguments, stderr(runs));
    } else {
      startProcess();
    }
  }

  private void startProcess() {
    List<String> command = new ArrayList<>(List.of("bash", "-c", wrap, "bash"));
    command.addAll(QuickJvm.command(heap, "--enable-native-access=ALL-UNNAMED"));
    // As in the launcher: the JDK would warn that a library of the cluster uses sun.misc.Unsafe.
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(ClassArchive.options());
    command.add("dev.millrace.cli.Main");
    command.add(word);
    command.addAll(arguments);
    // Linux shares the CPU by sessions. In that of all tests, a busy machine could starve its
    // elections.
    ProcessBuilder builder =
        new ProcessBuilder(Processes.inOwnSession(command))
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(stdout(runs).toFile())
            .redirectError(stderr(runs).toFile());
    builder.environment().putAll(environment);
    try {
      process = builder.start();
      watch(process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts it and waits until all of its pipelines run. */
  public void run() {
    start();
    awaitState("running");
  }

  private static void watch(Process watched) throws IOException {
    Process watchdog =
        new ProcessBuilder(
                Processes.inOwnSession(
                    List.of("sh", "-c", WATCHDOG, "watchdog", Long.toString(watched.pid()))))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    watched.onExit().thenRun(watchdog::destroyForcibly);
  }

  private Process process() {
    Process started = process;
    if (started == null) {
      throw new IllegalStateException("it has no process");
    }
    return started;
  }

  public boolean isAlive() {
    return program != null || (process != null && process.isAlive());
  }

  /** SIGKILL; returns when it is gone. */
  public void kill() {
    process().destroyForcibly();
    awaitExit();
  }

  /** SIGSTOP: it does nothing more, and its connections stay open. */
  public void pause() {
    signal("STOP", process().pid());
  }

  /** SIGCONT. */
  public void resume() {
    signal("CONT", process().pid());
  }

  /** Ctrl-C: a terminal sends SIGINT to the whole process group. Returns the exit code. */
  public int interrupt() {
    signal("INT", -process().pid());
    return awaitExit();
  }

  private static void signal(String name, long receiver) {
    try {
      Process kill =
          new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(name, receiver)).start();
      assertThat(kill.waitFor()).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** SIGTERM; returns its exit code. */
  public int terminate() {
    process().destroy();
    return awaitExit();
  }

  /** As {@link #terminate}, in this JVM. */
  public void stop() {
    Objects.requireNonNull(program).close();
    program = null;
  }

  public int awaitExit() {
    try {
      assertThat(process().waitFor(Patience.SECONDS, TimeUnit.SECONDS))
          .as("%s ends", this)
          .isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return process().exitValue();
  }

  private Path stdout(int run) {
    return folder.resolve(name + run + ".out");
  }

  private Path stderr(int run) {
    return folder.resolve(name + run + ".err");
  }

  /** What each run printed to stdout. */
  public List<String> stdouts() {
    return texts(true);
  }

  /** What each run printed to stderr. */
  public List<String> stderrs() {
    return texts(false);
  }

  private List<String> texts(boolean out) {
    List<String> texts = new ArrayList<>();
    try {
      for (int run = 1; run <= runs; run++) {
        texts.add(Files.readString(out ? stdout(run) : stderr(run)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return texts;
  }

  /** What this run printed to stderr until now. */
  public String said() {
    return runs == 0 ? "" : stderrs().getLast();
  }

  /** Where its HTTP answers, as it says itself. */
  public String page() {
    Matcher page = PAGE.matcher(said());
    if (!page.find()) {
      throw new IllegalStateException("it has not said yet where its page is");
    }
    return page.group(1);
  }

  /** What its API says of the pipelines. */
  public List<JsonNode> pipelines() throws IOException, InterruptedException {
    return List.copyOf(get("api/pipelines").values());
  }

  /** Reads the API with the token, so that the answer has error messages and exact positions. */
  public JsonNode get(String path) throws IOException, InterruptedException {
    return get(path, token());
  }

  private JsonNode get(String path, String presented) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(page() + path))
            .header("Authorization", "Bearer " + presented)
            .timeout(Patience.LIMIT)
            .build();
    String body = HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    return JsonMapper.shared().readTree(body);
  }

  /** The token of its file or its variables, or else the generated one, if there is one. */
  public String token() throws IOException, InterruptedException {
    if (runOfToken != runs) {
      String file = get("api/access", "none").path("file").asString("");
      if (file.isEmpty()) {
        token = configuredToken();
      } else {
        token = Files.readString(Path.of(file)).strip();
        // A killed process leaves its file behind.
        Path.of(file).toFile().deleteOnExit();
      }
      runOfToken = runs;
    }
    return token;
  }

  private String configuredToken() throws IOException {
    for (String argument : arguments) {
      if (argument.endsWith(".yaml") && Files.exists(Path.of(argument))) {
        Matcher configured = HTTP_TOKEN.matcher(Files.readString(Path.of(argument)));
        if (configured.find()) {
          return configured.group(1);
        }
      }
    }
    return environment.getOrDefault("HTTP_TOKEN", "none");
  }

  /** What its API says of one pipeline; empty texts and zeros while it does not answer. */
  public JsonNode pipeline(int index) {
    try {
      return pipelines().get(index);
    } catch (IOException | RuntimeException e) {
      return JsonMapper.shared().createObjectNode();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return JsonMapper.shared().createObjectNode();
    }
  }

  public String state() {
    return pipeline(0).path("state").asString("");
  }

  public String detail() {
    return detail(0);
  }

  public String detail(int index) {
    return pipeline(index).path("detail").asString("");
  }

  public long events() {
    return pipeline(0).path("events").asLong(0);
  }

  public long restarts() {
    return pipeline(0).path("restarts").asLong(0);
  }

  /** Waits until all of its pipelines are in this state. */
  public void awaitState(String state) {
    until(
        "every pipeline " + state,
        !state.equals("stopped"),
        () -> pipelines().stream().allMatch(it -> it.path("state").asString("").equals(state)));
    if (state.equals("stopped")) {
      awaitLoggedStops();
    }
  }

  /** The API shows a stop a moment before the log has its line, and tests read both. */
  private void awaitLoggedStops() {
    until(
        "logging each stop",
        false,
        () ->
            pipelines().stream()
                .filter(it -> it.path("state").asString("").equals("stopped"))
                .allMatch(it -> said().contains(it.path("name").asString() + ": failed: ")));
  }

  /** Waits until the first pipeline stopped, and returns what it says. */
  public String awaitStopped() {
    until("stopped", false, () -> state().equals("stopped"));
    awaitLoggedStops();
    return detail();
  }

  /** Waits until this run said so. */
  public void awaitSaid(String text) {
    until("saying " + text, false, () -> said().contains(text));
  }

  /** Waits until the first pipeline delivered so many changes in this run. */
  public void awaitEvents(long events) {
    until(events + " events", true, () -> events() >= events);
  }

  /** Waits until all of its pipelines delivered everything until then. */
  public void awaitDelivered(BsonTimestamp time) {
    awaitPosition("position", time);
  }

  /** Waits until all of its pipelines stored a position of then or later. */
  public void awaitSaved(BsonTimestamp time) {
    awaitPosition("saved_position", time);
  }

  private void awaitPosition(String which, BsonTimestamp time) {
    until(which + " at " + time, true, () -> isAt(which, time));
  }

  /** Whether everything until then was delivered, as far as this one knows. */
  public boolean hasDelivered(BsonTimestamp time) {
    try {
      return isAt("position", time);
    } catch (IOException | RuntimeException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean isAt(String which, BsonTimestamp time) throws IOException, InterruptedException {
    String wanted = "%016X".formatted(time.getValue());
    return pipelines().stream()
        .map(it -> it.path(which).asString(""))
        .allMatch(at -> at.length() > 18 && at.substring(2, 18).compareTo(wanted) >= 0);
  }

  /** Waits; where it should live on meanwhile, its end ends the waiting too. */
  public void until(String what, boolean alive, Callable<Boolean> condition) {
    try {
      await()
          .pollInterval(Duration.ofMillis(100))
          .pollInSameThread()
          .ignoreExceptions()
          .failFast(
              "ended or stopped", () -> alive && (!isAlive() || said().contains(": failed: ")))
          .until(condition);
    } catch (RuntimeException e) {
      throw new AssertionError(
          "%s: not %s; %s\n%s".formatted(name, what, e.getMessage(), said()), e);
    }
  }

  @Override
  public void close() {
    if (program != null) {
      stop();
    } else if (isAlive()) {
      kill();
    }
  }

  @Override
  public String toString() {
    return name + " said:\n" + said();
  }
}
