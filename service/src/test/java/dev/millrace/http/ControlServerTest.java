package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.config.HttpConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.NoDeadLetters;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.health.TargetFacts;
import dev.millrace.model.Probe;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

class ControlServerTest {
  private final AtomicBoolean natsAnswers = new AtomicBoolean(true);
  private final Supervisor good = Hand.quiet("good");
  private final Supervisor bad = Hand.failing("bad");
  private final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private final HttpClient client = HttpClient.newHttpClient();
  private ControlServer server;

  @BeforeEach
  void start() {
    Map<String, Probe> probes = new LinkedHashMap<>();
    probes.put("mongo", () -> true);
    probes.put("nats", natsAnswers::get);
    server =
        ControlServer.start(
            listener,
            new Instance("me", "1.2.3", Instant.EPOCH, listener.address()),
            List.of(
                handle(FakePipeline.config("good", List.of()), good),
                handle(FakePipeline.config("bad", List.of("users")), bad)),
            probes,
            new ControlOptions(Optional.empty(), new FakeReload(), Patience.LIMIT));
  }

  private static PipelineHandle handle(PipelineConfig config, Supervisor pipeline) {
    return new SupervisedPipeline(
        () -> config,
        new TargetFacts(pipeline, Optional.empty()),
        NoDeadLetters::new,
        Optional.empty(),
        Optional::empty);
  }

  @AfterEach
  void stop() {
    good.close();
    bad.close();
    server.close();
    client.close();
  }

  @Test
  void healthFollowsTheServersAndRecoversByItself() throws Exception {
    HttpResponse<String> up = get("health");
    assertThat(up.statusCode()).isEqualTo(200);
    assertThat(up.body()).isEqualTo("{\"mongo\":\"UP\",\"nats\":\"UP\"}");

    natsAnswers.set(false);
    await().untilAsserted(() -> assertThat(get("health").statusCode()).isEqualTo(503));
    assertThat(get("health").body()).isEqualTo("{\"mongo\":\"UP\",\"nats\":\"DOWN\"}");

    natsAnswers.set(true);
    await().untilAsserted(() -> assertThat(get("health").statusCode()).isEqualTo(200));
  }

  @Test
  void aHealthCheckEndsRightWhileItsProbesAreReplaced() throws Exception {
    CompletableFuture<Thread> replacing = new CompletableFuture<>();
    AtomicBoolean closed = new AtomicBoolean();
    server.probe(
        Map.of(
            "mongo",
            new Probe() {
              @Override
              public boolean answers() {
                Thread thread =
                    Thread.ofPlatform().start(() -> server.probe(Map.of("nats", () -> true)));
                replacing.complete(thread);
                while (thread.isAlive() && thread.getState() != Thread.State.BLOCKED) {
                  Thread.onSpinWait();
                }
                return !closed.get();
              }

              @Override
              public void close() {
                closed.set(true);
              }
            }));

    assertThat(get("health").body()).isEqualTo("{\"mongo\":\"UP\"}");

    replacing.get().join();
    assertThat(closed).isTrue();
    assertThat(get("health").body()).isEqualTo("{\"nats\":\"UP\"}");
  }

  @Test
  void checksTheServersAtMostOncePerSecond() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    AtomicLong nanos = new AtomicLong();
    try (Health health =
        new Health(Map.of("nats", () -> asked.incrementAndGet() > 0), nanos::get)) {
      for (int i = 0; i < 20; i++) {
        health.answers();
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }

    assertThat(asked).hasValue(2);
  }

