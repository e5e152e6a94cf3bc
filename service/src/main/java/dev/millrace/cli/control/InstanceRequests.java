package dev.millrace.cli.control;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.client.RunningInstance;
import dev.millrace.client.RunningInstance.Told;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.util.Map;

/** The instance that a configuration starts, asked to do something; who refuses is told of. */
public final class InstanceRequests {
  private InstanceRequests() {}

  /** A path that is about one pipeline. */
  public static String path(PipelineConfig pipeline, String what) {
    return RequestCommand.path(pipeline.name(), what);
  }

  /**
   * What it said.
   *
   * @throws CommandFailure when nobody answers, or the answer is no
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
