package dev.millrace.http;

import dev.millrace.api.ConfigurationInfo;
import dev.millrace.api.InstanceInfo;
import dev.millrace.engine.PipelineState;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.ClusterView.Role;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server: health checks, metrics, the API and the web page. Requests that change something
 * require the token, and so does all that an answer takes from documents ({@link Disclosure}).
 */
public final class ControlServer implements AutoCloseable {
  private static final int UNAVAILABLE = 503;

  /** A server that hangs must not hold up the answer, which reports just that. */
  private static final Duration READ_WITHIN = Duration.ofSeconds(3);

  private static final Duration FIRST_READ_WITHIN = Duration.ofMillis(500);

  private final Listener listener;
  private final Instance instance;
  private final List<PipelineHandle> pipelines;
  private final Health health;
  private final SlowRequests requests;
  private final ChangeRoutes writes;
  private final DeadLetterRoutes deadLetters;
  private final ControlOptions control;
  private final ChartHistory charts;
  private final PageRoutes pages;
  private final ClusterRoutes cluster;
  private final Javalin javalin;
  private @Nullable Metrics metrics;

  /** The pipelines for which {@code metrics} was built. */
  private List<PipelineHandle> measured = List.of();

  private ControlServer(
      Listener listener,
      Instance instance,
      List<PipelineHandle> pipelines,
      Map<String, Probe> probes,
      ControlOptions control) {
    this.listener = listener;
    this.instance = instance;
    this.pipelines = pipelines;
    this.control = control;
    this.health = new Health(probes, System::nanoTime);
    this.requests = new SlowRequests(control.timeout());
    this.writes = new ChangeRoutes(control, requests);
    this.deadLetters = new DeadLetterRoutes(requests, control);
    this.charts = new ChartHistory(this.pipelines, control.state());
    this.pages = new PageRoutes(charts, control);
    this.cluster = new ClusterRoutes(instance, listener);
    this.javalin = Javalin.create(this::configure);
  }

  /**
   * Starts serving on the listener. Most of the time for this goes into loading classes.
   *
   * @param pipelines not copied, but read for every request; the caller may change the list if it
   *     is thread-safe
   */
  public static ControlServer start(
      Listener listener,
      Instance instance,
      List<PipelineHandle> pipelines,
      Map<String, Probe> probes,
      ControlOptions control) {
    ControlServer server = new ControlServer(listener, instance, pipelines, probes, control);
    server.javalin.start();
    server.charts.start();
    return server;
  }

  /** Replaces the probes of the health check. */
  public void probe(Map<String, Probe> probes) {
    health.replace(probes);
  }

