package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.client.ConfigurationMatch;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.advice.Shell;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the running Millrace process (the instance) for a configuration from a file or from
 * environment variables. Commands use this class instead of just connecting to the configured port,
 * because an instance with another configuration may be listening there.
 */
public final class InstanceSearch {
  private static final String CODE = "MR-OTHER-INSTANCE";

  private final MillraceConfig config;

  /** Whether the command will make the instance reload its configuration file. */
  private final boolean appliesFile;

  /** What answers at an address. */
  public sealed interface Result {
    /**
     * The configuration's own instance.
     *
     * @param leader that instance, or the leader of its cluster
     * @param outdated the pipelines whose source or target was edited, but not yet reloaded
     */
    record Own(RunningInstance leader, Set<String> outdated) implements Result {}

    /**
     * An instance of another configuration.
     *
     * @param explanation what differs, what the instance runs, and what to type
     */
    record Other(String explanation) implements Result {
      public CommandFailure refusal() {
        return new CommandFailure(ExitCode.USAGE, CODE, explanation);
      }
    }

    /**
     * An instance that does not report its configuration, as those before 1.0. It may run these
     * pipelines, so no command may act as if it were absent.
     */
    record Unknown(RunningInstance instance) implements Result {
      public CommandFailure refusal() {
        return new CommandFailure(
            ExitCode.USAGE,
            CODE,
            "the instance at %s does not report its configuration, so it may or may not run these pipelines. If it is older than Millrace 1.0, use the `millrace` command of its own version; or end its process, and start this version with `millrace run`. Otherwise, repeat the command."
                .formatted(instance.address()));
      }
    }

    /** No instance answers. {@code asked} is the client for the address that was tried. */
    record Absent(RunningInstance asked) implements Result {}

    /**
     * Returns the instance to which a request about these pipelines may go.
     *
     * @throws CommandFailure if no instance runs this configuration, or if one of these pipelines
     *     needs a reload first
     */
    default RunningInstance require(List<String> pipelines) {
      return switch (this) {
        case Absent absent -> throw Instances.noAnswer(absent.asked());
        case Other other -> throw other.refusal();
        case Unknown unknown -> throw unknown.refusal();
        case Own own -> {
          for (String name : pipelines) {
            if (own.outdated().contains(name)) {
              throw new CommandFailure(ExitCode.USAGE, CODE, awaitsReload(name));
            }
          }
          yield own.leader();
        }
      };
    }
  }

  private InstanceSearch(MillraceConfig config, boolean appliesFile) {
    this.config = config;
    this.appliesFile = appliesFile;
  }

  /**
   * Creates the search for a command that inspects or controls running pipelines. It also accepts
   * an instance whose file was edited but not yet reloaded.
   */
  public static InstanceSearch of(MillraceConfig config) {
    return new InstanceSearch(config, false);
  }

  /**
   * Creates the search for a command that makes the instance reload its file. The present content
   * of that file must match {@code config}.
   */
  public static InstanceSearch toApply(MillraceConfig config) {
    return new InstanceSearch(config, true);
  }

  /** The message for a pipeline in {@link Result.Own#outdated}. */
  public static String awaitsReload(String pipeline) {
    return "the instance still runs pipeline %s with the source and target from before the file was edited: run `millrace reload` first"
        .formatted(pipeline);
  }

  /**
   * For an instance that the checkpoint store names, whose configuration is not compared.
   *
   * @throws CommandFailure if it is {@link Result.Unknown}
   */
  public static RunningInstance requireKnown(RunningInstance owner) {
    if (owner.configuration(false).isEmpty()) {
      throw new Result.Unknown(owner).refusal();
    }
    return owner;
  }

  /** Checks the instance at the configured {@code http.host} and {@code http.port}. */
  public Result atPort() {
    return at(RunningInstance.of(config.http()));
  }

  /** As {@link #atPort}, but an instance that is starting or overloaded may count as absent. */
  Result quicklyAtPort() {
    return at(RunningInstance.quick(config.http()));
  }

  /**
   * Checks whether this instance runs the configuration. If it is a follower in a cluster, its
   * leader is accepted without a comparison, because the leader's machine may use other addresses
   * for the same servers.
   */
  public Result at(RunningInstance instance) {
    if (!instance.hasKnownPort() || instance.id().isEmpty()) {
      return new Result.Absent(instance);
    }
    Optional<ConfigurationMatch> asked = ConfigurationMatch.ask(instance, config, appliesFile);
    if (asked.isEmpty()) {
      return new Result.Unknown(instance);
    }
    ConfigurationMatch match = asked.get();
    Optional<String> difference = match.difference(appliesFile);
    if (difference.isPresent() && !match.isUnreadableOwnFile(appliesFile)) {
      return other(instance, difference.get(), advice(match));
    }
    return new Result.Own(
        instance.leading(),
        config.pipelines().stream()
            .map(PipelineConfig::name)
            .filter(name -> !appliesFile && match.hasOtherSourceOrTarget(name))
            .collect(Collectors.toSet()));
  }

  /**
   * Returns the pipeline's owner, the instance that the checkpoint store names as running it, if
   * that instance answers and has the same source and target. The store's entry alone is not
   * enough: the store may have been restored from a backup of another installation, or two
   * configurations may use the same pipeline name in it.
   */
  public Optional<Owner> runningOwner(Stored stored, String pipeline) {
    // A "patient" client waits for an instance that is starting or overloaded.
    return new PipelineOwners(config.http())
        .running(stored)
        .filter(owner ->
            RunningInstance.patient(owner.address(), config.http())
                .configuration(false)
                .filter(it -> new ConfigurationMatch(config, it).hasOtherSourceOrTarget(pipeline))
                .isEmpty());
  }

  private static String advice(ConfigurationMatch match) {
    if (match.isSameFile()) {
      return "It reads the same file with other environment variables. To reach it, set the variables that it was started with.";
    }
    return match.file().isEmpty()
        ? "It has no configuration file. To reach it, give this command its environment variables, or its SOURCE TARGET, and no file."
        : "Its file is %1$s. To reach it, give this command -f %1$s."
            .formatted(Shell.word(match.file()));
  }

  private static Result other(RunningInstance instance, String difference, String advice) {
    String pipelines =
        instance.pipelineInfos().orElse(List.of()).stream()
            .map(it -> "%n  pipeline %s (%s) to %s".formatted(it.name(), it.source(), it.sink()))
            .collect(Collectors.joining());
    return new Result.Other(
        "the instance at %s does not run this configuration: %s. It runs:%s%n%s To run this configuration beside it, choose another `http.port`."
            .formatted(instance.address(), difference, pipelines, advice));
  }
}
