package dev.millrace.packaging.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Helm installs the chart, and the controllers of Kubernetes replace its pods under writes. */
@NeedsServers
@SystemTest
@EnabledIfSystemProperty(named = "full", matches = "true")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class RolloutTest {
  private static final String FIRST = "first & secret";
  private static final String SECOND = "second & secret";
  private static final String FILE = "/etc/millrace/millrace.yaml";

  @TempDir static Path controlFolder;
  private static ControlPlane kubernetes;

  @TempDir Path folder;
  private final String namespace = Lab.freshName("shop").replace('_', '-');
  private final String objects = "/api/v1/namespaces/" + namespace;
  private final int httpPort = Ports.free();
  private final int electionPort = Ports.free();
  private Orders orders;
  private Node node;

  @BeforeAll
  static void startKubernetes() throws Exception {
    kubernetes = new ControlPlane(controlFolder);
  }

  @AfterAll
  static void stopKubernetes() {
    kubernetes.close();
  }

  @BeforeEach
  void prepareARestrictedNamespace() throws Exception {
    kubernetes.send(
        "POST",
        "/api/v1/namespaces",
        "metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: restricted}}"
            .formatted(namespace));
    kubernetes.send("POST", objects + "/secrets", secret(FIRST));
    String usualPod = "{metadata: {name: usual}, spec: {containers: [{name: a, image: a}]}}";
    await()
        .untilAsserted(() ->
            assertThatThrownBy(() -> kubernetes.send("POST", objects + "/pods", usualPod))
                .hasMessageContaining("violates PodSecurity"));
    orders = new Orders(folder, FIRST);
    node = new Node(kubernetes, namespace, folder);
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
    orders.close();
  }

  @Test
  void threeInstancesAreReplacedWhilePasswordsChangeAndTheTargetIsAway() throws Exception {
    upgrade(3, postgres(), "");
    awaitRollout(3);
    node.runUntil("the first orders", orders.nextOrderArrives());
    // A new snapshot would repair a loss. It would also delete this row.
    node.runUntil("the snapshot", () -> leaderShows("\"consistent\":true"));
    orders.sql(
        "CREATE TABLE witness AS SELECT * FROM orders LIMIT 1; UPDATE witness SET id = '-1', status = 'witness'; INSERT INTO orders SELECT * FROM witness");
    List<Pod> old = node.running();
    JsonNode token = kubernetes.get(objects + "/secrets/millrace-token").get("data");

    upgrade(3, postgres(), "log: {format: json}");
    node.runUntil("the first new pod", () -> !old.containsAll(node.running()));
    // The files follow the servers with a delay, in which the new pod starts.
    orders.changePasswords(SECOND);
    node.runUntil("a refused login", () -> leaderShows("password authentication failed"));
    Pod fresh = node.running().getLast();
    node.runUntil(
        "the new pod's refused login", () -> fresh.log().contains("MR-SOURCE-CREDENTIALS"));
    assertThat(fresh.passesItsProbes()).isFalse();
    kubernetes.send("PUT", objects + "/secrets/logins", secret(SECOND));
    node.updateVolumes();
    // The node rests, so only pods that began with the old password can deliver this.
    await().until(orders.nextOrderArrives());

    node.runUntil("the second new pod", () -> node.running().getLast() != fresh);
    node.runUntil("orders during the update", orders.nextOrderArrives());
    orders.postgres.stop();
    awaitRollout(3);
    assertThat(node.running()).doesNotContainAnyElementsOf(old);
    node.runUntil("the error on the page", () -> leaderShows("\"retrying\""));
    for (Pod pod : node.running()) {
      await().until(() -> pod.get("/leader/api/pipelines").orElse("").contains("\"retrying\""));
    }
    orders.postgres.start();

    Set<String> expected = orders.stopWriting();
    expected.add("-1 witness");
    await().untilAsserted(() -> assertThat(orders.rows()).isEqualTo(expected));
    assertThat(node.logs()).doesNotContain(FIRST, SECOND, "MR-SETTING-IGNORED", "Read-only file");
    assertThat(kubernetes.get(objects + "/secrets/millrace-token").get("data")).isEqualTo(token);
    System.out.println("equal rows: " + expected.size());
  }

  @Test
  void oneInstanceBecomesThreeAndOneAgain() throws Exception {
    for (int instances : List.of(1, 3, 1)) {
      upgrade(instances, postgres(), "");
      awaitRollout(instances);
      node.runUntil("orders", orders.nextOrderArrives());
    }

    Set<String> expected = orders.stopWriting();
    await().untilAsserted(() -> assertThat(orders.rows()).isEqualTo(expected));
  }

  @Test
  void aClusterResumesAfterZeroInstances() throws Exception {
    for (int instances : List.of(3, 0, 3)) {
      upgrade(instances, postgres(), "");
      awaitRollout(instances);
      if (instances == 0) {
        node.runUntil("the end of all pods", () -> node.running().isEmpty());
      } else {
        node.runUntil("orders", orders.nextOrderArrives());
      }
    }

    Set<String> expected = orders.stopWriting();
    await().untilAsserted(() -> assertThat(orders.rows()).isEqualTo(expected));
  }

  @Test
  void theGeneratedSecretStaysIfTheUserNamesItAsTheirOwn() throws Exception {
    Helm helm = new Helm(controlFolder);
    helm.upgrade(namespace, "pipelines: []", "instances=0");
    JsonNode token = kubernetes.get(objects + "/secrets/millrace-token").required("data");

    helm.upgrade(namespace, "pipelines: []", "instances=0", "token.existingSecret=millrace-token");

    assertThat(kubernetes.get(objects + "/secrets/millrace-token").get("data")).isEqualTo(token);
  }

  @Test
  void aSqliteFileOutlastsItsPod() throws Exception {
    for (String change : List.of("", "log: {level: info}")) {
      upgrade(1, "{type: sqlite, file: shop.db}", change);
      awaitRollout(1);
      node.runUntil("the snapshot", () -> leaderShows("\"consistent\":true"));
    }

    Pod second = node.running().getFirst();
    assertThat(kubernetes.get(objects + "/persistentvolumeclaims").get("items")).hasSize(1);
    assertThat(second.log()).contains("term 2");
    assertThat(second.exec("reload", FILE)).contains("shop");
  }

  private static String secret(String password) {
    return "{metadata: {name: logins}, stringData: {mongo: '%1$s', postgres: '%1$s'}}"
        .formatted(password);
  }

  private String postgres() {
    return "{type: postgres, url: '%s', user: writer, password: {file: /run/secrets/logins/postgres}}"
        .formatted(orders.postgres.uri().replace("postgres@", ""));
  }

  /** The pods share this machine's network, so each listens on its own address only. */
  private void upgrade(int instances, String sink, String more) throws Exception {
    String config =
        """
        http: {host: "${POD_IP}", port: %d}
        cluster: {%s}
        pipelines:
          - name: shop
            source:
              uri: "mongodb://127.0.0.1:%d/shop?replicaSet=lab&authSource=admin"
              user: reader
              password: {file: /run/secrets/logins/mongo}
            sink: %s
        %s
        """
            .formatted(
                httpPort,
                instances > 1 ? "port: " + electionPort : "",
                orders.mongo.port(0),
                sink,
                more);
    new Helm(controlFolder)
        .upgrade(
            namespace,
            config,
            "instances=" + instances,
            "secrets={logins}",
            "monitoring.dashboard=true");
  }

  private void awaitRollout(int instances) {
    String path = "/apis/apps/v1/namespaces/" + namespace + "/deployments/millrace";
    node.runUntil(
        "the rollout",
        () -> {
          JsonNode deployment = kubernetes.get(path);
          JsonNode status = deployment.get("status");
          return status.path("observedGeneration").equals(deployment.at("/metadata/generation"))
              && Stream.of("replicas", "updatedReplicas", "availableReplicas")
                  .allMatch(count -> status.path(count).asInt(0) == instances);
        });
  }

  private boolean leaderShows(String text) throws InterruptedException {
    return node.running().getFirst().get("/leader/api/pipelines").orElse("").contains(text);
  }
}
