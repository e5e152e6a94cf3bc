package dev.millrace.client;

import dev.millrace.api.ApiJson;
import dev.millrace.api.ApiMessage;
import dev.millrace.api.ApiRequest;
import dev.millrace.api.ConfigurationInfo;
import dev.millrace.api.InstanceInfo;
import dev.millrace.api.InstanceInfo.Access;
import dev.millrace.api.InstanceInfo.Cluster;
import dev.millrace.api.NoticeInfo;
import dev.millrace.api.PipelineInfo;
import dev.millrace.config.HttpConfig;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A client for the HTTP API of another Millrace process. Its address is {@code host:port}, with
 * {@code https://} before it if the process uses TLS.
 *
 * <p>A process that cannot be verified is not absent: each call then throws {@code MR-HTTP-TLS}.
 */
public final class RunningInstance {
  /** How long an instance works on a request before it answers that it continues. */
  public static final Duration REQUEST_TAKES = Duration.ofSeconds(30);

  private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(5);
  private static final Duration ANSWERED_WITHIN = Duration.ofSeconds(5);
  private static final Duration DONE_WITHIN = REQUEST_TAKES.plusSeconds(10);

  /** An instance takes its port first, and answers when its HTTP server has loaded. */
  private static final Duration STARTED_WITHIN = Duration.ofSeconds(30);

  private static final int BAD_REQUEST = 400;
  private static final String PIPELINES = "/api/pipelines";
  private static final String HTTPS = "https://";

  private final String address;
  private final InstanceTls tls;

  /** The cluster member that must answer. Another process may have taken its address. */
  private final Optional<String> member;

  /** Short after one timeout, so that a command waits long for a frozen process only once. */
  private volatile Duration answerWithin;

  /** As {@link #quick}, for a caller that has no configuration. */
  public RunningInstance(String address) {
    this(address, new InstanceTls(Optional.empty()), ANSWERED_WITHIN);
  }

  private RunningInstance(String address, InstanceTls tls, Duration answerWithin) {
    this(address, tls, answerWithin, Optional.empty());
  }

  private RunningInstance(
      String address, InstanceTls tls, Duration answerWithin, Optional<String> member) {
    this.address = address;
    this.member = member;
    this.tls = tls;
    this.answerWithin = answerWithin;
  }

  /**
   * For overviews and repeated polls: an instance that is starting or overloaded may count as
   * absent.
   *
   * @param own the caller's configuration, which decides whom it trusts
   */
  public static RunningInstance quick(String address, HttpConfig own) {
    return new RunningInstance(address, new InstanceTls(own.tls()), ANSWERED_WITHIN);
  }

  /**
   * For decisions that depend on whether it runs: waits for an instance that is starting or
   * overloaded. A closed port still shows at once.
   *
   * @param own the caller's configuration, which decides whom it trusts
   */
  public static RunningInstance patient(String address, HttpConfig own) {
    return new RunningInstance(address, new InstanceTls(own.tls()), STARTED_WITHIN);
  }

  /** Returns a client for the instance that runs this configuration on this machine. */
  public static RunningInstance of(HttpConfig http) {
    String host = http.host().equals(HttpConfig.ALL_INTERFACES) ? HttpConfig.LOOPBACK : http.host();
    return patient(address(http, host, http.port()), http);
  }

  /** As {@link #of}, but as impatient as {@link #quick(String, HttpConfig)}. */
  public static RunningInstance quick(HttpConfig http) {
    return quick(of(http).address, http);
  }

  /** The address of an instance with this configuration, at this host and port. */
  public static String address(HttpConfig http, String host, int port) {
    String scheme = http.tls().isPresent() ? HTTPS : "";
    return scheme + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /** The URL of the instance at this address, without a slash at the end. */
  public static String url(String address) {
    return address.startsWith(HTTPS) ? address : "http://" + address;
  }

  public String address() {
    return address;
  }

  /** False for port 0: the process then chooses a free port, which only it knows. */
  public boolean hasKnownPort() {
    return !address.endsWith(":0");
  }

  /** Returns the instance's view of its cluster; empty if it does not answer. */
  public Optional<Cluster> cluster() {
    return get("/api/cluster", Cluster.class);
  }

  /** Whether the instance reports that it is the elected leader. */
  public boolean leads() {
    return cluster().filter(cluster -> cluster.role().equals("leader")).isPresent();
  }

  /** Returns the leader of this instance's cluster if one is known, otherwise this instance. */
  public RunningInstance leading() {
    return cluster().filter(cluster -> !cluster.role().equals("leader")).stream()
        .flatMap(cluster -> members(cluster, cluster.leader().orElse("")::equals))
        .filter(leader -> !leader.address.equals(address))
        .findFirst()
        .orElse(this);
  }

  /**
   * Returns the other members whose HTTP address is known; empty if this instance does not answer.
   */
  public List<RunningInstance> others() {
    return cluster().stream().flatMap(it -> members(it, id -> !id.equals(it.instance()))).toList();
  }

  private Stream<RunningInstance> members(Cluster cluster, Predicate<String> ids) {
    return cluster.members().stream()
        .filter(it -> ids.test(it.id()) && !it.http().isEmpty())
        .map(it -> new RunningInstance(it.http(), tls, STARTED_WITHIN, Optional.of(it.id())));
  }

  /** Returns the instance's id; empty if no Millrace process answers. */
  public Optional<String> id() {
    return get("/api/instance", InstanceInfo.class)
        .filter(it -> !it.millrace().isEmpty())
        .filter(any -> member.isEmpty() || member.equals(cluster().map(Cluster::instance)))
        .map(InstanceInfo::instance);
  }

  /**
   * Returns what the instance runs; empty if it does not answer, or is too old to report that.
   *
   * @param readsFile whether it also reports what its file contains
   */
  public Optional<ConfigurationInfo> configuration(boolean readsFile) {
    return get(ConfigurationInfo.PATH + "?saved=" + readsFile, ConfigurationInfo.class);
  }

  /**
   * Returns the state of its pipelines; empty if no Millrace process answers. It sends no token,
   * because the instance may be another user's. So error messages and exact positions are missing.
   */
  public Optional<List<PipelineInfo>> pipelineInfos() {
    return id().flatMap(any -> get(PIPELINES, JsonNode.class))
        .filter(JsonNode::isArray)
        .map(RunningInstance::infos);
  }

  /** Converts the result of {@link #pipelines(Optional)}. */
  public static List<PipelineInfo> infos(JsonNode pipelines) {
    return List.of(ApiJson.read(pipelines, PipelineInfo[].class));
  }

  /**
   * As {@link #pipelineInfos}, but with all that the token reveals, and with the fields that this
   * version does not know.
   *
   * @param token as for {@link #ask}
   */
  public Optional<JsonNode> pipelines(Optional<Secret> token) {
    return pipelines("", token);
  }

  private Optional<JsonNode> pipelines(String query, Optional<Secret> token) {
    return id().flatMap(_ -> get(PIPELINES + query, JsonNode.class, tokenToRead(token)))
        .filter(JsonNode::isArray);
  }

  /**
   * As {@link #pipelines(Optional)}, after the instance has read again what is stored about them.
   */
  public Optional<JsonNode> pipelinesWithRecords(Optional<Secret> token) {
    return pipelines("?records=read", token);
  }

  /** Makes its pipelines read the requests for new column types that their targets store. */
  public void reviewTypes() {
    pipelines("?types=review&collections=none", Optional.empty());
  }

  /**
   * The names of the pipelines that are stopped on request; empty if the instance does not answer.
   */
  public Optional<Set<String>> stoppedOnRequest() {
    return get(PIPELINES + "?collections=none", PipelineInfo[].class)
        .map(all ->
            Stream.of(all)
                .filter(it -> it.stop().isPresent())
                .map(PipelineInfo::name)
                .collect(Collectors.toSet()));
  }

  /** Returns the grouped notices of a pipeline; none if the instance does not answer. */
  public List<NoticeInfo> notices(String pipeline, Optional<Secret> token) {
    return get(PIPELINES + "/" + pipeline + "/notices", NoticeInfo[].class, tokenToRead(token))
        .map(List::of)
        .orElse(List.of());
  }

  /**
   * The response to a request.
   *
   * @param status the HTTP status
   * @param code the error code; empty if the request was accepted
   */
  public record Response(int status, String code, String message, JsonNode body) {
    private static final int ACCEPTED = 202;
    private static final int FIRST_REFUSAL = 300;

    /** Whether the instance is still working on the request. */
    public boolean isPending() {
      return status == ACCEPTED;
    }

    public boolean isRefusal() {
      return status >= FIRST_REFUSAL;
    }
  }

  /**
   * Posts a request. The token is sent only after the server has identified itself as Millrace.
   *
   * @param token the configured one; an instance without one gets the token from its own file
   * @return empty if no Millrace process answers
   */
  public Optional<Response> ask(String path, ApiRequest body, Optional<Secret> token) {
    if (id().isEmpty()) {
      return Optional.empty();
    }
    if (lacksTls()) {
      throw InstanceTls.unencrypted(address);
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url(address) + path))
            .timeout(DONE_WITHIN)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(ApiJson.MAPPER.writeValueAsString(body)));
    return send(authorized(request, generatedToken().or(() -> token))).map(RunningInstance::told);
  }

  /** Whether the configuration requires HTTPS, but this instance has none. */
  private boolean lacksTls() {
    return tls.config().isPresent() && !address.startsWith(HTTPS);
  }

  /** Reading also works without a token, so it does not fail if the token cannot be sent safely. */
  private Optional<Secret> tokenToRead(Optional<Secret> configured) {
    return lacksTls() ? Optional.empty() : generatedToken().or(() -> configured);
  }

  private static HttpRequest authorized(HttpRequest.Builder request, Optional<Secret> token) {
    token.ifPresent(it -> request.header("Authorization", "Bearer " + it.reveal()));
    return request.build();
  }

  /** The token in the file that the instance names, if it proves that it knows this token. */
  private Optional<Secret> generatedToken() {
    String challenge = UUID.randomUUID().toString();
    Access access = get(TokenProof.PATH + "?challenge=" + challenge, Access.class).orElse(null);
    if (access == null || access.proof().isEmpty()) {
      return Optional.empty();
    }
    try {
      InetSocketAddress called = socketAddress();
      return TokenProof.tokenIn(Path.of(access.file()))
          .filter(token -> TokenProof.holds(access.proof(), token, challenge, called));
    } catch (UnknownHostException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private InetSocketAddress socketAddress() throws UnknownHostException {
    URI url = URI.create(url(address));
    InetAddress host = InetAddress.getByName(url.getHost());
    // Java connects to the machine's own address in place of a wildcard.
    return new InetSocketAddress(
        host.isAnyLocalAddress() ? InetAddress.getLocalHost() : host, url.getPort());
  }

  private static Response told(HttpResponse<String> response) {
    try {
      JsonNode body = ApiJson.MAPPER.readTree(response.body()).asObject();
      ApiMessage answer = ApiJson.MAPPER.treeToValue(body, ApiMessage.class);
      return new Response(response.statusCode(), answer.code(), answer.message(), body);
    } catch (JacksonException e) {
      return new Response(
          response.statusCode(),
          "MR-REQUEST",
          "the instance returns HTTP status %d%s"
              .formatted(
                  response.statusCode(),
                  response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
                      ? ", probably because it runs an older release that lacks this command: upgrade it first"
                      : ""),
          ApiJson.MAPPER.createObjectNode());
    }
  }

  private <T> Optional<T> get(String path, Class<T> type) {
    return get(path, type, Optional.empty());
  }

  private <T> Optional<T> get(String path, Class<T> type, Optional<Secret> token) {
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(url(address) + path)).timeout(answerWithin);
      return send(authorized(request, token))
          .filter(response -> response.statusCode() == 200)
          .map(response -> ApiJson.MAPPER.readValue(response.body(), type));
    } catch (IllegalArgumentException | JacksonException e) {
      return Optional.empty();
    }
  }

  /** With TLS, connecting includes the handshake, which waits for an instance that is starting. */
  private HttpClient client() {
    return address.startsWith(HTTPS)
        ? HttpClient.newBuilder().sslContext(tls.context()).connectTimeout(answerWithin).build()
        : HttpClient.newBuilder().connectTimeout(CONNECTED_WITHIN).build();
  }

  private Optional<HttpResponse<String>> send(HttpRequest request) {
    try (HttpClient client = client()) {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() == BAD_REQUEST && told(response).code().equals(InstanceTls.CODE)) {
        throw InstanceTls.missing(address);
      }
      return Optional.of(response);
    } catch (HttpTimeoutException e) {
      answerWithin = ANSWERED_WITHIN;
      return Optional.empty();
    } catch (IOException e) {
      Optional<MillraceException> unverified = tls.failure(address, e);
      if (unverified.isPresent()) {
        throw unverified.get();
      }
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
