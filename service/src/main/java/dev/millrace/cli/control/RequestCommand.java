package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.settings.Passwords;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that asks the running instance to change a pipeline. */
public abstract class RequestCommand implements Callable<Integer> {
  /** The last paragraph of the help for commands that send a request. */
  public static final String FOOTER =
      "The running instance does the work. With SOURCE TARGET, this command finds the running copy; if there is none, it runs the pipeline until the work is done.";

  private final Console console;
  private final String action;
  @Mixin final ConfigFileOptions options;
  @Mixin private final PipelineOption pipelineOption;

  /**
   * @param action the last segment of the API path
   */
  RequestCommand(
      Console console, String action, ConfigFileOptions options, PipelineOption pipelineOption) {
    this.console = console;
    this.action = action;
    this.options = options;
    this.pipelineOption = pipelineOption;
  }

  abstract ApiRequest body();

  /**
   * Whether the command makes the instance apply its file. It then covers all pipelines if none is
   * named, and asks the followers of a cluster too.
   */
  boolean appliesFile() {
    return false;
  }

  @Override
  public Integer call() {
    ApiRequest body = body();
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    String path = path(config, pipelineOption.pipeline());
    if (options.hasAddresses()
        && action.equals("pause")
        && Instances.owner(config, config.pipelines().getFirst()).isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "MR-NO-INSTANCE",
          "no instance runs the pipeline, so there is no snapshot to pause; `millrace copy` continues the copy");
    }
    try (InstanceRequests requests =
        appliesFile()
            ? InstanceRequests.toApply(config, options, console)
            : InstanceRequests.about(
                ConfigFileOptions.one(config, pipelineOption.pipeline()).name(),
                config,
                options,
                console)) {
      int exitCode = requests.finish(requests.ask(path, body));
      return appliesFile() && !requests.reloadFollowers(path) ? ExitCode.FAILED : exitCode;
    }
  }

  /** Rejects a URL with a password, which the instance would store and log as a collection name. */
  static List<String> withoutAddresses(List<String> names) {
    for (String name : names) {
      if (name.contains("://") && !Passwords.hidden(name).equals(name)) {
        throw CommandFailure.usage(
            "found the address " + name + "; expected the name of a collection");
      }
    }
    return names;
  }

  private String path(MillraceConfig config, @Nullable String pipeline) {
    if (appliesFile() && pipeline == null && !options.hasAddresses()) {
      return "/api/" + action;
    }
    String name = ConfigFileOptions.one(config, pipeline).name();
    return Instances.path(name, action);
  }
}
