package dev.millrace.client;

import dev.millrace.config.HttpConfig;
import dev.millrace.settings.Secret;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Another process of Millrace, asked over HTTP. */
public final class RunningInstance {
  /** How long an instance works on a request before it answers that it continues. */
  public static final Duration REQUEST_TAKES = Duration.ofSeconds(30);

  private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(5);
  private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(5);
  private static final Duration DONE_WITHIN = REQUEST_TAKES.plusSeconds(10);

  /** An instance takes its port first, and answers when its HTTP server has loaded. */
  private static final Duration STARTED_WITHIN = Duration.ofSeconds(30);

  private final String address;

  /** Short after one timeout, so that a command waits long for a frozen process only once. */
  private volatile Duration answerWithin;

  /**
   * For overviews and repeated polls: an instance that is starting or overloaded may count as
   * absent.
   *
   * @param address as {@code host:port}
   */
  public RunningInstance(String address) {
    this(address, ANSWERED_WITHIN);
  }

  private RunningInstance(String address, Duration answerWithin) {
    this.address = address;
    this.answerWithin = answerWithin;
  }

  /**
   * For decisions that depend on whether it runs: waits for an instance that is starting or
   * overloaded. A closed port still shows at once.
   */
  public static RunningInstance patient(String address) {
    return new RunningInstance(address, STARTED_WITHIN);
  }

  /** The one that this configuration starts, seen from the same machine. */
  public static RunningInstance of(HttpConfig http) {
    String host = http.host().equals(HttpConfig.ALL_INTERFACES) ? HttpConfig.LOOPBACK : http.host();
    return patient((host.contains(":") ? "[" + host + "]" : host) + ":" + http.port());
  }

  public String address() {
    return address;
  }

  /** Whether it can be asked: port 0 is any free one, which only that process knows. */
  public boolean hasKnownPort() {
    return !address.endsWith(":0");
  }

  /** The instances that it is one of, as it sees them; empty when nobody answers. */
  public Optional<JsonNode> cluster() {
    return get("/api/cluster");
  }

  /** Whether it is one of several and was elected, as it says itself. */
  public boolean leads() {
    return cluster()
        .filter(cluster -> cluster.path("role").asString("").equals("leader"))
        .isPresent();
  }

  /** Who runs the pipelines: this one, or where it is one of several, the one that leads. */
  public RunningInstance leading() {
    return cluster()
        .flatMap(cluster -> {
          String leader = cluster.path("leader").asString("");
          return cluster.path("members").values().stream()
              .filter(member -> member.path("id").asString("").equals(leader))
              .map(member -> member.path("http").asString(""))
              .filter(http -> !http.isEmpty() && !http.equals(address))
              .findFirst();
        })
        .map(RunningInstance::patient)
        .orElse(this);
  }

  /** The others of its cluster whose HTTP is known; none where it is alone, or nobody answers. */
  public List<RunningInstance> others() {
    JsonNode cluster = cluster().orElseGet(JsonMapper.shared()::createObjectNode);
    String self = cluster.path("instance").asString("");
    return cluster.path("members").values().stream()
        .filter(member -> !member.path("id").asString("").equals(self))
        .map(member -> member.path("http").asString(""))
        .filter(http -> !http.isEmpty())
        .map(RunningInstance::patient)
        .toList();
  }

  /** The id of the instance that answers there; empty when nobody does, or a stranger. */
  public Optional<String> id() {
    return get("/api/instance")
        .filter(node -> node.has("millrace"))
        .map(node -> node.path("instance").asString(""));
  }

  /** The pipelines that it runs; empty when nobody answers, or a stranger. */
  public Optional<JsonNode> pipelines() {
    return id().isPresent() ? get("/api/pipelines").filter(JsonNode::isArray) : Optional.empty();
  }

  /**
   * What it said to a request.
   *
   * @param status HTTP's
   * @param code empty where it was done, or is going to be
   * @param body all of it
   */
  public record Told(int status, String code, String message, JsonNode body) {
    private static final int ACCEPTED = 202;
    private static final int FIRST_REFUSAL = 300;

    /** It goes on, and what comes of it is not known yet. */
    public boolean isPending() {
      return status == ACCEPTED;
    }

    public boolean isRefusal() {
      return status >= FIRST_REFUSAL;
    }
  }

  /**
   * Asks it to change something. A stranger is never shown the token.
   *
   * @return empty when nobody answers, or a stranger
   */
  public Optional<Told> ask(String path, Map<String, ?> body, Optional<Secret> token) {
    if (id().isEmpty()) {
      return Optional.empty();
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .timeout(DONE_WITHIN)
            .header("Content-Type", "application/json")
            .POST(
                HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)));
    token.ifPresent(t -> request.header("Authorization", "Bearer " + t.reveal()));
    return send(request.build()).map(RunningInstance::told);
  }

  private static Told told(HttpResponse<String> response) {
    try {
      JsonNode node = JsonMapper.shared().readTree(response.body());
      return new Told(
          response.statusCode(),
          node.path("code").asString(""),
          node.path("message").asString(""),
          node);
    } catch (JacksonException e) {
      return new Told(
          response.statusCode(),
          "",
          "the instance returns HTTP status " + response.statusCode(),
          JsonMapper.shared().createObjectNode());
    }
  }

  private Optional<JsonNode> get(String path) {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + address + path))
              .timeout(answerWithin)
              .build();
      return send(request)
          .filter(response -> response.statusCode() == 200)
          .map(response -> JsonMapper.shared().readTree(response.body()));
    } catch (IllegalArgumentException | JacksonException e) {
      return Optional.empty();
    }
  }

  private Optional<HttpResponse<String>> send(HttpRequest request) {
    try (HttpClient client = HttpClient.newBuilder().connectTimeout(CONNECTED_WITHIN).build()) {
      return Optional.of(client.send(request, HttpResponse.BodyHandlers.ofString()));
    } catch (HttpTimeoutException e) {
      answerWithin = ANSWERED_WITHIN;
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
