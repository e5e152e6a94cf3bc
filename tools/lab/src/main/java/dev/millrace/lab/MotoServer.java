package dev.millrace.lab;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Moto, which imitates AWS Glue and S3, on loopback and with one bucket. It checks no keys. */
public final class MotoServer extends LocalServer {
  public static final String BUCKET = "s3://lake";

  /** The extra {@code server} would install the libraries of all services. */
  private static final PythonProgram MOTO =
      new PythonProgram(
          "moto", "5.2.7", List.of("moto[glue,s3]", "flask", "flask-cors"), "moto_server");

  private final Path program;

  private MotoServer(Path program, Path folder) {
    super("moto", "is in use by another program", folder, folder);
    this.program = program;
  }

  /** Starts a server, and waits until it has the bucket. */
  public static MotoServer start() throws IOException {
    MotoServer server =
        new MotoServer(
            Binaries.system().python(MOTO), ServerProcess.scratchFolder("millrace-moto-"));
    try {
      server.startOnFreePort();
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
    return server;
  }

  @Override
  List<String> command(int port) {
    return List.of(
        "env",
        "AWS_EC2_METADATA_DISABLED=true",
        program.toString(),
        "--host=127.0.0.1",
        "--port=" + port);
  }

  @Override
  boolean isReady() {
    if (!Ports.accepts(port())) {
      return false;
    }
    HttpRequest createBucket =
        HttpRequest.newBuilder(URI.create(endpoint() + "/lake"))
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(Duration.ofMinutes(1))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(createBucket, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public String endpoint() {
    return "http://127.0.0.1:" + port();
  }

  /** With these, Millrace asks no other service for a region or for credentials. */
  public Map<String, String> icebergProperties() {
    return Map.ofEntries(
        Map.entry("type", "glue"),
        Map.entry("glue.endpoint", endpoint()),
        Map.entry("s3.endpoint", endpoint()),
        Map.entry("s3.access-key-id", S3Server.ACCESS_KEY),
        Map.entry("s3.secret-access-key", S3Server.SECRET_KEY),
        Map.entry("s3.path-style-access", "true"),
        Map.entry("client.region", "us-east-1"));
  }
}
