package dev.millrace.cli.lab;

import dev.millrace.cli.common.Advice;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.log.LogSetup;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.LogConfig;
import dev.millrace.demo.Demo;
import dev.millrace.demo.DemoOptions;
import dev.millrace.demo.DemoServers;
import dev.millrace.demo.DemoTargets;
import dev.millrace.demo.DemoWork;
import dev.millrace.demo.WatchedPipeline;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.DemoTargetType;
import dev.millrace.lab.DemoTargetType.AddressOption;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.OrderlyEnd;
import dev.millrace.lab.Ports;
import dev.millrace.lab.ServerUnavailable;
import dev.millrace.settings.Values;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

@Command(
    name = "demo",
    description = {
      "Shows Millrace at work on temporary servers, with a live web page.",
      "Starts MongoDB and the target in a temporary folder, downloading them if necessary, and replicates a small, busy shop. For some targets, a second pipeline keeps the views orders_with_customer and revenue_by_day current. Ctrl-C runs a query in the target, stops the servers and removes their data."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:with --exit: source and target differ, or the pipeline failed",
      ExitCode.HELP_USAGE,
      "4:cannot find, download or connect to a server",
      ExitCode.HELP_SIGNAL
    },
    footer = {"", "Example:", "  ./millrace demo --documents 5000 --exit"})
public final class DemoCommand implements Callable<Integer> {
  /** Limited, because each shard needs at least one process with its own cache. */
  private static final int MAX_SHARDS = 9;

  private final Console console;
  private final DemoTargets targets = new DemoTargets();

  /** The value of {@code --sink}; null if it is missing. */
  private @Nullable String sink;

  /** The addresses of existing servers that the user has given, by option. */
  private final Map<AddressOption, String> addresses = new LinkedHashMap<>();

  @Option(
      names = "--documents",
      description = {"Different documents to write. Default: no limit; with --exit 1000."},
      paramLabel = "N")
  private int documents;

  @Option(
      names = "--preload",
      paramLabel = "M",
      description = {
        "Documents to write before replication starts, for the snapshot. Default: half of --documents, or 500."
      })
  private int preload = -1;

  @Option(
      names = "--awkward",
      description = {
        "Instead of the shop, write documents with every BSON type, extreme values and mixed types. This harder test causes warnings about columns."
      })
  private boolean awkward;

  @Option(
      names = "--rest",
      description = {"Set `document: rest`, so that tables store each value once."})
  private boolean rest;

  @Option(
      names = "--kill",
      paramLabel = "K",
      description = {
        "Kill the pipeline's process with SIGKILL and restart it this many times. Requires --exit. Default: 0."
      })
  private int kill;

  @Option(
      names = "--instances",
      paramLabel = "I",
      description = {"Number of instances, 1 or 3 to 9. --kill kills their leader. Default: 1."})
  private int instances = 1;

