package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.client.RunningInstance;
import java.util.Optional;
import java.util.Set;

/** Finds out whether whoever is noted as a pipeline's owner is still there. */
public final class PipelineOwners {
  private static final Set<String> OVER = Set.of("stopped", "ended");

  private PipelineOwners() {}

  /** The owner, if it answers where it said that it would, as the very same process. */
  public static Optional<Owner> running(Stored stored) {
    return stored
        .owner()
        .filter(owner -> !owner.address().isEmpty())
        .filter(owner ->
            RunningInstance.patient(owner.address())
                .id()
                .filter(owner.instance()::equals)
                .isPresent());
  }

  /** Whether the owner, which answers, says that the pipeline has stopped there. */
  public static boolean isOver(Owner owner, String pipeline) {
    return RunningInstance.patient(owner.address())
        .pipelines()
        .filter(all ->
            all.values().stream()
                .filter(one -> one.path("name").asString("").equals(pipeline))
                .anyMatch(one -> OVER.contains(one.path("state").asString(""))))
        .isPresent();
  }

  /** Whether the owner answers, and its pipeline is one that will move on. */
  public static boolean isMoving(Stored stored, String pipeline) {
    return running(stored)
        .flatMap(owner -> RunningInstance.patient(owner.address()).pipelines())
        .filter(all ->
            all.values().stream()
                .filter(one -> one.path("name").asString("").equals(pipeline))
                .noneMatch(one -> OVER.contains(one.path("state").asString(""))))
        .isPresent();
  }
}
