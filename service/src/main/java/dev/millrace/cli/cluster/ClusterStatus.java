package dev.millrace.cli.cluster;

import dev.millrace.api.InstanceInfo.Cluster;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.Table;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.ClusterConfig;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.ha.roster.Roster;
import dev.millrace.ha.roster.Roster.Instance;
import dev.millrace.ha.roster.RosterStore;
import dev.millrace.model.MillraceException;
import dev.millrace.wiring.Wiring;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "status",
    description = "Shows each instance of the cluster, and which one is the leader.",
    exitCodeList = {
      "0:the cluster has a leader",
      "1:the cluster has no leader",
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace cluster status millrace.yaml"})
final class ClusterStatus implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();

  ClusterStatus(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    if (config.cluster().isEmpty()) {
      console.out().println("This configuration has no cluster: one instance runs alone.");
      return ExitCode.OK;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("INSTANCE", "HTTP", "ADDRESS", "ELECTION", "LOG", "ROLE"));
    boolean leads = false;
    for (Instance member : registered(new Wiring(config), config.cluster().get())) {
      Optional<Cluster> clusterView = Optional.empty();
      String role;
      try {
        clusterView = clusterView(member, RunningInstance.quick(member.http(), config.http()));
        role = clusterView.map(Cluster::role).orElse("no answer");
      } catch (MillraceException e) {
        console.err().println(e.failure().code() + ": " + e.failure().message());
        role = "not verified";
      }
      leads |= role.equals("leader");
      rows.add(
          List.of(
              member.id(),
              member.http(),
              member.raft(),
              clusterView.map(it -> Long.toString(it.election())).orElse("-"),
              clusterView.map(it -> Long.toString(it.logPosition())).orElse("-"),
              role));
    }
    Table.print(rows, console.out());
    return leads ? ExitCode.OK : ExitCode.FAILED;
  }

  /** Returns all registered instances, running or not. */
  static Collection<Instance> registered(Wiring wiring, ClusterConfig cluster) {
    try (RosterStore store = wiring.roster(cluster)) {
      return store.read().map(Roster::instances).map(Map::values).orElse(List.of());
    }
  }

  /** Returns the member's view of the cluster; empty if no process or a different one answers. */
  static Optional<Cluster> clusterView(Instance member, RunningInstance process) {
    return process.cluster().filter(it -> it.instance().equals(member.id()));
  }
}
