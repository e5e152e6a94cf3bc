package dev.millrace.packaging.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.lab.Binaries;
import dev.millrace.lab.DeploymentTool;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Runs Helm on the chart. It sees no variable or file of the user, and so none of their clusters.
 */
final class Helm {
  /** {@code package/test} sets the property to the packed chart. */
  private static final Path CHART =
      Path.of(System.getProperty("millrace.chart", "../package/helm")).toAbsolutePath().normalize();

  private final Path folder;
  private final Path chart;

  /** Helm keeps its files in the folder, and uses the file {@code kubeconfig} there. */
  Helm(Path folder) {
    this(folder, CHART);
  }

  private Helm(Path folder, Path chart) {
    this.folder = folder;
    this.chart = chart;
  }

  /**
   * Renders as {@code helm upgrade --reuse-values} does, which replaces the defaults of the chart
   * with those of the installed release.
   */
  Helm withDefaults(Path values) throws Exception {
    Path copy = folder.resolve("chart");
    Path sources = Path.of("../package/helm");
    try (Stream<Path> files = Files.walk(sources, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(sources.relativize(file)));
      }
    }
    Files.copy(values, copy.resolve("values.yaml"), StandardCopyOption.REPLACE_EXISTING);
    return new Helm(folder, copy);
  }

  /** What Helm prints after an installation. */
  String notes(String config, String... settings) throws Exception {
    return run(List.of("install", "--dry-run=client"), config, settings).split("(?m)^NOTES:$")[1];
  }

  /** The rendered objects, each by {@code KIND/NAME}. */
  Map<String, JsonNode> template(String config, String... settings) throws Exception {
    Map<String, JsonNode> objects = new HashMap<>();
    for (String document : run(List.of("template"), config, settings).split("(?m)^---$")) {
      JsonNode object = new YAMLMapper().readTree(document);
      if (object.has("kind")) {
        objects.put(
            object.get("kind").asString() + "/" + object.at("/metadata/name").asString(), object);
      }
    }
    return objects;
  }

  void upgrade(String namespace, String config, String... settings) throws Exception {
    run(List.of("upgrade", "--install", "--namespace", namespace), config, settings);
  }

  private String run(List<String> action, String config, String... settings) throws Exception {
    Path file = Files.writeString(folder.resolve("millrace.yaml"), config);
    List<String> command = new ArrayList<>(action);
    command.addFirst(Binaries.system().tool(DeploymentTool.HELM).toString());
    command.addAll(List.of("millrace", chart.toString(), "--set-file=config=" + file));
    Stream.of(settings).forEach(setting -> command.add("--set=" + setting));
    Path errors = folder.resolve("helm.log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
    builder.environment().clear();
    builder.environment().put("HOME", folder.toString());
    builder.environment().put("KUBECONFIG", folder.resolve("kubeconfig").toString());
    Process helm = builder.start();
    String printed = new String(helm.getInputStream().readAllBytes(), UTF_8);
    if (helm.waitFor() != 0) {
      throw new IOException(Files.readString(errors));
    }
    return printed;
  }
}
