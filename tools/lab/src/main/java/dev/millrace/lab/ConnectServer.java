package dev.millrace.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One running worker of Kafka Connect, in distributed mode and with exactly-once support, on a
 * loopback port. {@link #close} kills it; so do the end and the sudden death of this JVM.
 * Thread-safe.
 */
public final class ConnectServer extends JavaServer {
  private static final Duration REQUEST_DEADLINE = Duration.ofSeconds(90);

  private final String settings;
  private final HttpClient http = HttpClient.newHttpClient();

  private ConnectServer(Path jars, Path folder, String settings, List<String> jvm) {
    super("The worker of Kafka Connect", jars, folder, jvm);
    this.settings = settings;
  }

  /** What the worker's REST interface answered. */
  public record Answer(int status, String body) {}

  /**
   * Starts a worker and waits until it answers.
   *
   * @param brokers as {@link KafkaServer#address}
   * @param plugins a folder with a folder or zip for each plugin
   * @param more other lines of {@code worker.properties}; they override the defaults
   * @throws ServerUnavailable when it is not found or does not get ready; nothing is left over
   */
  public static ConnectServer start(String brokers, Path plugins, String more) {
    return start(brokers, plugins.toString(), more, QuickJvm.flags("-Xmx384m"));
  }

  /**
   * As {@link #start(String, Path, String)}.
   *
   * @param pluginPath such folders, separated by commas
   * @param jvm flags of its JVM, by default those of a small one
   */
  public static ConnectServer start(
      String brokers, String pluginPath, String more, List<String> jvm) {
    return start(Binaries.system().kafkaConnect(), brokers, pluginPath, more, jvm);
  }

  /** As above, for the worker whose jars are in this folder. */
  public static ConnectServer start(
      Path jars, String brokers, String pluginPath, String more, List<String> jvm) {
    try {
      Path folder = ServerProcess.scratchFolder("millrace-connect-");
      // Another worker takes over at once. A transaction that exceeds its timeout fails its task.
      String lines =
          """
          bootstrap.servers=%s
          group.id=millrace-lab
          config.storage.topic=connect-configs
          offset.storage.topic=connect-offsets
          status.storage.topic=connect-status
          config.storage.replication.factor=1
          offset.storage.replication.factor=1
          status.storage.replication.factor=1
          offset.storage.partitions=1
          status.storage.partitions=1
          listeners=http://127.0.0.1:{port}
          plugin.path=%s
          plugin.discovery=service_load
          exactly.once.source.support=enabled
          scheduled.rebalance.max.delay.ms=0
          session.timeout.ms=3000
          heartbeat.interval.ms=500
          producer.transaction.timeout.ms=60000
          key.converter=org.apache.kafka.connect.storage.StringConverter
          value.converter=org.apache.kafka.connect.storage.StringConverter
          """
              .formatted(brokers, pluginPath);
      ConnectServer server = new ConnectServer(jars, folder, lines + more, jvm);
      try {
        server.startOnFreePort();
      } catch (IOException | RuntimeException e) {
        server.close();
        throw e;
      }
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  List<String> command(int port) throws IOException {
    return java(
        "-Dorg.apache.logging.log4j.level=INFO",
        "org.apache.kafka.connect.cli.ConnectDistributed",
        writeSettings(settings.replace("{port}", Integer.toString(port))));
  }

  @Override
  boolean isReady() {
    try {
      return Ports.accepts(port()) && send("GET", "/connectors", "").status() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Asks its REST interface.
   *
   * @param path as {@code /connectors}
   * @param json the request's body; empty for none
   */
  public Answer request(String method, String path, String json) {
    try {
      return send(method, path, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Answer send(String method, String path, String json) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
            .timeout(REQUEST_DEADLINE)
            .header("Content-Type", "application/json")
            .method(
                method, json.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(json))
            .build();
    try {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      return new Answer(response.statusCode(), response.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  @Override
  public synchronized void close() {
    super.close();
    http.close();
  }
}
