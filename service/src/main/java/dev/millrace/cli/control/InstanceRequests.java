package dev.millrace.cli.control;

import dev.millrace.api.ApiJson;
import dev.millrace.api.ApiMessage;
import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceSearch;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.copy.TemporaryInstance;
import dev.millrace.client.RunningInstance;
import dev.millrace.client.RunningInstance.Response;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.MillraceException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the instance that runs a configuration, or to the leader of its cluster. A copy
 * usually has no instance, so for addresses this runs the pipeline until it is closed.
 */
public final class InstanceRequests implements AutoCloseable {

  private final MillraceConfig config;

  /** Empty for addresses. */
  private final Optional<RunningInstance> ofFile;

  private final Console console;
  private @Nullable TemporaryInstance temporary;

  private InstanceRequests(
      MillraceConfig config, Optional<RunningInstance> ofFile, Console console) {
    this.config = config;
    this.ofFile = ofFile;
    this.console = console;
  }

  /**
   * For requests about a running pipeline.
   *
   * @throws CommandFailure if the configuration is a file, and no instance runs it
   */
  public static InstanceRequests about(
      String pipeline, MillraceConfig config, ConfigFileOptions options, Console console) {
    return new InstanceRequests(
        config, find(InstanceSearch.of(config), List.of(pipeline), options), console);
  }

  /** As {@link #about}, for requests that make the instance apply its file. */
  static InstanceRequests toApply(
      MillraceConfig config, ConfigFileOptions options, Console console) {
    return new InstanceRequests(
        config, find(InstanceSearch.toApply(config), List.of(), options), console);
  }

  /**
   * As {@link #about}, but also accepts a pipeline whose source or target was edited in the file,
   * because a stop must work without a reload.
   */
  static InstanceRequests toStop(MillraceConfig config, Console console) {
    return new InstanceRequests(
        config, Optional.of(InstanceSearch.of(config).atPort().require(List.of())), console);
  }

  private static Optional<RunningInstance> find(
      InstanceSearch search, List<String> pipelines, ConfigFileOptions options) {
    return options.hasAddresses()
        ? Optional.empty()
        : Optional.of(search.atPort().require(pipelines));
  }

  /**
   * Sends a request for a reload to the followers, because each uses its own configuration if it
   * becomes the leader. A follower that is down reads its configuration when it starts.
   *
   * @return false if a follower refused, or its identity could not be verified
   */
  boolean reloadFollowers(String path) {
    boolean all = true;
    for (RunningInstance one : ofFile.map(RunningInstance::others).orElse(List.of())) {
      Optional<Response> response;
      try {
        response = one.ask(path, new ApiRequest.Empty(), config.http().token());
      } catch (MillraceException unverified) {
        all = false;
        console.err().println(unverified.failure().code() + ": " + unverified.failure().message());
        continue;
      }
      if (response.isEmpty()) {
        console.out().println("follower %s does not answer".formatted(one.address()));
      } else if (response.get().isRefusal()) {
        all = false;
        console
            .err()
            .println(
                "%s: follower %s: %s"
                    .formatted(response.get().code(), one.address(), response.get().message()));
      } else {
        console.out().println("follower %s: %s".formatted(one.address(), response.get().message()));
      }
    }
    return all;
  }

  private RunningInstance instance() {
    if (ofFile.isPresent()) {
      return ofFile.get();
    }
    PipelineConfig pipeline = config.pipelines().getFirst();
    Optional<RunningInstance> owner = Instances.owner(config, pipeline);
    if (owner.isPresent() && temporary == null) {
      InstanceSearch.requireKnown(owner.get());
      Instances.requireSameSource(config, pipeline);
    } else if (temporary == null) {
      temporary = TemporaryInstance.start(config, true, console);
      owner = Instances.owner(config, pipeline);
    }
    return owner.orElseThrow(() ->
        new CommandFailure(
            ExitCode.UNREACHABLE,
            "MR-NO-INSTANCE",
            "the instance that runs the pipeline does not answer: see `millrace status`"));
  }

  /**
   * @throws CommandFailure if no instance answers, or it refuses
   */
  public Response ask(String path, ApiRequest body) {
    RunningInstance instance = instance();
    return Instances.accepted(
        instance
            .ask(path, body, config.http().token())
            .orElseThrow(() -> Instances.noAnswer(instance)));
  }

  /**
   * Waits for the result of a request that the instance is still working on.
   *
   * @return the response; it is still pending if the time limit has passed
   * @throws CommandFailure as {@link #ask}
   */
  public Response awaitResult(Response pending, Duration limit) {
    long began = System.nanoTime();
    String id = ApiJson.read(pending.body(), ApiMessage.class).request();
    Response response = pending;
    while (response.isPending() && System.nanoTime() - began < limit.toNanos()) {
      response = ask("/api/requests/" + id + "/wait", new ApiRequest.Empty());
    }
    return response;
  }

  /**
   * Prints the answer to a request, and returns the exit code. If this command runs the pipeline,
   * it first completes the snapshots, because no process is left to take them afterwards.
   */
  int finish(Response response) {
    if (temporary == null) {
      console.out().println(response.message());
      return ExitCode.OK;
    }
    List<String> gaps = settle();
    console
        .out()
        .println(
            gaps.isEmpty()
                ? "request applied; all snapshots are complete"
                : "request applied, but these snapshots are not complete:");
    gaps.forEach(gap -> console.out().println("  " + gap));
    return gaps.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  /**
   * Completes the snapshots if this command runs the pipeline, and returns those that could not
   * complete.
   */
  List<String> settle() {
    TemporaryInstance own = temporary;
    if (own == null) {
      return List.of();
    }
    own.settle();
    return own.gaps();
  }

  @Override
  public void close() {
    if (temporary != null) {
      temporary.close();
    }
  }
}
