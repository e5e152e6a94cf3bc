package dev.millrace.http;

import dev.millrace.api.InstanceInfo;
import dev.millrace.client.InstanceRelay;
import dev.millrace.client.RunningInstance;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.ClusterView.Member;
import dev.millrace.ha.ClusterView.Role;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The routes for Kubernetes and load balancers, which do not know the leader. {@code
 * /health/joined} shows when a rolling update may continue. {@code /leader/} forwards requests to
 * the leader.
 */
final class ClusterRoutes implements AutoCloseable {
  private static final String LEADER = "/leader";
  static final String RELAYED = "Millrace-Relayed";
  private static final List<String> RESPONSE_HEADERS =
      List.of(
          "Cache-Control",
          "Content-Security-Policy",
          "Content-Type",
          Disclosure.HEADER,
          "Referrer-Policy",
          "WWW-Authenticate",
          "X-Content-Type-Options");

  private static final Pattern THIS_MACHINE =
      Pattern.compile("(?i)(localhost|127(\\.\\d+){3}|\\[[0:]+1])(:\\d+)?");

  private final Instance instance;
  private final boolean isOnLoopback;
  private final InstanceRelay relay;

  ClusterRoutes(Instance instance, Listener listener) {
    this.instance = instance;
    this.isOnLoopback = listener.isOnLoopback();
    this.relay = new InstanceRelay(listener.config());
  }

  void addTo(RoutesConfig routes) {
    routes.get("/api/cluster", this::cluster);
    routes.get("/health/joined", this::joined);
    routes.get(LEADER, this::toLeader);
    routes.get(LEADER + "/<path>", this::toLeader);
    routes.post(LEADER + "/<path>", this::toLeader);
  }

  private void cluster(Context context) {
    Optional<Object> cluster = instance.cluster().get().map(Views::cluster);
    Json.answer(context, cluster.orElse(new InstanceInfo.NoCluster(1, List.of())));
  }

  private void joined(Context context) {
    boolean hasJoined = instance.cluster().get().map(ClusterRoutes::hasJoined).orElse(true);
    context.status(hasJoined ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE);
    Json.answer(context, new InstanceInfo.Health(hasJoined ? "UP" : "DOWN"));
  }

  /**
   * Whether this instance knows the leader, or has registered for a cluster that is still forming.
   * A new cluster needs all its instances, and a rolling update starts the next one only when this
   * one counts as joined.
   */
  private static boolean hasJoined(ClusterView cluster) {
    List<Member> members = cluster.members();
    boolean isForming =
        !members.isEmpty() && members.stream().allMatch(it -> it.role() == Role.WAITING);
    return isForming || cluster.role() != Role.WAITING;
  }

  private void toLeader(Context context) {
    if (context.header(RELAYED) != null) {
      context.status(HttpStatus.NOT_FOUND);
      return;
    }
    if (context.path().equals(LEADER)) {
      // Add the slash, because the web page uses relative addresses.
      context.redirect("leader/");
      return;
    }
    try {
      URI address = atLeader(context);
      if (mayRelay(context, address)) {
        relay(context, address);
      } else {
        context.redirect(address.toString(), HttpStatus.TEMPORARY_REDIRECT);
      }
    } catch (IllegalArgumentException e) {
      String message =
          "the address or a header has an invalid character: percent-encode the address";
      Json.answer(
          context, new ApiResponse(HttpStatus.BAD_REQUEST.getCode(), RequestBody.CODE, message));
    }
  }

  /**
   * Returns the request's address at the leader. If no leader is known, returns the address at this
   * instance, whose web page shows what the instance is waiting for.
   */
  private URI atLeader(Context context) {
    String leader =
        instance
            .cluster()
            .get()
            .flatMap(ClusterView::leading)
            .map(Member::http)
            .filter(http -> !http.isEmpty())
            .orElse(instance.address());
    String path = context.path().substring(LEADER.length() + 1);
    String query = context.queryString() == null ? "" : "?" + context.queryString();
    return URI.create(RunningInstance.url(leader) + "/" + path + query);
  }

  /**
   * Whether the request may be forwarded. If this server or the destination is on a loopback
   * address, the request must come from this machine and name it in the Host header. Otherwise the
   * private port would be exposed to another machine, or to a web site that resolves its own name
   * to 127.0.0.1 (DNS rebinding).
   */
  private boolean mayRelay(Context context, URI address) {
    boolean isPrivate = isOnLoopback || isThisMachine(address.getAuthority());
    return !isPrivate
        || (isThisMachine(context.ip()) && isThisMachine(String.valueOf(context.header("Host"))));
  }

  private static boolean isThisMachine(String host) {
    return THIS_MACHINE.matcher(host).matches();
  }

  /** Forwards the request without blocking a thread, because the leader may be this server. */
  private void relay(Context context, URI address) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address)
            .header(RELAYED, "true")
            .method(
                context.req().getMethod(),
                HttpRequest.BodyPublishers.ofString(BodyLimit.text(context)));
    Optional.ofNullable(context.header("Authorization"))
        .ifPresent(token -> request.header("Authorization", token));
    context.future(() ->
        relay
            .send(request)
            .thenAccept(response -> copy(response, context))
            .exceptionally(error -> {
              Json.answer(context, unreachable(address, error));
              return null;
            }));
  }

  private static void copy(HttpResponse<byte[]> response, Context context) {
    for (String name : RESPONSE_HEADERS) {
      response.headers().firstValue(name).ifPresent(value -> context.header(name, value));
    }
    context.status(response.statusCode()).result(response.body());
  }

  private static ApiResponse unreachable(URI address, Throwable error) {
    Throwable cause = Objects.requireNonNullElse(error.getCause(), error);
    return new ApiResponse(
        HttpStatus.BAD_GATEWAY.getCode(),
        "MR-NOT-RUNNING",
        "the leader at %s does not answer (%s): repeat the request, or run `millrace cluster status`"
            .formatted(
                address.getAuthority(),
                Objects.requireNonNullElse(cause.getMessage(), "no connection")));
  }

  @Override
  public void close() {
    relay.close();
  }
}