  @Option(
      names = "--exit",
      description = {
        "After the last write, compare all documents, print the result as one line of JSON, and exit."
      })
  private boolean exit;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = {"Writes per second; 0 is no limit. Default: 1000; with --exit 0."})
  private int rate = -1;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = {"Seed of the random documents and changes. Default: 1."})
  private long seed = 1;

  @Option(
      names = "--mongo-uri",
      description = {
        "Read from this MongoDB, in a new database that is dropped at the end. Default: a temporary one."
      },
      paramLabel = "URI")
  private @Nullable String mongoUri;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = {
        "Start a source with 1 to 9 shards. Each collection spans them, chunks move, and shard keys change. Default: a replica set."
      })
  private @Nullable Integer shards;

  @Option(
      names = "--stepdown",
      paramLabel = "EVERY",
      description = {
        "Start three MongoDB members, whose primary steps down at this interval, such as 5s. Default: never."
      })
  private @Nullable String stepdown;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description = {"Port of the web page. Default: a free port."})
  private int httpPort;

  @Option(
      names = "--servers-only",
      description = {
        "Start the servers, print the commands that run Millrace on them, and wait. The source is empty, unless --preload fills it with the shop."
      })
  private boolean serversOnly;

  @Option(
      names = "--standalone",
      description = {
        "Start a MongoDB that is not a replica set, and wait, to try `millrace check`."
      })
  private boolean standalone;

  @Option(
      names = "--uninitiated",
      description = {
        "Start a MongoDB whose replica set is not initiated, and wait, to try `millrace check --initiate`."
      })
  private boolean uninitiated;

  private DemoCommand(Console console) {
    this.console = console;
  }

  /** The command with the options of every target. */
  public static CommandLine line(Console console) {
    DemoCommand command = new DemoCommand(console);
    CommandLine line = new CommandLine(command);
    command.addOptions(line.getCommandSpec());
    return line;
  }

  private void addOptions(CommandSpec spec) {
    spec.addOption(
        option("--sink", "KIND", text -> sink = text)
            .description(
                "Target: %s. Default: %s, or %s if no server for it is at hand."
                    .formatted(
                        targets.names(any -> true),
                        targets.usual().name(),
                        targets.standIn().map(DemoTargetType::name).orElse("none")))
            .build());
    for (DemoTargetType type : targets.all()) {
      type.address()
          .ifPresent(it ->
              spec.addOption(
                  option(it.name(), it.label(), text -> addresses.put(it, text))
                      .description(it.description())
                      .build()));
    }
  }

  private static OptionSpec.Builder option(String name, String label, Consumer<String> setter) {
    return OptionSpec.builder(name)
        .paramLabel(label)
        .type(String.class)
        .setter(
            new ISetter() {
              @Override
              public <T> @Nullable T set(@Nullable T value) {
                if (value != null) {
                  setter.accept(value.toString());
                }
                return null;
              }
            });
  }

  @Override
  public Integer call() throws Exception {
    LogSetup.use(new LogConfig(LogConfig.Format.TEXT, LogConfig.Level.WARN));
    DemoTargetType target = target();
    if (exit && documents == 0) {
      documents = 1_000;
    }
    if (documents < 0) {
      throw CommandFailure.usage("--documents: found " + documents + "; expected a number above 0");
    }
    int all = documents == 0 ? 1_000 : documents;
    if (preload > all && !preloadsOnly()) {
      throw CommandFailure.usage(
          "--preload: expected at most %d, the number of documents".formatted(all));
    }
    if (kill < 0 || (kill > 0 && !exit)) {
      throw CommandFailure.usage("--kill: expected a number above 0, together with --exit");
    }
    if (instances != 1 && (instances < 3 || instances > 9)) {
      throw CommandFailure.usage("--instances: found " + instances + "; expected 1, or 3 to 9");
    }
    requireSink(
        instances == 1 || target.address().isPresent(),
        "--instances",
        targets.names(type -> type.address().isPresent()));
    requireSink(
        !rest || target.canStoreRest(), "--rest", targets.names(DemoTargetType::canStoreRest));
    try (OrderlyEnd end = OrderlyEnd.open();
        DemoServers servers = servers(target)) {
      if (preloadsOnly()) {
        try (Demo demo = new Demo(servers, work(), console.err())) {
          demo.preload();
        }
      }
      if (startsOnlyServers()) {
        return printAddressesAndWait(servers);
      }
      return run(servers, end);
    } catch (ServerUnavailable e) {
      throw new CommandFailure(ExitCode.UNREACHABLE, e.code(), e.sentence());
    }
  }

  private boolean startsOnlyServers() {
    return serversOnly || standalone || uninitiated;
  }

  /** Whether the demo fills the source, and leaves the replication to the user. */
  private boolean preloadsOnly() {
    return serversOnly && !uninitiated && preload > 0;
  }

  private DemoTargetType target() {
    DemoTargetType target =
        sink == null
            ? targets.usual()
            : targets
                .named(sink)
                .orElseThrow(() ->
                    CommandFailure.usage(
                        "--sink: found %s; expected %s"
                            .formatted(sink, targets.names(any -> true))));
    for (DemoTargetType other : targets.all()) {
      other
          .address()
          .filter(addresses::containsKey)
          .ifPresent(it -> requireSink(other.equals(target), it.name(), other.name()));
    }
    return target;
  }

  private static void requireSink(boolean isCompatible, String option, String kind) {
    if (!isCompatible) {
      throw CommandFailure.usage("%s requires --sink %s".formatted(option, kind));
    }
  }

  private int shardCount() {
    if (shards == null) {
      return 0;
    }
    if (shards < 1 || shards > MAX_SHARDS) {
      throw CommandFailure.usage(
          "--shards: found %d; expected 1 to %d".formatted(shards, MAX_SHARDS));
    }
    if (mongoUri != null || standalone || uninitiated) {
      throw CommandFailure.usage(
          "--shards starts a sharded cluster: leave out --mongo-uri, --standalone and --uninitiated");
    }
    return shards;
  }

  private Optional<Duration> stepDowns() {
    if (stepdown == null) {
      return Optional.empty();
    }
    Optional<Duration> every = Values.duration(stepdown);
    if (every.isEmpty()) {
      throw CommandFailure.usage(
          "--stepdown: found " + stepdown + "; expected a duration such as 5s");
    }
    return every;
  }

  private DemoServers servers(DemoTargetType target) {
    MongoServers.Kind mongo =
        standalone
            ? MongoServers.Kind.STANDALONE
            : uninitiated ? MongoServers.Kind.UNINITIATED : MongoServers.Kind.REPLICA_SET;
    return DemoServers.start(
        new DemoOptions(
            Optional.ofNullable(mongoUri),
            target,
            target.address().map(addresses::get),
            sink == null && instances == 1 ? targets.standIn() : Optional.empty(),
            mongo,
            shardCount(),
            stepDowns(),
            !awkward && (!startsOnlyServers() || preloadsOnly()),
            rest),
        console.err()::println);
  }

  /** Prints the servers' addresses as shell variables, and waits until the process is stopped. */
  private int printAddressesAndWait(DemoServers servers) throws InterruptedException {
    for (String line : servers.exports()) {
      console.out().println(line.replace("./millrace ", Advice.program() + " "));
    }
    console.out().flush();
    console.err().println("the servers are running; Ctrl-C stops them and removes their data");
    new CountDownLatch(1).await();
    return ExitCode.OK;
  }

  private DemoWork work() {
    return new DemoWork(
        seed,
        documents,
        preload >= 0 ? preload : (documents == 0 ? 1_000 : documents) / 2,
        rate >= 0 ? rate : exit ? 0 : 1_000,
        exit,
        kill,
        awkward);
  }

  private int run(DemoServers servers, OrderlyEnd end) throws Exception {
    try (Demo demo = new Demo(servers, work(), console.err())) {
      end.onSignal(demo::stop);
      demo.preload();
      if (demo.isStopped() || !replicate(servers, demo)) {
        if (demo.isStopped()) {
          demo.showExample();
        }
        // If a signal stopped the demo, the JVM exits with the signal's code instead of this one.
        return ExitCode.FAILED;
      }
      Comparison comparison = demo.compare();
      comparison.examples().forEach(console.err()::println);
      console.out().println(demo.report(comparison));
      demo.showExample();
      return comparison.equal() && comparison.exactlyOnceInOrder() ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private boolean replicate(DemoServers servers, Demo demo) throws InterruptedException {
    if (instances > 1) {
      return runInCluster(servers, demo);
    }
    return kill > 0 ? runInChildProcess(servers, demo) : runInThisProcess(servers, demo);
  }

  private boolean runInThisProcess(DemoServers servers, Demo demo) throws InterruptedException {
    try (RunningProgram running = RunningProgram.start(servers.file(1).at(httpPort).config())) {
      return watch(demo, WatchedPipeline.of(running.supervisors(), running.url()), () -> {});
    }
  }

  private boolean runInChildProcess(DemoServers servers, Demo demo) throws InterruptedException {
    int port = httpPort == 0 ? Ports.free() : httpPort;
    try (PipelineProcess relay = PipelineProcess.start(servers.file(1), port)) {
      return watch(demo, relay, relay::killAndStart);
    }
  }

  private boolean runInCluster(DemoServers servers, Demo demo) throws InterruptedException {
    try (PipelineProcesses relays =
        PipelineProcesses.start(servers.file(instances), instances, httpPort)) {
      return watch(demo, relays, relays::killLeaderAndStart);
    }
  }

  private boolean watch(Demo demo, WatchedPipeline pipeline, Runnable restart)
      throws InterruptedException {
    return demo.relay(pipeline, new LiveLine(pipeline, console.err()), restart);
  }
}
