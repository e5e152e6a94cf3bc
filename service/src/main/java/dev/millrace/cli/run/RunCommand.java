package dev.millrace.cli.run;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.OutOfMemoryExit;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.common.StopDeadline;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.VariablesProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "run",
    description = {
      "Runs the pipelines until Ctrl-C or SIGTERM.",
      "Each pipeline delivers a snapshot of the existing documents (without a file, only if MONGO_SNAPSHOT is true), then every change. Try `millrace check` first."
    },
    exitCodeList = {
      "0:every pipeline has `snapshot: only`, and all snapshots are complete",
      "1:a pipeline failed or a collection does not exist, and every pipeline has `snapshot: only` or writes to stdout",
      ExitCode.HELP_USAGE,
      ExitCode.HELP_OUT_OF_MEMORY,
      ExitCode.HELP_SIGNAL
    })
public final class RunCommand implements Callable<Integer> {
  private static final List<String> FOOTER_START =
      List.of(
          "",
          "If a pipeline fails, the process keeps running. `millrace status`, the log and the web page show the error, and /health/ready returns 503. Logs go to stderr.",
          "",
          "With SOURCE TARGET, it equals `copy --follow`.",
          "",
          "Environment variables, without a configuration file:",
          "  MONGO_URI  Connection string; the database in its path is replicated. Required.",
          "  MONGO_WATCH_COLLECTIONS  Collections, separated by commas; * matches any text. Default: all.",
          "  MONGO_WATCH_OPERATIONS  Operations, separated by commas; also create, drop, rename, dropDatabase. Default: insert,update,replace,delete.",
          "  MONGO_SNAPSHOT  true: deliver existing documents first. Default: false, only changes.",
          "  MONGO_COMMIT_POINTS  true: publish a message whenever all collections are consistent. Default: false.",
          "  MONGO_RESUME_TOKENS_COLLECTION  Collection that stores the resume position. Default: cs_resume_tokens.");

  private static final List<String> FOOTER_END =
      List.of(
          "  HTTP_PORT  Port of the web page, health checks and HTTP API on all interfaces; 0 uses a free port. Default: 3000.",
          "  HTTP_TOKEN  Bearer token for HTTP requests that change something, or that read documents, _ids and error messages. Also used with a file that has no http.token. Default: a random one, in a file that only this user can read.",
          "  HTTP_TLS_CERTIFICATE  PEM file with the certificate for HTTPS. Default: no encryption.",
          "  HTTP_TLS_KEY  PEM file with its key. Default: the certificate's file.",
          "  HTTP_TLS_KEY_PASSWORD  Password of an encrypted key. Default: none.",
          "  HTTP_TLS_CA  PEM file with the authority of other instances' certificates. Default: Java's authorities.",
          "  HTTP_TLS_SERVER_NAME  Name in the certificate by which other machines call this instance. Default: its IP address.",
          "  RAFT_CLUSTER_SIZE  Number of instances: 1, or 3 to 9. Default: 3.",
          "  RAFT_CLUSTER_NAME  Name of the cluster. Default: the stream's name.",
          "  RAFT_LOG_PATH  Folder for the id and the votes of this instance. Default: ~/.cache/millrace/raft.",
          "  RAFT_ADDRESS  Host, or host:port, where the other instances reach this one. Default: the address from which this machine connects to MongoDB.",
          "  RAFT_PORT  Port for the other instances. Default: the port of the last start, or a free one.",
          "  RAFT_REPLACE_AFTER  Time after which a new instance can replace one that does not answer. Default: 30s.",
          "  RAFT_TLS  Folder with tls.crt, tls.key and ca.crt, for TLS between instances. Default: no TLS.",
          "For a secret, add _FILE to the name to read it from a file: MONGO_URI_FILE, HTTP_TOKEN_FILE.",
          "",
          "Example:",
          "  ./millrace run millrace.yaml",
          "");

  /** The time to stop the cluster and HTTP, in addition to {@code limits.stop_within}. */
  private static final Duration STOP_MARGIN = Duration.ofSeconds(15);

  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.Any();

  @Option(
      names = "--overwrite",
      description =
          "At this start, accept another, a restored or an emptied MongoDB, take over the tables of other pipelines and programs, and make the tables equal to the source: DELETE the rows whose documents it lacks. Only for one pipeline, outside a cluster; beside a running instance or cluster, use `millrace start --overwrite`.")
  private boolean overwrite;

  private RunCommand(Console console) {
    this.console = console;
  }

  /** Builds the command. Its help also lists the environment variables of the default target. */
  public static CommandLine line(Console console) {
    CommandLine line = new CommandLine(new RunCommand(console));
    List<String> footer = new ArrayList<>(FOOTER_START);
    Optional<VariablesProfile> profile =
        ConfigReader.profiles().stream().filter(VariablesProfile::isDefault).findFirst();
    profile.ifPresent(it -> it.help().forEach(variable -> footer.add("  " + variable)));
    footer.addAll(FOOTER_END);
    profile.ifPresent(it -> {
      footer.add("Example without a file, for one instance:");
      it.example().forEach(typed -> footer.add("  " + typed));
    });
    line.getCommandSpec().usageMessage().footer(footer.toArray(String[]::new));
    return line;
  }

  @Override
  public Integer call() {
    MillraceConfig config = options.loadEvenIfUnused(console, LogConfig.Level.TRACE);
    PipelineSelection selection = new PipelineSelection(pipelineOption.pipeline());
    MillraceConfig selected = selection.atStart(config);
    return run(
        overwrite ? overwriting(selected) : selected,
        () -> selection.atReload(options.read(console)));
  }

  static MillraceConfig overwriting(MillraceConfig config) {
    if (config.pipelines().size() > 1) {
      throw CommandFailure.usage(
          "--overwrite DELETES rows, so it applies to one pipeline only: name that with --pipeline");
    }
    // A follower would keep the request until it leads, which can be weeks later.
    if (config.cluster().isPresent()) {
      throw CommandFailure.usage(
          "this --overwrite needs a single instance: start the cluster without it, and then run `millrace start --overwrite`");
    }
    return config.with(List.of(config.pipelines().getFirst().overwriting(Set.of())));
  }

  /**
   * Runs the pipelines until they end or the process is stopped.
   *
   * @param configReader reads the current configuration, for a reload
   * @return the exit code
   */
  static int run(MillraceConfig config, Supplier<ConfigResult> configReader) {
    OutOfMemoryExit.useExitCode(ExitCode.OUT_OF_MEMORY);
    RunningProgram running = RunningProgram.start(config, configReader);
    Runnable stop =
        () -> {
          StopDeadline deadline = StopDeadline.start(running.stopWithin().plus(STOP_MARGIN));
          running.close();
          deadline.confirmStopped();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop, "millrace-stop"));
    SnapshotWatch watch = SnapshotWatch.start(running.supervisors());
    try {
      return running.await() ? ExitCode.OK : ExitCode.FAILED;
    } finally {
      watch.close();
    }
  }
}
