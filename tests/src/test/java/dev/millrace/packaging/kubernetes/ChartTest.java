package dev.millrace.packaging.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** What Helm renders from the values that users give it. */
@SystemTest
@EnabledIfSystemProperty(named = "full", matches = "true")
class ChartTest {
  private static final String PIPELINES =
      """
      pipelines:
        - name: shop # {{ not a template }}
          source:
            uri: "mongodb://127.0.0.1/shop?replicaSet=rs0&w=1"
            filter: {country: NO, account: 9007199254740993, city: Tromsø}
          sink: {type: nats}
      """;

  @TempDir Path folder;

  private Map<String, JsonNode> render(String config, String... settings) throws Exception {
    return new Helm(folder).template(config, settings);
  }

  private static JsonNode container(Map<String, JsonNode> objects) {
    return objects.get("Deployment/millrace").at("/spec/template/spec/containers/0");
  }

  private static JsonNode pod(Map<String, JsonNode> objects) {
    return objects.get("Deployment/millrace").at("/spec/template/spec");
  }

  private static JsonNode yaml(String text) {
    return new YAMLMapper().readTree(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s",
        "\ufeff---\n%s",
        "http:\n  # mine\n\n  port: 3000\n%s",
        "%shttp:\r\n  port: 3000\r\ncluster: {size: 3}"
      })
  void completesTheFileAndKeepsThePipelinesAsTyped(String around) throws Exception {
    String text =
        render(around.formatted(PIPELINES), "instances=3")
            .get("ConfigMap/millrace")
            .at("/data/millrace.yaml")
            .asString();

    assertThat(text).contains(PIPELINES);
    Path file = Files.writeString(folder.resolve("rendered.yaml"), text);
    assertIsAClusterOnAllInterfaces(new ConfigReader(Map.of("POD_IP", "fd00::7")).file(file));
  }

  @Test
  void variablesAloneDefineAPipeline() throws Exception {
    JsonNode container =
        container(
            render(
                "",
                "instances=3",
                "env[0].name=MONGO_URI",
                "env[0].value=mongodb://127.0.0.1/shop"));
    Map<String, String> variables = new HashMap<>();
    for (JsonNode variable : container.get("env")) {
      variables.put(
          variable.get("name").asString(),
          variable.path("value").asString("").replace("$(POD_IP)", "fd00::7"));
    }
    variables.put("HTTP_TOKEN_FILE", Files.writeString(folder.resolve("token"), "t").toString());

    assertThat(container.get("args")).hasToString("[\"run\"]");
    assertIsAClusterOnAllInterfaces(new ConfigReader(variables).variables());
  }

