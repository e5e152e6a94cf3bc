package dev.millrace.bench.anything;

import dev.millrace.lab.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.Document;

/** Millrace with one pipeline: one {@link Instance}, or a cluster whose instances share a log. */
final class MillraceProcess implements AutoCloseable {
  private static final Pattern HELD_BY_FILTER = Pattern.compile("(\\S+) \\(MR-FILTER-HELD");
  private final Path folder;
  private final String pipeline;
  private final List<Instance> instances = new ArrayList<>();
  private boolean isStoppedOnRequest;

  MillraceProcess(String classPath, Path folder, String pipeline, int size) {
    this.folder = folder;
    this.pipeline = pipeline;
    for (int i = 0; i < size; i++) {
      instances.add(
          new Instance(classPath, folder.resolve(i + ".yaml"), folder.resolve("millrace.log")));
    }
  }

  /** Writes the files for the next start or reload. */
  void configure(Document settings) {
    Document file = new Document("pipelines", List.of(settings.append("name", pipeline)));
    if (instances.size() > 1) {
      file.append(
          "cluster",
          new Document("size", instances.size())
              .append("address", "127.0.0.1")
              .append("log", folder.resolve("raft").toString()));
    }
    instances.forEach(it -> it.configure(file));
  }

  /** Lets the pipeline run, whatever has ended, paused or stopped it. */
  void run() {
    runInstances();
    if (isStoppedOnRequest) {
      repeatUntilAccepted("start", "{}");
      isStoppedOnRequest = false;
    }
  }

  /** Starts all instances, or ends their pauses. A stop on request stays in force. */
  private void runInstances() {
    instances.forEach(Instance::run);
  }

  void stopOnRequest() {
    runInstances();
    repeatUntilAccepted("stop", "{}");
    isStoppedOnRequest = true;
  }

  /** A stop on request stays in force. */
  void reload() {
    runInstances();
    repeatUntilAccepted("reload", "{}");
  }

  /** Ends all instances with SIGTERM. */
  void terminate() {
    instances.forEach(Instance::terminate);
  }

  void pause() {
    instances.forEach(Instance::pause);
  }

  void kill() {
    instances.forEach(Instance::kill);
  }

  /** Lets the leader fail, and requires that another instance takes over. */
  void failOver(Consumer<Instance> failure) {
    runInstances();
    failure.accept(awaitLeader());
    awaitLeader();
  }

  void killFollower() {
    runInstances();
    instances.get(instances.indexOf(awaitLeader()) == 0 ? 1 : 0).kill();
  }

  private Instance awaitLeader() {
    List<Instance> found = new ArrayList<>();
    Poll.until(
        Oracle.TIMEOUT,
        () -> found.addAll(leaders()),
        () -> new Violation("no instance becomes the leader"));
    return found.getFirst();
  }

  /** The instances that answer, and do not wait for another. */
  private List<Instance> leaders() {
    return instances.stream()
        .filter(it -> !"waiting".equals(it.status().getOrDefault("state", "waiting")))
        .toList();
  }

  /** Empty during an election, and while an old leader has not noticed its successor. */
  private Optional<Instance> leader() {
    List<Instance> leaders = instances.size() == 1 ? instances : leaders();
    return leaders.size() == 1 ? Optional.of(leaders.getFirst()) : Optional.empty();
  }

  /** Whether it reports that it runs, and that no snapshot is pending. */
  boolean reportsComplete() {
    Document status = status();
    if ("stopped".equals(status.get("state"))) {
      throw new Violation("the pipeline has failed: " + status.get("detail"));
    }
    if (status.get("dead_letters") instanceof Number count && count.longValue() > 0) {
      // As a person would, instead of waiting for the next retry.
      post("deadletters/replay", "{\"all\": true}");
    }
    // The walk's filters are meant, also if they match nothing.
    HELD_BY_FILTER
        .matcher(status.getEmbedded(List.of("copy", "waiting_for"), ""))
        .results()
        .forEach(it ->
            post(
                "snapshot",
                new Document("collections", List.of(it.group(1)))
                    .append("overwrite", true)
                    .toJson()));
    return "running".equals(status.get("state"))
        && status.getEmbedded(List.of("copy", "commit", "consistent"), false);
  }

  /** The state of its audit; empty if it has none. */
  Optional<Document> audit() {
    return Optional.ofNullable(status().get("audit", Document.class));
  }

  private Document status() {
    return leader().map(Instance::status).orElseGet(Document::new);
  }

  private Optional<String> get(String path) {
    return leader().flatMap(it -> it.get(path));
  }

  private boolean post(String what, String body) {
    String path = "/" + pipeline + "/" + what;
    return what.equals("reload")
        ? instances.stream().allMatch(it -> it.post(path, body))
        : leader().filter(it -> it.post(path, body)).isPresent();
  }

  /** Its log, and what its API returns at present. */
  List<String> outputs() {
    List<String> outputs = new ArrayList<>(log());
    get("").ifPresent(outputs::add);
    Stream.of("collections", "deadletters", "verify", "audit")
        .forEach(what -> get("/" + pipeline + "/" + what).ifPresent(outputs::add));
    return outputs;
  }

  /** Whether it logs a code in time. Skips the given number of lines of its log. */
  boolean waitFor(String code, int lines, Duration within) {
    long end = System.nanoTime() + within.toNanos();
    BooleanSupplier isReported =
        () -> log().stream().skip(lines).anyMatch(line -> line.contains(code));
    Poll.until(
        within.plus(Oracle.TIMEOUT),
        () -> System.nanoTime() - end > 0 || isReported.getAsBoolean(),
        IllegalStateException::new);
    return isReported.getAsBoolean();
  }

  /** Runs {@code verify} through its API, and returns the result. */
  Document verify() {
    request("verify");
    Supplier<Document> result =
        () -> Document.parse(get("/" + pipeline + "/verify").orElse("{state: 'running'}"));
    Poll.until(
        Oracle.TIMEOUT,
        () -> !"running".equals(result.get().get("state")),
        () -> new Violation("verify does not end"));
    return result.get();
  }

  /** Starts or resumes it, and repeats a request until it is accepted. */
  void request(String what) {
    request(what, "{}");
  }

  void request(String what, String body) {
    run();
    repeatUntilAccepted(what, body);
  }

  private void repeatUntilAccepted(String what, String body) {
    Poll.until(
        Oracle.TIMEOUT,
        () -> post(what, body),
        () -> new Violation("Millrace does not accept the request " + what));
  }

  /** The log of all its starts. */
  List<String> log() {
    try {
      return new String(Files.readAllBytes(folder.resolve("millrace.log")), StandardCharsets.UTF_8)
          .lines()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    instances.forEach(Instance::close);
  }
}
