package dev.millrace.cli.control;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.client.RunningInstance;
import dev.millrace.client.RunningInstance.Told;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.util.Map;

/** Sends requests to the instance that runs a configuration, or to the leader of its cluster. */
public final class InstanceRequests {
  private InstanceRequests() {}

  /** Returns the API path of an action on a pipeline. */
  public static String path(PipelineConfig pipeline, String what) {
    return RequestCommand.path(pipeline.name(), what);
  }

  /**
   * @throws CommandFailure if no instance answers, or it refuses
   */
  public static Told ask(MillraceConfig config, String path, Map<String, ?> body) {
    RunningInstance instance = RunningInstance.of(config.http()).leading();
    Told told =
        instance
            .ask(path, body, config.http().token())
            .orElseThrow(() -> RequestCommand.noInstance(instance));
    if (told.isRefusal()) {
      throw new CommandFailure(ExitCode.ofHttp(told.status()), told.code(), told.message());
    }
    return told;
  }
}