  private static void assertIsAClusterOnAllInterfaces(ConfigResult result) {
    assertThat(result)
        .isInstanceOfSatisfying(
            ConfigResult.Valid.class,
            valid -> {
              assertThat(valid.config().http().host()).isEqualTo("0.0.0.0");
              assertThat(valid.config().cluster().orElseThrow().address()).contains("[fd00::7]");
            });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "true  | sink: {type: SQLite, file: a.db}",
        "true  | sink: {type: iceberg, warehouse: lake}",
        "true  | sink: {type: iceberg, warehouse: lake, catalog: {uri: 'jdbc:postgresql://h/d'}}",
        "true  | sink: {type: iceberg, warehouse: 's3://b', catalog: {uri: 'jdbc:sqlite:c.db'}}",
        "false | sink: {type: iceberg, warehouse: 's3://b', catalog: {uri: 'jdbc:postgresql://h/d'}}",
        "false | sink: {type: iceberg, warehouse: name, catalog: {type: rest, uri: 'http://h'}}",
        "false | sink: {type: iceberg, catalog: {type: glue}}",
        "true  | sink: {type: nats}, checkpoint: 'file:p.db'",
        "true  | sink: {type: nats}, checkpoint: {store: file, file: p.db}",
        "false | sink: {type: postgres, url: {file: /run/secrets/a/b}}"
      })
  void localFilesGetAVolume(boolean expected, String pipeline) throws Exception {
    Map<String, JsonNode> objects = render("pipelines: [{name: a, %s}]".formatted(pipeline));

    assertThat(objects.containsKey("PersistentVolumeClaim/millrace")).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''                                  | instances=1 | has no pipeline",
        "millrace.yaml                       | instances=1 | use --set-file",
        "{pipelines: []}                     | instances=1 | one YAML document",
        "pipelines: []                       | instances=2 | instances",
        "pipelines: []                       | replicas=3  | replicas",
        "http: {token: t}                    | token.existingSecret=s | remove one of them",
        "pipelines: []                       | image.digest=latest | digest",
        "pipelines: []                       | fullnameOverride=My_Name | fullnameOverride",
        "pipelines: []                       | service.prot=80 | prot",
        "cluster: {size: 3}                  | instances=1 | remove cluster.size",
        "http: {host: 127.0.0.1}             | instances=1 | cannot reach http.host",
        "http: {port: '${PORT}'}             | instances=1 | write a number",
        "pipelines: [{sink: {type: sqlite}}] | instances=3 | set instances=1"
      })
  void refusesWhatCouldNotRun(String config, String setting, String advice) {
    assertThatThrownBy(() -> render(config, setting)).hasMessageContaining(advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "env[0].name=SIZE,env[0].value=8388608",
        "podAnnotations.scrape=true",
        "podLabels.build=12",
        "service.annotations.internal=true",
        "nodeSelector.spot=false",
        "monitoring.labels.shard=1"
      })
  void refusesOtherTypesWhereKubernetesTakesOnlyText(String setting) {
    assertThatThrownBy(() -> render(PIPELINES, setting))
        .hasMessageContaining("want null or string");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http: {token: {file: /run/secrets/a/b}} | secrets={a}",
        "http: {token: '${TOKEN}'}               | envFrom[0].secretRef.name=a",
        "'' | env[0].name=HTTP_TOKEN,env[0].valueFrom.secretKeyRef.name=a",
        "'' | env[0].name=HTTP_TOKEN_FILE,env[0].value=/run/secrets/a/b"
      })
  void generatesNoTokenIfTheUserGivesOne(String http, String setting) throws Exception {
    Map<String, JsonNode> objects = render(PIPELINES + http, setting);

    assertThat(objects).isEqualTo(render(PIPELINES + http, setting));
    assertThat(objects.toString()).doesNotContain("millrace-token", "/run/millrace");
    assertThat(new Helm(folder).notes(PIPELINES + http, setting)).doesNotContain("get secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''                                          | instances=1",
        "http: {token: {file: /run/millrace/token}}  | instances=1",
        "http: {token: {file: '${HTTP_TOKEN_FILE}'}} | instances=1",
        "'' | env[0].name=HTTP_TOKEN,env[0].value=",
        "'' | env[0].name=HTTP_TOKEN_FILE,env[0].value=/run/millrace/token"
      })
  void generatesTheTokenThatThePodReads(String http, String setting) throws Exception {
    Map<String, JsonNode> objects = render(PIPELINES + http, setting);

    assertThat(objects).containsKey("Secret/millrace-token");
    assertMountsTheToken(objects, "{secretName: millrace-token}");
  }

  @Test
  void takesTheTokenFromAnExistingSecret() throws Exception {
    String setting = "token.existingSecret=logins,token.key=api.token";

    Map<String, JsonNode> objects = render(PIPELINES, setting);

    assertThat(objects).isEqualTo(render(PIPELINES, setting));
    assertMountsTheToken(objects, "{secretName: logins, items: [{key: api.token, path: token}]}");
    assertThat(new Helm(folder).notes(PIPELINES, setting))
        .contains("get secret logins -o jsonpath='{.data.api\\.token}'");
  }

  private static void assertMountsTheToken(Map<String, JsonNode> objects, String secret) {
    assertThat(pod(objects).get("volumes"))
        .contains(yaml("{name: token, secret: %s}".formatted(secret)));
    assertThat(container(objects).get("volumeMounts"))
        .contains(yaml("{name: token, mountPath: /run/millrace, readOnly: true}"));
    assertThat(container(objects).get("env"))
        .contains(yaml("{name: HTTP_TOKEN_FILE, value: /run/millrace/token}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"instances=1", "instances=3", "token.existingSecret=a,service.port=80"})
  void theValuesOfAnOlderReleaseGiveTheSameObjects(String setting) throws Exception {
    Helm reusing =
        new Helm(folder).withDefaults(Path.of("src/test/resources/chart/values-1.2.yaml"));

    Map<String, JsonNode> reused = reusing.template(PIPELINES, setting);
    Map<String, JsonNode> fresh = render(PIPELINES, setting);

    assertThat(reused.keySet()).isEqualTo(fresh.keySet());
    // Its token is random.
    fresh.remove("Secret/millrace-token");
    assertThat(reused).containsAllEntriesOf(fresh);
  }

  @Test
  void zeroInstancesKeepTheVolumeAndTheToken() throws Exception {
    String sqlite = "pipelines: [{name: a, sink: {type: sqlite, file: a.db}}]";
    Map<String, JsonNode> running = render(sqlite, "instances=1");

    Map<String, JsonNode> stopped = render(sqlite, "instances=0");

    assertThat(stopped.get("Deployment/millrace").at("/spec/replicas")).isEqualTo(yaml("0"));
    assertThat(pod(stopped)).isEqualTo(pod(running));
    assertThat(stopped)
        .containsKeys("PersistentVolumeClaim/millrace", "Secret/millrace-token")
        .containsEntry("ConfigMap/millrace", running.get("ConfigMap/millrace"));
    assertThat(new Helm(folder).notes(sqlite, "instances=0"))
        .contains("No instance runs")
        .doesNotContain("port-forward");
  }

  @Test
  void zeroInstancesKeepTheSizeAndThePolicyOfACluster() throws Exception {
    String cluster = PIPELINES + "cluster: {size: 3}";
    Map<String, JsonNode> running = render(cluster, "instances=3");

    Map<String, JsonNode> stopped = render(cluster, "instances=0");

    assertThat(stopped)
        .containsEntry("ConfigMap/millrace", running.get("ConfigMap/millrace"))
        .containsEntry("NetworkPolicy/millrace", running.get("NetworkPolicy/millrace"))
        .doesNotContainKey("PodDisruptionBudget/millrace");
  }

  @ParameterizedTest
  @CsvSource({"fullnameOverride=cdc, cdc", "nameOverride=cdc, millrace-cdc"})
  void anotherNameReachesAllObjectsAndLeavesTheSelector(String setting, String name)
      throws Exception {
    Map<String, JsonNode> objects = render(PIPELINES, setting, "persistence.enabled=true");

    assertThat(objects)
        .containsOnlyKeys(
            "Deployment/" + name,
            "Service/" + name,
            "ConfigMap/" + name,
            "PersistentVolumeClaim/" + name,
            "Secret/" + name + "-token");
    JsonNode deployment = objects.get("Deployment/" + name);
    assertThat(deployment.at("/spec/template/spec/volumes"))
        .contains(
            yaml("{name: data, persistentVolumeClaim: {claimName: %s}}".formatted(name)),
            yaml("{name: config, configMap: {name: %s}}".formatted(name)),
            yaml("{name: token, secret: {secretName: %s-token}}".formatted(name)));
    assertThat(deployment.at("/spec/selector/matchLabels"))
        .isEqualTo(
            yaml("{app.kubernetes.io/name: millrace, app.kubernetes.io/instance: millrace}"));
  }

  @Test
  void theServiceGetsItsValues() throws Exception {
    String[] settings = {
      "service.type=LoadBalancer,service.port=80,service.nodePort=30080",
      "service.loadBalancerSourceRanges={10.0.0.0/8},service.annotations.a=b,service.labels.c=d"
    };

    JsonNode service = render(PIPELINES, settings).get("Service/millrace");

    assertThat(service.at("/spec/type").asString()).isEqualTo("LoadBalancer");
    assertThat(service.at("/spec/loadBalancerSourceRanges")).isEqualTo(yaml("[10.0.0.0/8]"));
    assertThat(service.at("/spec/ports"))
        .isEqualTo(yaml("[{name: http, port: 80, targetPort: http, nodePort: 30080}]"));
    assertThat(service.at("/metadata/annotations")).isEqualTo(yaml("a: b"));
    assertThat(service.at("/metadata/labels").propertyNames())
        .contains("c", "app.kubernetes.io/name");
    assertThat(new Helm(folder).notes(PIPELINES, settings)).contains("service/millrace 3000:80");
  }

  @Test
  void thePodGetsItsPriorityImageAndArguments() throws Exception {
    String digest = "sha256:" + "0a".repeat(32);

    Map<String, JsonNode> objects =
        render(
            PIPELINES,
            "priorityClassName=high,image.tag=v1,image.digest=" + digest,
            "extraArgs={--log-json,-p,a: #b}");

    assertThat(pod(objects).get("priorityClassName").asString()).isEqualTo("high");
    assertThat(container(objects).get("image").asString()).isEqualTo("millrace@" + digest);
    assertThat(container(objects).get("args"))
        .isEqualTo(yaml("[run, /etc/millrace/millrace.yaml, --log-json, -p, 'a: #b']"));
  }

  @ParameterizedTest
  @CsvSource({"--overwrite, true", "--log-json, false"})
  void warnsOfAnOverwriteAtEveryRestart(String argument, boolean warns) throws Exception {
    String notes = new Helm(folder).notes(PIPELINES, "extraArgs={%s}".formatted(argument));

    assertThat(notes.contains("EVERY restart")).as(notes).isEqualTo(warns);
  }

  @Test
  void anInitContainerIsRestrictedUnlessItHasItsOwnContext() throws Exception {
    Map<String, JsonNode> objects =
        render(
            PIPELINES,
            "initContainers[0].name=a,initContainers[1].name=b",
            "initContainers[1].securityContext.readOnlyRootFilesystem=false");

    assertThat(pod(objects).get("initContainers").findValues("securityContext"))
        .containsExactly(
            container(objects).get("securityContext"), yaml("readOnlyRootFilesystem: false"));
  }

  @Test
  void aSpreadConstraintCountsTheReleasesPodsUnlessItHasItsOwnSelector() throws Exception {
    Map<String, JsonNode> objects =
        render(
            PIPELINES,
            "topologySpreadConstraints[0].topologyKey=zone",
            "topologySpreadConstraints[1].labelSelector.matchLabels.a=b");

    assertThat(pod(objects).get("topologySpreadConstraints").findValues("labelSelector"))
        .containsExactly(
            objects.get("Deployment/millrace").at("/spec/selector"), yaml("matchLabels: {a: b}"));
  }

  @Test
  void probesAndPrometheusUseHttpsIfThePortDoes() throws Exception {
    Map<String, JsonNode> objects =
        render(PIPELINES + "http: {tls: {certificate: a.pem}}", "monitoring.podMonitor=true");

    assertThat(container(objects).findValuesAsString("scheme")).containsOnly("HTTPS");
    assertThat(objects.get("PodMonitor/millrace").findValuesAsString("scheme"))
        .containsOnly("https");
  }

  @Test
  void rulesAndDashboardAreThoseOfThePackages() throws Exception {
    Path monitoring = Path.of("../package/monitoring");

    Map<String, JsonNode> objects =
        render(PIPELINES, "monitoring.rules=true,monitoring.dashboard=true,monitoring.labels.a=b");

    assertThat(objects.get("PrometheusRule/millrace").get("spec"))
        .isEqualTo(new YAMLMapper().readTree(monitoring.resolve("alerts.yml")));
    JsonNode dashboard = objects.get("ConfigMap/millrace-dashboard");
    assertThat(dashboard.at("/metadata/labels").propertyNames()).contains("a", "grafana_dashboard");
    assertThat(dashboard.at("/data/millrace.json").asString())
        .isEqualTo(Files.readString(monitoring.resolve("dashboard.json")));
  }
}