  @Test
  void describesEachRoute() throws Exception {
    JsonNode paths = new YAMLMapper().readTree(get("api/openapi.yaml").body()).get("paths");
    Set<String> described = new TreeSet<>();
    paths
        .properties()
        .forEach(path ->
            path.getValue()
                .propertyNames()
                .forEach(method -> {
                  if (!method.equals("parameters")) {
                    described.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey());
                  }
                }));
    assertThat(described)
        .isEqualTo(
            new TreeSet<>(
                server.routes().stream()
                    .filter(route -> !route.startsWith("BEFORE"))
                    .map(route -> route.replace("<path>", "{path}"))
                    .toList()));
  }

  @Test
  void servesThePageWithAStrictPolicy() throws Exception {
    for (String file :
        List.of("", "page.js", "page.css", "page/charts.js", "page/uplot.js", "page/uplot.css")) {
      HttpResponse<String> answer = get(file);
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.headers().firstValue("Content-Security-Policy").orElse(""))
          .startsWith("default-src 'none'; script-src 'self'; style-src 'self'")
          .doesNotContain("unsafe");
    }
    for (String file : List.of("page/none.js", "page/PageFiles.class")) {
      assertThat(get(file).statusCode()).isEqualTo(404);
    }
  }

  @Test
  void readyOnlyWhileEveryPipelineRuns() throws Exception {
    assertThat(get("health/ready").statusCode()).isEqualTo(503);
    assertThat(get("health/live").statusCode()).isEqualTo(200);

    good.start();
    bad.start();
    await().until(() -> bad.state() instanceof PipelineState.Stopped);
    await().until(() -> good.state() instanceof PipelineState.Running);

    HttpResponse<String> ready = get("health/ready");
    assertThat(ready.statusCode()).isEqualTo(503);
    assertThat(ready.body()).contains("\"good\":\"running\"").contains("\"bad\":\"stopped\"");
    assertThat(get("health/live").statusCode()).isEqualTo(200);
  }

  @Test
  void apiListsEveryPipeline() throws Exception {
    good.start();
    bad.start();
    await().until(() -> bad.state() instanceof PipelineState.Stopped);
    await().until(() -> good.metrics().lagSeconds() == 0);

    // Different threads set the state, the lag and the positions.
    await()
        .untilAsserted(() -> {
          HttpResponse<String> response = get("api/pipelines");
          assertThat(response.headers().firstValue("content-type").orElse(""))
              .startsWith("application/json");
          assertThat(response.body())
              .contains("\"name\":\"good\"")
              .contains("\"source\":\"shop: users\"")
              .contains("\"sink\":\"stdout\"")
              .contains("\"state\":\"running\"")
              .contains("\"lag_seconds\":0")
              .contains("\"position\":\"" + Hand.AT + "\"")
              .contains("\"saved_position\":\"" + Hand.AT + "\"")
              .contains("MR-TEST: " + Disclosure.NEEDS_TOKEN);
        });
    assertThat(get("api/instance").body())
        .isEqualTo(
            "{\"millrace\":\"1.2.3\",\"instance\":\"me\",\"started\":\"1970-01-01T00:00:00Z\",\"address\":\"%s\"}"
                .formatted(listener.address()));
  }

  @Test
  void metricsHaveOneSeriesPerPipeline() throws Exception {
    good.start();
    await().until(() -> good.state() instanceof PipelineState.Running);

    assertThat(get("metrics").body())
        .contains("millrace_events_total{pipeline=\"good\"} 0.0")
        .contains("millrace_events_total{pipeline=\"bad\"} 0.0")
        .contains("millrace_lag_seconds{pipeline=\"good\"}")
        .contains("millrace_state{pipeline=\"good\",state=\"running\"} 1.0")
        .contains("millrace_state{pipeline=\"bad\",state=\"running\"} 0.0");
    // A reply of the stream can be in the queue for a moment.
    await()
        .untilAsserted(() ->
            assertThat(get("metrics").body())
                .contains("millrace_queue_bytes{pipeline=\"good\"} 0.0"));
  }

  @Test
  void pageLoadsNothingFromOtherServers() throws Exception {
    HttpResponse<String> page = get("");

    assertThat(page.headers().firstValue("content-type").orElse("")).startsWith("text/html");
    assertThat(page.body())
        .contains("<title>Millrace</title>")
        .doesNotContain("http://")
        .doesNotContain("https://")
        .doesNotContain("innerHTML");
  }

  @Test
  void reportsAPortThatIsInUse() {
    int taken = Integer.parseInt(listener.address().split(":")[1]);

    assertThatThrownBy(() -> Listener.bind(new HttpConfig("127.0.0.1", taken)))
        .hasMessageStartingWith(
            "MR-HTTP-PORT: the HTTP server cannot listen on 127.0.0.1:" + taken);
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(URI.create(listener.url() + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
