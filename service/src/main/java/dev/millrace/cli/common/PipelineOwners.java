package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.HttpConfig;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Asks the instance that is stored as a pipeline's owner whether it still runs the pipeline. */
public final class PipelineOwners {
  private static final Set<String> FINAL_STATES = Set.of("stopped", "ended");

  private final HttpConfig http;

  /**
   * @param http the caller's HTTP settings, which decide which certificates it trusts
   */
  public PipelineOwners(HttpConfig http) {
    this.http = http;
  }

  /** Returns the owner if the same process still answers at its stored address. */
  public Optional<Owner> running(Stored stored) {
    return stored
        .owner()
        .filter(owner -> !owner.address().isEmpty())
        .filter(owner ->
            RunningInstance.patient(owner.address(), http)
                .id()
                .filter(owner.instance()::equals)
                .isPresent());
  }

  /** Whether the owner reports the pipeline as stopped or ended. */
  public boolean isOver(Owner owner, String pipeline) {
    return RunningInstance.patient(owner.address(), http)
        .pipelines()
        .filter(all ->
            all.values().stream()
                .filter(one -> one.path("name").asString("").equals(pipeline))
                .anyMatch(one -> FINAL_STATES.contains(one.path("state").asString(""))))
        .isPresent();
  }

  /** Whether the owner answers and has not stopped the pipeline. */
  public boolean isActive(Stored stored, String pipeline) {
    return answersAndIsNotIn(stored, pipeline, FINAL_STATES::contains);
  }

  /** Whether the owner answers, and either reports the pipeline as running or does not list it. */
  public boolean isDelivering(Stored stored, String pipeline) {
    return answersAndIsNotIn(stored, pipeline, state -> !state.equals("running"));
  }

  private boolean answersAndIsNotIn(Stored stored, String pipeline, Predicate<String> state) {
    return running(stored)
        .flatMap(owner -> RunningInstance.patient(owner.address(), http).pipelines())
        .filter(all ->
            all.values().stream()
                .filter(one -> one.path("name").asString("").equals(pipeline))
                .noneMatch(one -> state.test(one.path("state").asString(""))))
        .isPresent();
  }
}
