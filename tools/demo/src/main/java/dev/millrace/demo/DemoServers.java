package dev.millrace.demo;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.DemoPlace;
import dev.millrace.lab.DemoTarget;
import dev.millrace.lab.DemoTargetType;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ServerProcess;
import dev.millrace.lab.ServerUnavailable;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.model.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The source and target of one demo. Closing stops the servers that the demo started and deletes
 * their folders. On the user's servers, it deletes only what the demo created.
 */
public final class DemoServers implements AutoCloseable {
  private static final String TOKENS = "cs_resume_tokens";

  private final Deque<AutoCloseable> closing;
  private final Path folder;
  private final String mongoUri;
  private final Optional<ShardedCluster> cluster;
  private final String database;
  private final DemoTarget sink;
  private final Optional<DemoTarget> viewSink;
  private final Optional<StepDowns> stepDowns;

  private DemoServers(
      Deque<AutoCloseable> closing,
      Path folder,
      String mongoUri,
      Optional<ShardedCluster> cluster,
      String database,
      DemoTarget sink,
      Optional<DemoTarget> viewSink,
      Optional<StepDowns> stepDowns) {
    this.closing = closing;
    this.folder = folder;
    this.mongoUri = mongoUri;
    this.cluster = cluster;
    this.database = database;
    this.sink = sink;
    this.viewSink = viewSink;
    this.stepDowns = stepDowns;
  }

