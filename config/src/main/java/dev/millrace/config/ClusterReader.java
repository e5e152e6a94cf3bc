package dev.millrace.config;

import dev.millrace.config.ClusterConfig.Registry;
import dev.millrace.config.ClusterConfig.Tls;
import dev.millrace.internal.NumberRange;
import dev.millrace.internal.advice.Messages;
import dev.millrace.model.Namespace;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Values;
import dev.millrace.targets.Target.Obstacle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the cluster settings from the configuration file or from environment variables. */
final class ClusterReader {
  private static final String SIZE =
      "the number of instances: 1, or from 3 to 9 (with 2, both stop if one fails)";
  private static final NumberRange SIZES =
      new NumberRange(1, 9, text -> Values.integer(text, 1, 9).filter(size -> size != 2));
  private static final String ADDRESS =
      "the address at which the other instances reach this one: host or host:port";
  private static final String NAME = "a name without spaces, dots, slashes, * and >";
  private static final String TLS =
      "a directory that contains the PEM files tls.crt, tls.key and ca.crt";
  private static final Duration REPLACE_AFTER = Duration.ofSeconds(30);

  /** Reads a setting from the file or from the environment, and reports it if it is invalid. */
  private interface Settings {
    <T> Optional<T> value(String key, Function<String, Optional<T>> parser, String expected);
  }

  /** The cluster settings, each with its key in the file and its environment variable. */
  private enum Key {
    SIZE("size", "RAFT_CLUSTER_SIZE"),
    NAME("name", "RAFT_CLUSTER_NAME"),
    LOG("log", "RAFT_LOG_PATH"),
    ADDRESS("address", "RAFT_ADDRESS"),
    PORT("port", "RAFT_PORT"),
    REPLACE_AFTER("replace_after", "RAFT_REPLACE_AFTER"),
    TLS("tls", "RAFT_TLS");

    private final String inFile;
    private final String variable;

    Key(String inFile, String variable) {
      this.inFile = inFile;
      this.variable = variable;
    }
  }

  /** Reports an error that results from a combination of settings. */
  private interface Errors {
    void add(String key, String found, String expected);
  }

  private final Settings settings;
  private final Errors errors;
  private final Function<Key, String> keyName;
  private final Function<String, Optional<String>> environment;

  private ClusterReader(
      Settings settings,
      Errors errors,
      Function<Key, String> keyName,
      Function<String, Optional<String>> environment) {
    this.settings = settings;
    this.errors = errors;
    this.keyName = keyName;
    this.environment = environment;
  }

  /** Reads the {@code RAFT_…} variables; empty if this instance runs alone. */
  static Optional<ClusterConfig> read(
      Variables variables, int defaultSize, String defaultName, PipelineConfig pipeline) {
    Optional<ClusterConfig> cluster =
        new ClusterReader(variables::value, variables::fault, key -> key.variable, variables::text)
            .read(defaultSize, defaultName, List.of(pipeline));
    if (cluster.isEmpty()) {
      IgnoredSetting alone =
          IgnoredSetting.because(
              "this instance runs alone", "Unset it, or set RAFT_CLUSTER_SIZE=3");
      Stream.of(Key.values())
          .filter(key -> key != Key.SIZE && variables.text(key.variable).isPresent())
          .forEach(key -> variables.ignored(key.variable, alone));
    }
    return cluster;
  }

  /** Reads the file's section {@code cluster}; empty if this instance runs alone. */
  static Optional<ClusterConfig> read(
      Section section, Variables environment, List<PipelineConfig> pipelines) {
    Optional<ClusterConfig> cluster =
        new ClusterReader(section::value, section::fault, key -> key.inFile, environment::text)
            .read(1, "millrace", pipelines);
    if (cluster.isEmpty()) {
      IgnoredSetting alone =
          IgnoredSetting.because("this instance runs alone", "Remove it, or set `cluster.size: 3`");
      Stream.of(Key.values())
          .filter(key -> key != Key.SIZE)
          .forEach(key -> section.ignored(key.inFile, alone));
    }
    warnOfVariables(section, environment);
    section.finish();
    return cluster;
  }

  /**
   * Warns that {@code RAFT_…} variables are ignored if there is a configuration file. It does not
   * warn if the file has the matching key, which may refer to the variable, or of a cluster size of
   * 1, which is the default anyway.
   */
  private static void warnOfVariables(Section section, Variables environment) {
    for (Key key : Key.values()) {
      boolean asksForChange =
          environment
              .text(key.variable)
              .filter(it -> key != Key.SIZE || !it.equals("1"))
              .isPresent();
      if (asksForChange && !section.has(key.inFile)) {
        environment.ignored(
            key.variable,
            IgnoredSetting.because(
                "it applies only to a pipeline that variables define",
                Messages.MOVE_VARIABLE_TO_FILE.text("cluster." + key.inFile)));
      }
    }
  }

