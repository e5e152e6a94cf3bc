package dev.millrace.lab;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One node of OpenSearch without logins, or of Elasticsearch with logins, on loopback ports. */
public final class SearchServer extends LocalServer {
  /**
   * Elasticsearch's user with the privileges that the manual asks for, and none for the cluster.
   */
  private static final String WRITER = "millrace:lab-writer";

  private static final String ADMINISTRATOR = "admin:lab-admin";

  public enum Product {
    OPENSEARCH,
    ELASTICSEARCH
  }

  private final Product product;
  private final Path script;
  private final Path folder;
  private final List<String> flags;

  private SearchServer(Product product, Path script, Path folder, List<String> flags) {
    super(
        product == Product.OPENSEARCH ? "OpenSearch" : "Elasticsearch",
        "Address already in use",
        folder,
        folder);
    this.product = product;
    this.script = script;
    this.folder = folder;
    this.flags = flags;
  }

  /** Starts a server that is quick to start, but never becomes fast. */
  public static SearchServer start(Product product, Binaries binaries) {
    return start(product, binaries, quickFlags());
  }

  /** As {@link #start(Product, Binaries)}, but OpenSearch has its k-NN plugin. */
  static SearchServer startWithVectors(Product product, Binaries binaries) {
    return product == Product.OPENSEARCH
        ? startScript(product, binaries.openSearchWithVectors(), quickFlags())
        : start(product, binaries);
  }

  private static List<String> quickFlags() {
    return QuickJvm.flags("-Xms1g", "-Xmx1g");
  }

  /**
   * @param flags of its JVM
   * @throws ServerUnavailable when it is not found or does not get ready
   */
  public static SearchServer start(Product product, Binaries binaries, List<String> flags) {
    Path script = product == Product.OPENSEARCH ? binaries.openSearch() : binaries.elasticsearch();
    return startScript(product, script, flags);
  }

  private static SearchServer startScript(Product product, Path script, List<String> flags) {
    try {
      SearchServer server =
          new SearchServer(product, script, ServerProcess.scratchFolder("millrace-search-"), flags);
      try {
        server.startOnFreePort();
      } catch (IOException | RuntimeException e) {
        server.close();
        throw e;
      }
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  List<String> command(int port) throws IOException {
    Path home = script.resolveSibling("..").normalize();
    Path config = Files.createDirectories(folder.resolve("config"));
    Files.createDirectories(home.resolve("plugins"));
    Files.writeString(
        config.resolve("log4j2.properties"),
        """
        appender.console.type = Console
        appender.console.name = console
        rootLogger.level = warn
        rootLogger.appenderRef.console.ref = console
        """);
    String settings =
        """
        discovery.type: single-node
        network.host: 127.0.0.1
        http.port: %d
        transport.port: %d
        path: {data: '%s', logs: '%s'}
        cluster.routing.allocation.disk.threshold_enabled: false
        """
            .formatted(port, Ports.free(), data(), folder.resolve("logs"));
    // A JVM can attach an agent only if its user has a number in the namespace.
    List<String> command =
        new ArrayList<>(
            OrdinaryUser.prefix("A search server", "--map-user=65534", "--map-group=65534"));
    command.addAll(
        product == Product.OPENSEARCH
            ? openSearch(home, config, settings)
            : elasticsearch(config, settings));
    return command;
  }

  /** Without the script, which would start three further JVMs. */
  private List<String> openSearch(Path home, Path config, String settings) throws IOException {
    Files.writeString(config.resolve("opensearch.yml"), settings);
    List<String> command = new ArrayList<>(flags);
    command.addFirst(QuickJvm.java());
    // The agent confines plugins by inspecting the stack at each access to a file or socket. That
    // is much of the work of a test's server, which therefore gets only the agent's classes.
    String classPath = home + "/lib/*";
    if (Boolean.getBoolean("servers.small")) {
      classPath += File.pathSeparator + home + "/agent/*";
    } else {
      command.add("-javaagent:" + home.resolve("agent/opensearch-agent.jar"));
    }
    command.addAll(
        List.of(
            "-Djava.io.tmpdir=" + folder,
            "-Dlog4j2.disable.jmx=true",
            "-Dopensearch.path.home=" + home,
            "-Dopensearch.path.conf=" + config,
            "-cp",
            classPath,
            "org.opensearch.bootstrap.OpenSearch"));
    return command;
  }

  private List<String> elasticsearch(Path config, String settings) throws IOException {
    Path temporary = Files.createDirectories(folder.resolve("tmp"));
    Files.writeString(
        config.resolve("elasticsearch.yml"),
        settings + "xpack.security.autoconfiguration.enabled: false\n");
    // It attaches an agent to itself, which fails in a user namespace unless the JVM listens
    // already.
    Files.writeString(
        config.resolve("jvm.options"),
        String.join("\n", flags) + "\n-XX:+StartAttachListener\n-Djava.io.tmpdir=" + temporary);
    Files.write(config.resolve("users"), List.of(ADMINISTRATOR, WRITER));
    Files.write(config.resolve("users_roles"), List.of("superuser:admin", "writer:millrace"));
    Files.writeString(
        config.resolve("roles.yml"),
        "writer:\n  indices: [{names: ['*'], privileges: [read, write, manage]}]\n");
    return List.of(
        "env",
        "ES_JAVA_HOME=" + System.getProperty("java.home"),
        "ES_PATH_CONF=" + config,
        "ES_TMPDIR=" + temporary,
        script.toString());
  }

  @Override
  boolean isReady() {
    try {
      return Ports.accepts(port())
          && api()
              .call("GET _cluster/health?wait_for_status=yellow&timeout=1s")
              .containsKey("status");
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** The address for Millrace. */
  public String url() {
    return url(WRITER);
  }

  private String url(String login) {
    return "http://%s127.0.0.1:%d"
        .formatted(product == Product.OPENSEARCH ? "" : login + "@", port());
  }

  /** With all privileges. */
  public SearchApi api() {
    return new SearchApi(URI.create(url(ADMINISTRATOR)));
  }

  /** Kills it if it runs, and starts it again with the same port and data. */
  public synchronized void restart() {
    kill();
    startAgain();
  }
}
