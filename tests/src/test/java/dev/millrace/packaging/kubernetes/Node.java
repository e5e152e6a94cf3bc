package dev.millrace.packaging.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.packaging.ShippedProgram;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Replaces scheduler and kubelet for one namespace: starts and stops the pods that the controllers
 * ask for, and reports whether they are ready. Each pod has its own loopback address. The node
 * works only during {@link #runUntil}.
 */
final class Node implements AutoCloseable {
  private final ControlPlane kubernetes;
  private final String podsPath;
  private final Path folder;
  private final ShippedProgram image;
  private final Map<String, Pod> started = new LinkedHashMap<>();
  private final Set<Pod> terminated = new HashSet<>();

  Node(ControlPlane kubernetes, String namespace, Path folder) throws IOException {
    this.kubernetes = kubernetes;
    this.podsPath = "/api/v1/namespaces/" + namespace + "/pods";
    this.folder = folder;
    this.image = new ShippedProgram(folder);
  }

  void runUntil(String what, Callable<Boolean> condition) {
    await(what)
        .atMost(Patience.LIMIT.multipliedBy(2))
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .until(() -> {
          for (JsonNode pod : kubernetes.get(podsPath).get("items")) {
            reconcile(pod);
          }
          return condition.call();
        });
  }

  private void reconcile(JsonNode wanted) throws Exception {
    String name = wanted.at("/metadata/name").asString();
    String path = podsPath + "/" + name;
    Pod pod = started.get(name);
    if (pod == null) {
      start(name, wanted);
    } else if (!wanted.get("metadata").has("deletionTimestamp")) {
      assertThat(pod.isAlive()).as("%s runs", name).isTrue();
      report(path, wanted, pod.passesItsProbes() ? "True" : "False");
    } else if (terminated.add(pod)) {
      pod.terminate();
    } else if (!pod.isAlive()) {
      kubernetes.send("DELETE", path + "?gracePeriodSeconds=0", "");
    }
  }

  private void start(String name, JsonNode wanted) throws Exception {
    try {
      kubernetes.send(
          "POST",
          podsPath + "/" + name + "/binding",
          "{metadata: {name: %s}, target: {name: node}}".formatted(name));
    } catch (IOException e) {
      System.out.println("A controller has deleted the pod again: " + e.getMessage());
      return;
    }
    String ip = "127.0.0." + (started.size() + 2);
    Volumes volumes = new Volumes(kubernetes, wanted, folder);
    started.put(
        name, new Pod(wanted.get("spec"), image, volumes, ip, folder.resolve(name + ".log")));
  }

  private void report(String path, JsonNode pod, String ready) throws Exception {
    JsonNode conditions =
        YAMLMapper.shared()
            .readTree(
                "[{type: Ready, status: '%s', lastProbeTime: null, lastTransitionTime: null}]"
                    .formatted(ready));
    if (!pod.at("/status/conditions").equals(conditions)) {
      kubernetes.send(
          "PATCH",
          path + "/status",
          "status: {phase: Running, conditions: %s}".formatted(conditions));
    }
  }

  /** The pods that were not asked to stop, the oldest first. */
  List<Pod> running() {
    return started.values().stream().filter(pod -> !terminated.contains(pod)).toList();
  }

  /** A kubelet does this about once a minute. */
  void updateVolumes() throws Exception {
    for (Pod pod : running()) {
      pod.volumes().update();
    }
  }

  String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Map.Entry<String, Pod> pod : started.entrySet()) {
      all.append("== ").append(pod.getKey()).append('\n').append(pod.getValue().log());
    }
    return all.toString();
  }

  @Override
  public void close() throws IOException {
    started.values().forEach(Pod::kill);
    System.out.println(logs());
  }
}