  private Optional<ClusterConfig> read(
      int defaultSize, String defaultName, List<PipelineConfig> pipelines) {
    int size = value(Key.SIZE, SIZES, SIZE).orElse(defaultSize);
    String name = value(Key.NAME, Values::simpleName, NAME).orElse(defaultName);
    Optional<Path> log = value(Key.LOG, Values::path, "a directory");
    Optional<String> address = value(Key.ADDRESS, ClusterReader::address, ADDRESS);
    int port = value(Key.PORT, Values.ports(), Values.PORT).orElse(0);
    Duration replaceAfter =
        value(Key.REPLACE_AFTER, Values::duration, Values.DURATION).orElse(REPLACE_AFTER);
    Optional<Tls> tls = value(Key.TLS, ClusterReader::tls, TLS);
    if (size == 1 || pipelines.isEmpty()) {
      return Optional.empty();
    }
    pipelines.forEach(this::requireSharedStorage);
    return Optional.of(
        new ClusterConfig(
            size,
            name,
            log.orElseGet(this::defaultLogFolder),
            address,
            port,
            replaceAfter,
            tls,
            registry(pipelines)));
  }

  private void requireSharedStorage(PipelineConfig pipeline) {
    Optional<Obstacle> local =
        pipeline.checkpoint() instanceof CheckpointConfig.File
                || (pipeline.checkpoint() instanceof CheckpointConfig.InSink in
                    && in.earlier().orElse(null) instanceof CheckpointConfig.File)
            ? Optional.of(Obstacle.LOCAL_FILE)
            : Optional.empty();
    local
        .or(() -> pipeline.target().traits().againstSeveralInstances())
        .ifPresent(obstacle ->
            errors.add(
                keyName.apply(Key.SIZE),
                "several instances, but pipeline %s %s"
                    .formatted(pipeline.name(), obstacle.reason()),
                "1, or " + obstacle.instead()));
  }

  private <T> Optional<T> value(Key key, Function<String, Optional<T>> parser, String expected) {
    return settings.value(keyName.apply(key), parser, expected);
  }

  private static Optional<String> address(String text) {
    // Kubernetes gives a pod its IPv6 address without brackets.
    boolean isBareIpv6 = text.matches("([0-9a-fA-F]{0,4}:){2,7}[0-9a-fA-F]{0,4}");
    return Optional.of(isBareIpv6 ? "[" + text + "]" : text)
        .filter(t -> t.matches("(\\[[0-9a-fA-F:]+]|[^\\s:/\\[\\]]+)(:\\d{1,5})?"));
  }

  /** Finds the PEM files in a folder, by the names that they have in a Kubernetes TLS secret. */
  private static Optional<Tls> tls(String folder) {
    Tls tls =
        new Tls(Path.of(folder, "tls.crt"), Path.of(folder, "tls.key"), Path.of(folder, "ca.crt"));
    return Optional.of(tls)
        .filter(it ->
            Files.isReadable(it.certificate())
                && Files.isReadable(it.key())
                && Files.isReadable(it.authority()));
  }

  /**
   * The Raft log is in the user's cache folder by default: its loss affects elections, but no
   * replicated data.
   */
  private Path defaultLogFolder() {
    return environment
        .apply("XDG_CACHE_HOME")
        .map(Path::of)
        .or(() -> environment.apply("HOME").map(home -> Path.of(home, ".cache")))
        .orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")))
        .resolve("millrace")
        .resolve("raft");
  }

  /**
   * Instances register in the checkpoint collection of the first pipeline that may store its
   * position in the source. If none does, they use the default collection in the first pipeline's
   * source.
   */
  static Registry registry(List<PipelineConfig> pipelines) {
    for (PipelineConfig pipeline : pipelines) {
      Optional<Namespace> collection = pipeline.checkpoint().collectionInSource();
      if (collection.isPresent()) {
        return new Registry(pipeline.source().uri(), collection.get());
      }
    }
    SourceConfig first = pipelines.getFirst().source();
    return new Registry(
        first.uri(),
        new Namespace(
            first.database().orElse(PipelineReader.DEFAULT_DATABASE), Variables.DEFAULT_POSITIONS));
  }
}
