package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.client.RunningInstance;
import dev.millrace.client.RunningInstance.Response;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.StartFrom.Now;
import dev.millrace.wiring.Wiring;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Helps commands to find and call an instance, which is a running Millrace process. */
public final class Instances {
  private Instances() {}

  /**
   * Returns the process that the checkpoint store names as running the pipeline, if it still
   * answers. Asking at the configured port instead would miss {@code millrace copy}, which listens
   * on any free port, and could reach an unrelated instance that writes to another target.
   */
  public static Optional<RunningInstance> owner(MillraceConfig config, PipelineConfig pipeline) {
    try (CheckpointStore store = new Wiring(config).store(pipeline)) {
      // A "patient" client waits for an instance that is starting or overloaded.
      return store
          .keeperOfHolder()
          .read()
          .flatMap(new PipelineOwners(config.http())::running)
          .map(owner -> RunningInstance.patient(owner.address(), config.http()));
    }
  }

  /** Fails if the resume position is from another MongoDB, or if that cannot be checked. */
  public static void requireSameSource(MillraceConfig config, PipelineConfig pipeline) {
    Wiring wiring = new Wiring(config);
    try (CheckpointStore store = wiring.store(pipeline)) {
      var stored = store.read().flatMap(CheckpointStore.Stored::checkpoint);
      // Opening the source at the stored position performs the check.
      stored.ifPresent(
          it -> wiring.source(pipeline).open(stored, new Now(), it.copy().edits()).close());
    } catch (MillraceException e) {
      // A position that is no longer in the oplog does not mean that this is another MongoDB.
      if (!(e.failure() instanceof Failure.PositionLost)) {
        throw e;
      }
    }
  }

  /** Whether the instance answers, and has a pipeline of this name. */
  public static boolean has(RunningInstance instance, String pipeline) {
    return instance.pipelineInfos().orElse(List.of()).stream()
        .anyMatch(it -> it.name().equals(pipeline));
  }

  /** Returns the API path of an action on a pipeline. */
  public static String path(String pipeline, String action) {
    return "/api/pipelines/"
        + URLEncoder.encode(pipeline, StandardCharsets.UTF_8).replace("+", "%20")
        + "/"
        + action;
  }

  /** Returns the response, unless the instance has refused the request. */
  public static Response accepted(Response response) {
    if (response.isRefusal()) {
      throw new CommandFailure(
          ExitCode.ofHttp(response.status()), response.code(), response.message());
    }
    return response;
  }

  /** The error for an instance that does not answer. */
  public static CommandFailure noAnswer(RunningInstance instance) {
    return new CommandFailure(
        ExitCode.UNREACHABLE,
        "MR-NO-INSTANCE",
        instance.hasKnownPort()
            ? "no running instance answers at %s: start it, or add -f with the configuration file that it was started with"
                .formatted(instance.address())
            : "with http.port: 0, only the log of a running instance shows its port: set another port and restart it");
  }
}