  private void configure(JavalinConfig config) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.startup.startupWatcherEnabled = false;
    // This is Jetty's own fallback value. Without it, Jetty starts JMX to find the value, which
    // takes a third of the server's start time.
    System.getProperties().putIfAbsent("org.eclipse.jetty.util.referencesPerCacheLine", "16");
    QueuedThreadPool threads = new QueuedThreadPool(10, 4);
    threads.setName("millrace-http");
    threads.setDaemon(true);
    config.jetty.threadPool = threads;
    config.jetty.addConnector(this::connector);
    if (listener.https().isPresent()) {
      config.routes.before(Https::refusePlain);
    }
    config.routes.before("/api/*", context -> TokenGuard.disclose(context, control));
    config.routes.get("/health", this::health);
    config.routes.get(
        "/health/live", context -> Json.answer(context, new InstanceInfo.Health("UP")));
    config.routes.get("/health/ready", this::ready);
    config.routes.get("/metrics", this::metrics);
    config.routes.get("/api/pipelines", this::pipelines);
    config.routes.get("/api/instance", context -> Json.answer(context, Views.instance(instance)));
    config.routes.get(ConfigurationInfo.PATH, this::configuration);
    PipelineRoutes ofPipelines = new PipelineRoutes(config.routes, pipelines);
    writes.addTo(ofPipelines);
    requests.addTo(config.routes);
    deadLetters.addTo(ofPipelines);
    AuditRoutes.addTo(ofPipelines);
    pages.addTo(ofPipelines);
    cluster.addTo(config.routes);
    PageFiles.addTo(config.routes);
  }

  private ServerConnector connector(Server server, HttpConfiguration http) {
    http.setSendServerVersion(false);
    ConnectionFactory[] protocols =
        listener
            .https()
            .map(https -> https.protocols(http))
            .orElseGet(() -> new ConnectionFactory[] {new HttpConnectionFactory(http)});
    ServerConnector connector = new ServerConnector(server, 1, 1, protocols);
    try {
      connector.open(listener.channel());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return connector;
  }

  /**
   * Lists the pipelines. The query {@code collections=none} omits their collections, of which there
   * may be thousands. With {@code records=read}, it first reads what is stored about them.
   *
   * <p>{@code types=review} needs no token, because it only starts work early: the right to request
   * a retype is the right to write to the target, where the request is stored.
   */
  private void pipelines(Context context) {
    if ("review".equals(context.queryParam("types"))) {
      pipelines.forEach(PipelineHandle::reviewTypes);
    }
    readRecords("read".equals(context.queryParam("records")));
    boolean all = !"none".equals(context.queryParam("collections"));
    Disclosure shown = Disclosure.of(context);
    Json.answer(
        context, pipelines.stream().map(it -> Views.pipeline(it, all, instance, shown)).toList());
  }

  /** Waits for the readings that a person has asked for, or else for the first one of each run. */
  private void readRecords(boolean isForced) {
    List<CompletableFuture<Void>> awaited = new ArrayList<>();
    for (PipelineHandle one : pipelines) {
      if (isForced || one.awaitsRecords()) {
        awaited.add(one.readRecords(isForced));
      }
    }
    CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(
            null, (isForced ? READ_WITHIN : FIRST_READ_WITHIN).toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void configuration(Context context) {
    boolean readsFile = "true".equals(context.queryParam("saved"));
    Json.answer(context, instance.configuration().describe(readsFile));
  }

  private void health(Context context) throws InterruptedException {
    Map<String, Boolean> answers = health.answers();
    Map<String, String> view = new LinkedHashMap<>();
    answers.forEach((kind, isUp) -> view.put(kind, isUp ? "UP" : "DOWN"));
    context.status(answers.containsValue(false) ? UNAVAILABLE : 200);
    Json.answer(context, view);
  }

  /**
   * The leader is ready if all pipelines run and their targets answer, except those that are
   * stopped on request. A follower is ready if it knows the leader.
   */
  private void ready(Context context) {
    Map<String, String> states = new LinkedHashMap<>();
    Map<String, List<String>> suspended = new LinkedHashMap<>();
    List<String> silent = new ArrayList<>();
    List<String> stopped = new ArrayList<>();
    boolean running = true;
    for (PipelineHandle one : pipelines) {
      List<Namespace> names = one.copy().suspended();
      if (!names.isEmpty()) {
        suspended.put(one.name(), names.stream().map(Namespace::toString).toList());
      }
      PipelineState state = one.state();
      one.requestedStop().ifPresent(it -> stopped.add(one.name()));
      running &= state instanceof PipelineState.Running || stopped.contains(one.name());
      one.silence().ifPresent(it -> silent.add(one.name()));
      states.put(one.name(), state.name());
    }
    Optional<Role> role = instance.cluster().get().map(ClusterView::role);
    boolean ready = (running && silent.isEmpty()) || role.equals(Optional.of(Role.FOLLOWER));
    Json.answer(
        context.status(ready ? 200 : UNAVAILABLE),
        new InstanceInfo.Readiness(
            ready ? "UP" : "DOWN", role.map(Views::word), states, suspended, silent, stopped));
  }

  private void metrics(Context context) {
    readRecords(false);
    context.contentType("text/plain; version=0.0.4; charset=utf-8").result(currentMetrics().text());
  }

  /** Builds the metrics on first use, to keep the start fast, and again if the pipelines change. */
  private synchronized Metrics currentMetrics() {
    List<PipelineHandle> now = List.copyOf(pipelines);
    Metrics current = metrics;
    if (current == null || !now.equals(measured)) {
      if (current != null) {
        current.close();
      }
      current = new Metrics(instance, now);
      metrics = current;
      measured = now;
    }
    return current;
  }

  /** Lists the method and path of each route. */
  List<String> routes() {
    return javalin.unsafe.internalRouter.allHttpHandlers().stream()
        .map(route -> route.endpoint.method + " " + route.endpoint.path)
        .toList();
  }

  @Override
  public void close() {
    javalin.stop();
    health.close();
    cluster.close();
    deadLetters.close();
    pages.close();
    charts.close();
    synchronized (this) {
      if (metrics != null) {
        metrics.close();
      }
    }
  }
}