  /**
   * Starts the servers, and downloads them first if necessary.
   *
   * @param progress receives messages about slow steps
   * @throws ServerUnavailable if a server cannot be found or started
   * @throws MillraceException if a server of the user cannot be reached
   */
  public static DemoServers start(DemoOptions options, Consumer<String> progress) {
    // A random suffix protects existing data on the user's servers.
    String suffix =
        options.given()
            ? "_" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt())
            : "";
    String database = "demo" + suffix;
    Binaries binaries = new Binaries(System.getenv(), progress);
    Deque<AutoCloseable> closing = new ArrayDeque<>();
    List<MongoServers> started = new ArrayList<>();
    try {
      Path folder = folder(closing);
      Optional<ShardedCluster> cluster =
          options.shards() == 0
              ? Optional.empty()
              : Optional.of(startShards(binaries, options, started, closing));
      String mongoUri =
          options
              .mongoUri()
              .map(uri -> given(uri, database, options.kind(), closing))
              .or(() -> cluster.map(ShardedCluster::uri))
              .orElseGet(() -> startMongo(binaries, options, started, closing));
      DemoPlace place =
          new DemoPlace(
              binaries,
              folder,
              database,
              !options.given(),
              options.hasShop(),
              options.storesRest(),
              options.nodes(),
              started::add);
      DemoTarget sink = target(options, place, progress);
      closing.push(sink.end());
      Optional<StepDowns> stepDowns =
          options.stepDowns().map(every -> new StepDowns(started, every));
      stepDowns.ifPresent(closing::push);
      Optional<DemoTarget> viewSink = options.hasShop() ? sink.forViews() : Optional.empty();
      return new DemoServers(
          closing, folder, mongoUri, cluster, database, sink, viewSink, stepDowns);
    } catch (RuntimeException e) {
      closeAll(closing);
      throw e;
    }
  }

  private static Path folder(Deque<AutoCloseable> closing) {
    try {
      Path made = ServerProcess.scratchFolder("millrace-demo-");
      closing.push(() -> ServerProcess.removeScratch(made));
      return made;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String startMongo(
      Binaries binaries,
      DemoOptions options,
      List<MongoServers> started,
      Deque<AutoCloseable> closing) {
    MongoServers.Kind kind = options.kind();
    MongoServers mongo =
        MongoServers.builder()
            .binary(binaries.mongod())
            .kind(kind)
            .nodes(options.nodes())
            .quickElections()
            .start();
    closing.push(mongo);
    started.add(mongo);
    return kind == MongoServers.Kind.REPLICA_SET ? mongo.uri() : mongo.directUri(0);
  }

  private static ShardedCluster startShards(
      Binaries binaries,
      DemoOptions options,
      List<MongoServers> started,
      Deque<AutoCloseable> closing) {
    ShardedCluster cluster =
        ShardedCluster.builder()
            .binary(binaries.mongod())
            .shards(options.shards())
            .members(options.nodes())
            .quickElections()
            .start();
    closing.push(cluster);
    IntStream.range(0, options.shards()).mapToObj(cluster::shard).forEach(started::add);
    return cluster;
  }

  private static String given(
      String uri, String database, MongoServers.Kind kind, Deque<AutoCloseable> closing) {
    if (kind == MongoServers.Kind.REPLICA_SET) {
      closing.push(() -> drop(uri, database));
    }
    return uri;
  }

  private static void drop(String uri, String database) {
    try (MongoClient client = MongoClients.create(uri)) {
      client.getDatabase(database).drop();
    }
  }

  private static DemoTarget target(
      DemoOptions options, DemoPlace place, Consumer<String> progress) {
    if (options.targetAddress().isPresent()) {
      return options.target().use(options.targetAddress().get(), place);
    }
    // A user who wants to see the shop, and has chosen no target, should not wait for a compiler.
    if (options.hasShop()
        && options.instead().isPresent()
        && options.target().mustBeCompiled(place.binaries())) {
      DemoTarget other = options.instead().get().start(place);
      progress.accept(
          "the target is the %s; --sink %s first compiles its server, which takes a minute or two"
              .formatted(other.title(), options.target().name()));
      return other;
    }
    try {
      return options.target().start(place);
    } catch (ServerUnavailable e) {
      DemoTargetType instead = options.instead().orElseThrow(() -> e);
      DemoTarget other = instead.start(place);
      progress.accept(
          "cannot start a server of %s, so the target is the %s: %s"
              .formatted(options.target().name(), other.title(), e.getMessage()));
      return other;
    }
  }

  /** Returns shell commands that export the servers' addresses. */
  public List<String> exports() {
    String source = mongoUri.replaceFirst("(mongodb://[^/]+)/?", "$1/" + database);
    return Stream.concat(
            Stream.of(
                DemoTarget.export("MONGO_URI", source),
                DemoTarget.export("MONGO_SNAPSHOT", "true")),
            sink.exports().stream())
        .toList();
  }

  /**
   * Writes the configuration of a pipeline for the collections, and one for the view if any.
   *
   * @param instances the size of the cluster
   */
  public DemoFile file(int instances) {
    return DemoFile.write(folder, instances, database, mongoUri, sink, viewSink);
  }

  /** Names the target in messages: {@code JetStream stream cs}. */
  public String sinkName() {
    return sink.title();
  }

  /** Names the target of the shop's view. Empty if the demo has no view. */
  Optional<String> viewSinkName() {
    return viewSink.map(DemoTarget::title);
  }

  /** How often a primary stepped down. */
  int stepDowns() {
    return stepDowns.map(StepDowns::done).orElse(0);
  }

  /** The source, if it is a sharded cluster that was started here. */
  Optional<ShardedCluster> cluster() {
    return cluster;
  }

  /** A client of the source; the caller closes it. */
  public MongoClient client() {
    return MongoClients.create(mongoUri);
  }

  public String database() {
    return database;
  }

  Optional<String> example() throws Exception {
    return sink.example().map(it -> sink.exampleTitle() + ":\n\n" + it);
  }

  /**
   * Reads the sink back and compares it with the source.
   *
   * @param client of the source
   */
  public Comparison compare(MongoClient client) throws Exception {
    return Comparison.compare(
        client,
        database,
        List.of(),
        Stream.concat(Stream.of(TOKENS), ShopViews.NAMES.stream()).toList(),
        sink.read());
  }

  /** As {@link #compare}, for the shop's view. Empty if the demo has no view. */
  Optional<Comparison> compareView(MongoClient client) throws Exception {
    if (viewSink.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Comparison.compare(client, database, ShopViews.NAMES, List.of(), viewSink.get().read()));
  }

  @Override
  public void close() {
    closeAll(closing);
  }

  private static void closeAll(Deque<AutoCloseable> closing) {
    while (!closing.isEmpty()) {
      try {
        closing.pop().close();
      } catch (Exception e) {
        System.getLogger("dev.millrace.demo")
            .log(
                System.Logger.Level.WARNING,
                "could not remove all temporary data: " + e.getMessage());
      }
    }
  }
}
