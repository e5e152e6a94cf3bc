package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the programs of the servers, or fetches them into the cache ({@code
 * $XDG_CACHE_HOME/millrace} or {@code ~/.cache/millrace}). Thread-safe; the first call on a machine
 * may download 100 MB.
 */
public final class Binaries {
  /** The oldest version that is accepted from {@code PATH}. */
  public static final Version OLDEST_MONGOD = new Version(6, 0, 0);

  /** The first mongod that splits large change events. */
  public static final Version SPLITS_EVENTS = new Version(6, 0, 9);

  /** The first nats-server whose atomic batches may carry message ids. */
  public static final Version ATOMIC_BATCHES = new Version(2, 12, 1);

  /** The oldest installed version that is accepted. */
  public static final Version OLDEST_POSTGRES = new Version(14, 0, 0);

  private static final Path DEBIAN_POSTGRES = Path.of("/usr/lib/postgresql");
  private static final Duration VERSION_DEADLINE = Duration.ofSeconds(30);

  private final Host host;

  /**
   * @param environment the variables to read, usually {@link System#getenv()}
   * @param progress gets a line when something is fetched, on the calling thread
   */
  public Binaries(Map<String, String> environment, Consumer<String> progress) {
    this(new Host(environment, Host.thisPlatform(), progress));
  }

  Binaries(Host host) {
    this.host = host;
  }

  /** Uses this process's environment, and reports progress on standard error. */
  public static Binaries system() {
    return new Binaries(System.getenv(), line -> System.err.println("lab: " + line));
  }

  /**
   * As {@link #mongodPreferring}. The system property {@code mongod.preferred} names the version.
   */
  public Path mongod() {
    return mongodPreferring(System.getProperty("mongod.preferred", ""));
  }

  /**
   * The mongod that the user has chosen with the system property {@code mongod.version} or with
   * {@code MONGOD}. Without a choice it is conda-forge's, else any supported one on {@code PATH} or
   * in the cache.
   *
   * @param preferred the version to fetch, such as {@code 8.0}; if empty, the default one
   * @throws ServerUnavailable when there is none
   */
  public Path mongodPreferring(String preferred) {
    return mongod(System.getProperty("mongod.version", ""), preferred);
  }

  /**
   * A mongod: {@code MONGOD}, else conda-forge's, else one on {@code PATH} or in the cache.
   *
   * @param version such as {@code 8.0}; no other is returned. If empty, the default one is fetched,
   *     and any supported version that is installed will do.
   * @throws ServerUnavailable when there is none
   */
  public Path mongod(String version) {
    return mongod(version, "");
  }

  Path mongod(String required, String preferred) {
    Predicate<Path> fits = fits(required, OLDEST_MONGOD);
    String fetched = required.isEmpty() ? preferred : required;
    return host.programNamedBy("MONGOD")
        .filter(named -> required.isEmpty() || fits.test(named))
        .orElseGet(() ->
            Host.fetchedOrInstalled(
                () ->
                    MongoPackage.of(fetched.isEmpty() ? MongoPackage.DEFAULT_VERSION : fetched)
                        .mongod(host),
                Stream.concat(host.onPath("mongod"), MongoPackage.cached(host)).filter(fits),
                "MongoDB " + described(required, OLDEST_MONGOD),
                "put mongod on PATH or set MONGOD to its path"));
  }

