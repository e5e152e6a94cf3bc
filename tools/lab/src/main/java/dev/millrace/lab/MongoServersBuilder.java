package dev.millrace.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds {@link MongoServers}, by default a replica set of one node. */
public final class MongoServersBuilder {
  // Far above what a test holds, far below mongod's default of half the machine.
  private static final String CACHE_GIGABYTES = "0.5";
  private static final int KEY_BYTES = 96;

  /** For tests: otherwise half of a start goes into 300 MB of journal and 33,000 sessions. */
  private static final String SMALL_ENGINE =
      "log=(file_max=8MB,prealloc=false),session_max=2000,eviction=(threads_min=1)";

  private MongoServers.Kind kind = MongoServers.Kind.REPLICA_SET;
  private int nodes = 1;
  private boolean auth;
  private boolean quickElections;
  private String setName = MongoServers.SET_NAME;
  private @Nullable Path clusterFolder;
  private @Nullable Path folder;
  private @Nullable Path binary;
  private List<String> wrapper = List.of();
  private final List<String> arguments = new ArrayList<>();
  private final Map<String, String> parameters = new LinkedHashMap<>();

  MongoServersBuilder() {
    parameters.put("enableTestCommands", "1");
    // Collecting diagnostics each second is most of an idle server's work.
    parameters.put("diagnosticDataCollectionEnabled", "false");
  }

  public MongoServersBuilder kind(MongoServers.Kind wanted) {
    kind = wanted;
    return this;
  }

  /**
   * How many nodes, 1 to 7; only a replica set may have more than one. The others replace a silent
   * primary only after a minute, so that a busy machine causes no election. For a failover, use
   * {@link MongoServers#elect} or {@link #quickElections}.
   */
  public MongoServersBuilder nodes(int count) {
    if (count < 1 || count > 7) {
      throw new IllegalArgumentException("A replica set has 1 to 7 nodes, not " + count);
    }
    nodes = count;
    return this;
  }

  /** Lets the nodes replace a dead primary in about five seconds. */
  public MongoServersBuilder quickElections() {
    quickElections = true;
    return this;
  }

  /** Requires a login. Creates {@link MongoServers#ROOT_USER}, unless the set is uninitiated. */
  public MongoServersBuilder auth() {
    auth = true;
    return this;
  }

  /** The folder for data and logs, which is kept after close. By default a temporary one. */
  public MongoServersBuilder folder(Path wanted) {
    folder = wanted;
    return this;
  }

  /** Makes it a replica set of the sharded cluster that has this folder, and shares its key. */
  MongoServersBuilder partOf(Path cluster, String name) {
    clusterFolder = cluster;
    setName = name;
    return folder(cluster.resolve(name));
  }

  /** The mongod to run; by default what {@link Binaries} finds. */
  public MongoServersBuilder binary(Path mongod) {
    binary = mongod;
    return this;
  }

  /** Runs mongod through a command that executes the words after it, such as {@code env}. */
  public MongoServersBuilder through(List<String> command) {
    wrapper = command;
    return this;
  }

  /** More arguments for mongod, as on its command line: {@code "--syncdelay", "1"}. */
  public MongoServersBuilder arguments(String... more) {
    arguments.addAll(List.of(more));
    return this;
  }

  /** A server parameter: {@code ("periodicNoopIntervalSecs", "1")}. */
  public MongoServersBuilder parameter(String name, String value) {
    parameters.put(name, value);
    return this;
  }

  /** The size of the oplog, at least 1 MB. A small oplog loses its history quickly. */
  public MongoServersBuilder oplogMegabytes(int size) {
    return arguments("--oplogSize", Integer.toString(size));
  }

  /**
   * Starts all nodes and, for a replica set, waits until one is a writable primary and the others
   * are secondaries.
   *
   * @throws ServerUnavailable when mongod is not found or does not get ready; nothing is left over
   */
  public MongoServers start() {
    if (nodes > 1 && kind != MongoServers.Kind.REPLICA_SET) {
      throw new IllegalArgumentException("Only a replica set can have several nodes");
    }
    Path mongod = binary != null ? binary : Binaries.system().mongod();
    try {
      Path scratch = folder == null ? ServerProcess.scratchFolder("millrace-mongo-") : null;
      Path base = scratch == null ? Files.createDirectories(folder()) : scratch;
      Path deployment = clusterFolder == null ? base : clusterFolder;
      List<String> command = command(mongod, deployment);
      List<MongoNode> members = new ArrayList<>();
      for (int i = 0; i < nodes; i++) {
        members.add(new MongoNode(command, base.resolve("node" + i), deployment));
      }
      MongoServers servers = new MongoServers(kind, setName, auth, members, scratch);
      try {
        servers.startAll();
        if (nodes > 1 && !quickElections) {
          servers.lengthenElectionTimeout();
        }
      } catch (IOException | RuntimeException e) {
        servers.close();
        throw e;
      }
      return servers;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path folder() {
    if (folder == null) {
      throw new IllegalStateException("No folder was given");
    }
    return folder.toAbsolutePath();
  }

  private List<String> command(Path mongod, Path base) throws IOException {
    List<String> command = new ArrayList<>(wrapper);
    command.add(mongod.toString());
    command.addAll(List.of("--bind_ip", "127.0.0.1", "--nounixsocket"));
    command.addAll(List.of("--wiredTigerCacheSizeGB", CACHE_GIGABYTES));
    if (Boolean.getBoolean("servers.small")) {
      command.addAll(List.of("--wiredTigerEngineConfigString", SMALL_ENGINE));
    }
    if (kind != MongoServers.Kind.STANDALONE) {
      command.addAll(List.of("--replSet", setName));
    }
    if (auth) {
      command.add("--auth");
      if (kind != MongoServers.Kind.STANDALONE) {
        command.addAll(List.of("--keyFile", keyFile(base).toString()));
      }
    }
    parameters.forEach(
        (name, value) -> command.addAll(List.of("--setParameter", name + "=" + value)));
    command.addAll(arguments);
    return command;
  }

  /** Creates the key with which members authenticate each other. Only its owner may read it. */
  static synchronized Path keyFile(Path base) throws IOException {
    Path file = base.resolve("key");
    if (!Files.exists(file)) {
      byte[] secret = new byte[KEY_BYTES];
      new SecureRandom().nextBytes(secret);
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(
          file, Base64.getEncoder().encodeToString(secret), StandardCharsets.US_ASCII);
    }
    return file;
  }
}
