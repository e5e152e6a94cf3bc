package dev.millrace.cli.cluster;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.ClusterConfig;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.ha.roster.Roster.Instance;
import dev.millrace.ha.roster.RosterStore;
import dev.millrace.wiring.Wiring;
import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes a stopped instance from the cluster, so that its replacement can join at once. */
@Command(
    name = "remove",
    description = {
      "Removes a stopped instance, so that a new one can take its place at once.",
      "Without this command, a new instance waits for `cluster.replace_after` (default 30s)."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_USAGE,
      "3:refused because the instance is running",
      ExitCode.HELP_UNREACHABLE
    },
    footer = {
      "",
      "Example:",
      "  ./millrace cluster status -f millrace.yaml",
      "  ./millrace cluster remove 64b7f0c2 -f millrace.yaml"
    })
final class ClusterRemove implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigFileOptions options = new ConfigFileOptions();

  @Parameters(
      paramLabel = "INSTANCE",
      description = {"Id of the instance, as printed by `millrace cluster status`. Required."})
  private String id = "";

  ClusterRemove(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    ClusterConfig cluster =
        config
            .cluster()
            .orElseThrow(() ->
                CommandFailure.usage(
                    "this configuration has no cluster: set `cluster.size` or RAFT_CLUSTER_SIZE"));
    Wiring wiring = new Wiring(config);
    Collection<Instance> all = ClusterStatus.registered(wiring, cluster);
    Instance removed =
        all.stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow(() -> unknown(all));
    if (ClusterStatus.clusterView(removed, RunningInstance.patient(removed.http(), config.http()))
        .isPresent()) {
      throw new CommandFailure(
          ExitCode.RUNNING,
          "MR-RUNNING",
          "instance %s is running at %s: stop it first".formatted(id, removed.http()));
    }
    try (RosterStore store = wiring.roster(cluster)) {
      store.forget(id);
    }
    console.out().println("instance " + id + " is removed; the next new instance takes its place");
    return ExitCode.OK;
  }

  private CommandFailure unknown(Collection<Instance> all) {
    return CommandFailure.usage(
        "the cluster has no instance %s; use one of %s"
            .formatted(id, all.stream().map(Instance::id).collect(Collectors.joining(", "))));
  }
}