  /**
   * The mongos that belongs to a mongod.
   *
   * @throws ServerUnavailable when there is none
   */
  static Path mongosBeside(Path mongod) throws IOException {
    return Stream.of(mongod, mongod.toRealPath())
        .map(program -> program.resolveSibling("mongos"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() ->
            new ServerUnavailable(
                ServerUnavailable.NOT_FOUND,
                "Install mongos beside %s, because a sharded cluster needs it.".formatted(mongod)));
  }

  /** A mongod that splits change events over 16 MB: {@code MONGOD_NEW}, else {@link #mongod()}. */
  public Optional<Path> mongodThatSplits() {
    return host.programNamedBy("MONGOD_NEW")
        .or(() -> Optional.of(mongod()).filter(fits("", SPLITS_EVENTS)));
  }

  /** The nats-server of the version that the system property {@code nats.version} names, if any. */
  public Path natsServer() {
    return natsServer(System.getProperty("nats.version", ""));
  }

  /**
   * A nats-server: {@code NATS_SERVER}, else one on {@code PATH}, else built by Go.
   *
   * @param version such as {@code 2.14.0}; no other is returned. If empty, any with atomic batches.
   * @throws ServerUnavailable when there is none
   */
  public Path natsServer(String version) {
    return installedNatsServer(version)
        .orElseGet(() ->
            Host.fetchedOrInstalled(
                () ->
                    NatsBuild.natsServer(
                        host, version.isEmpty() ? NatsBuild.DEFAULT_VERSION : version),
                Stream.empty(),
                "nats-server " + described(version, ATOMIC_BATCHES),
                "put it on PATH or set NATS_SERVER to its path"));
  }

  /** Whether this machine must compile nats-server before it can start one, which takes minutes. */
  public boolean mustCompileNatsServer() {
    return NatsBuild.wouldCompile(host) && installedNatsServer("").isEmpty();
  }

  private Optional<Path> installedNatsServer(String version) {
    Predicate<Path> fits = fits(version, ATOMIC_BATCHES);
    return host.programNamedBy("NATS_SERVER")
        .filter(named -> version.isEmpty() || fits.test(named))
        .or(() -> host.onPath("nats-server").filter(fits).findFirst());
  }

  private static Predicate<Path> fits(String version, Version oldest) {
    return Host.hasVersion(
        found -> version.isEmpty() ? found.isAtLeast(oldest) : found.matches(version));
  }

  private static String described(String version, Version oldest) {
    return version.isEmpty() ? oldest + " or newer" : version;
  }

  /**
   * A nats-server without atomic batches, for tests of the older protocol: {@code NATS_SERVER_OLD},
   * else one on {@code PATH} or in the {@code sbin} folders where Debian puts it. Never fetched.
   */
  public Optional<Path> natsServerOld() {
    Optional<Path> named = host.programNamedBy("NATS_SERVER_OLD");
    if (named.isPresent()) {
      return named;
    }
    return Stream.concat(
            host.onPath("nats-server"),
            Stream.of("/usr/sbin", "/usr/local/sbin").map(folder -> Path.of(folder, "nats-server")))
        .filter(Files::isExecutable)
        .filter(Host.hasVersion(version -> !version.isAtLeast(ATOMIC_BATCHES)))
        .findFirst();
  }

  /**
   * The {@code postgres} of a PostgreSQL, with its {@code initdb} beside it: in the folder {@code
   * POSTGRES_BIN}, else conda-forge's, else on {@code PATH} or where Debian puts it.
   *
   * @throws ServerUnavailable when there is none
   */
  public Path postgres() {
    return postgresInFolder("POSTGRES_BIN")
        .orElseGet(() ->
            Host.fetchedOrInstalled(
                () -> CondaPackage.POSTGRES.program(host, "postgres"),
                Stream.concat(host.onPath("postgres"), debianPostgres())
                    .filter(binary -> Files.isExecutable(binary.resolveSibling("initdb")))
                    .filter(fits("", OLDEST_POSTGRES)),
                "PostgreSQL " + OLDEST_POSTGRES.major() + " or newer",
                "put postgres on PATH or set POSTGRES_BIN to its folder"));
  }

  /**
   * The {@code postgres} of a PostgreSQL 18 with pgvector and PostGIS: in the folder {@code
   * POSTGRES_18_BIN}, else conda-forge's.
   *
   * @return empty if the variable is not set, and conda-forge's cannot be fetched here
   */
  public Optional<Path> postgres18() {
    return postgresInFolder("POSTGRES_18_BIN")
        .or(() -> {
          try {
            return Optional.of(CondaPackage.POSTGRES_WITH_EXTENSIONS.program(host, "postgres"));
          } catch (IOException e) {
            host.progress().accept("cannot fetch PostgreSQL 18: " + e.getMessage());
            return Optional.empty();
          }
        });
  }

  /**
   * The folder with the jars of a Kafka broker: {@code libs} in {@code KAFKA_HOME}, else the cache,
   * else fetched by Maven.
   *
   * @throws ServerUnavailable when there is none
   */
  public Path kafka() {
    return kafkaHome().orElseGet(() -> jars(MavenJars.BROKER));
  }

  /**
   * The folder with the jars of a worker of Kafka Connect: {@code libs} in {@code KAFKA_HOME}, else
   * the cache, else fetched by Maven.
   *
   * @throws ServerUnavailable when there is none
   */
  public Path kafkaConnect() {
    return kafkaHome().orElseGet(() -> jars(MavenJars.WORKER));
  }

  /** conda-forge's build of the tool, else one on {@code PATH}. */
  public Path tool(DeploymentTool tool) {
    return Host.fetchedOrInstalled(
        () -> tool.source().program(host, tool.program()),
        host.onPath(tool.program()),
        tool.program(),
        "put it on PATH");
  }

  /** The home of a JDK 21, for programs that fail on a newer one. */
  public Path jdk21() throws IOException {
    return CondaPackage.JDK_21.program(host, "java").resolveSibling("../lib/jvm").normalize();
  }

  /** SeaweedFS: {@code WEED}, else conda-forge's, else one on {@code PATH}. */
  Path seaweedFs() {
    return host.programNamedBy("WEED")
        .orElseGet(() ->
            Host.fetchedOrInstalled(
                () -> CondaPackage.SEAWEEDFS.program(host, "weed"),
                host.onPath("weed"),
                "SeaweedFS",
                "put weed on PATH or set WEED to its path"));
  }

  /** The script {@code bin/opensearch}: {@code OPENSEARCH}, else conda-forge's. */
  Path openSearch() {
    return host.programNamedBy("OPENSEARCH")
        .orElseGet(() ->
            Host.fetchedOrInstalled(
                () ->
                    CondaPackage.OPENSEARCH
                        .program(host, "opensearch")
                        .resolveSibling("../libexec/opensearch/bin/opensearch")
                        .normalize(),
                Stream.empty(),
                "OpenSearch 3 without plugins",
                "set OPENSEARCH to the path of its bin/opensearch"));
  }

  /** As {@link #openSearch}, but conda-forge's gets the k-NN plugin, in a copy of its folder. */
  Path openSearchWithVectors() {
    return host.programNamedBy("OPENSEARCH")
        .orElseGet(() ->
            Host.fetchedOrInstalled(
                this::installVectorPlugin,
                Stream.empty(),
                "OpenSearch 3 with only its k-NN plugin",
                "set OPENSEARCH to the path of its bin/opensearch"));
  }

  private Path installVectorPlugin() throws IOException {
    Path plain = openSearch().resolveSibling("..").normalize();
    MavenZip plugin = MavenZip.OPENSEARCH_KNN;
    return host.cache()
        .installed(
            plugin.fileName(),
            "home/bin/opensearch",
            "fetching " + plugin.requirement(),
            folder -> {
              Folders.copy(plain, folder.resolve("home"));
              plugin.installIn(folder.resolve("home/plugins"), host);
            });
  }

  /**
   * The script {@code bin/elasticsearch}: {@code ELASTICSEARCH}, else Elastic's build for tests.
   */
  Path elasticsearch() {
    return host.programNamedBy("ELASTICSEARCH")
        .orElseGet(() ->
            Host.fetchedOrInstalled(
                () -> MavenZip.ELASTICSEARCH.server(host),
                Stream.empty(),
                "Elasticsearch 8",
                "set ELASTICSEARCH to the path of its bin/elasticsearch"));
  }

  /** The folder with these jars, from the cache or else fetched by Maven. */
  public Path mavenJars(MavenJars wanted) throws IOException {
    return wanted.fetch(host.tool("mvn"), host.cache());
  }

  private Optional<Path> kafkaHome() {
    String home = host.variable("KAFKA_HOME");
    if (home.isEmpty()) {
      return Optional.empty();
    }
    Path jars = Path.of(home, "libs").toAbsolutePath();
    if (!Files.isDirectory(jars)) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_FOUND,
          "KAFKA_HOME is %s, but this folder has no folder libs: correct or unset it."
              .formatted(home));
    }
    return Optional.of(jars);
  }

  private Path jars(MavenJars wanted) {
    Path cached = wanted.folderIn(host.cache().folder());
    if (Files.isDirectory(cached)) {
      return cached;
    }
    try {
      return wanted.fetch(host.tool("mvn"), host.cache());
    } catch (IOException e) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_FOUND,
          "Found no Kafka. Set KAFKA_HOME to the folder of one of version %s or newer, or put mvn on PATH and let it reach a Maven repository (it failed: %s)."
              .formatted(MavenJars.KAFKA, e.getMessage()),
          e);
    }
  }

  /**
   * The command of a program in Python, installed into the cache when first asked for. Not checked
   * by content, so for tests and comparisons only.
   *
   * @throws ServerUnavailable when it cannot be installed; the message says what is missing
   */
  public Path python(PythonProgram program) {
    try {
      return program.install(host.tool("python3"), host.cache());
    } catch (IOException e) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_FOUND,
          "Cannot install %s: %s.".formatted(program.requirement(), e.getMessage()),
          e);
    }
  }

  /**
   * The version a mongod, nats-server or postgres prints when run with {@code --version}.
   *
   * @throws ServerUnavailable when it does not run or prints none
   */
  public static Version version(Path binary) {
    try {
      Processes.Result result =
          Processes.run(List.of(binary.toString(), "--version"), VERSION_DEADLINE);
      if (result.status() == 0) {
        return Version.in(result.output());
      }
      throw new IOException("exit status " + result.status() + ": " + result.output());
    } catch (IOException | IllegalArgumentException e) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_STARTED, binary + " --version failed: " + e.getMessage(), e);
    }
  }

  private Optional<Path> postgresInFolder(String variable) {
    String value = host.variable(variable);
    if (value.isEmpty()) {
      return Optional.empty();
    }
    Path folder = Path.of(value);
    for (String name : List.of("postgres", "initdb")) {
      if (!Files.isExecutable(folder.resolve(name))) {
        throw new ServerUnavailable(
            ServerUnavailable.NOT_FOUND,
            "%s is %s, but this folder has no executable file %s: correct or unset it."
                .formatted(variable, value, name));
      }
    }
    return Optional.of(folder.resolve("postgres").toAbsolutePath());
  }

  /** Debian keeps servers of several versions side by side, and none of them on the path. */
  private static Stream<Path> debianPostgres() {
    try (Stream<Path> versions = Files.list(DEBIAN_POSTGRES)) {
      return versions
          .sorted(Comparator.reverseOrder())
          .map(version -> version.resolve("bin/postgres"))
          .toList()
          .stream();
    } catch (IOException e) {
      return Stream.empty();
    }
  }
}
