package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.scope.DocumentFingerprints;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.targets.Target;
import dev.millrace.wiring.Wiring;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Chooses the name of the pipeline that replicates MongoDB views ({@code --views}), if the user
 * gives no name. The name includes a view's name, as in {@code shop-view-sales}. So it does not
 * collide with the pipelines that replicate the same database's collections or other views.
 */
final class ViewPipelineNames {
  private final String defaultName;
  private final Function<String, MillraceConfig> configOfName;
  private final List<Namespace> views;

  /**
   * @param defaultName the default name of the pipeline for the database's collections. Earlier
   *     versions of Millrace used it for views too
   * @param configOfName builds the configuration from the user's command line, with the given
   *     pipeline name
   */
  ViewPipelineNames(String defaultName, Function<String, MillraceConfig> configOfName) {
    this.defaultName = defaultName;
    this.configOfName = configOfName;
    PipelineConfig pipeline = configOfName.apply(defaultName).pipelines().getFirst();
    String database = pipeline.source().database().orElseThrow();
    this.views =
        pipeline.source().views().names().stream()
            .sorted()
            .map(view -> new Namespace(database, view))
            .toList();
  }

  /** Returns the pipeline name to use if no pipeline has written these views to the target yet. */
  String ofNewPipeline() {
    String name = nameFor(views.getFirst());
    return canUseName(name) ? name : defaultName;
  }

  /**
   * Whether the pipeline can have this name instead of the default name.
   *
   * <p>Normally, the target's settings must be equal under both names. Some targets derive their
   * stream or namespace from the pipeline's name, and another name would put the views where
   * readers do not expect them.
   *
   * <p>Other targets have a place that only one pipeline may write to ({@code exclusive}), such as
   * the Kafka topic for the resume position. For such a target, the name is usable only if the
   * target stores the resume position itself, and the two names lead to different places.
   */
  private boolean canUseName(String name) {
    Target first = target(defaultName);
    Target second = target(name);
    return first.traits().exclusive().isEmpty()
        ? first.equals(second)
        : first.parts().positions().isPresent()
            && !first.traits().exclusive().equals(second.traits().exclusive());
  }

  private Target target(String name) {
    return configOfName.apply(name).pipelines().getFirst().target();
  }

  /**
   * Returns the name of the pipeline that already replicates one of the views, or else {@link
   * #ofNewPipeline}. So if the user adds a view to {@code --views}, the existing pipeline
   * continues.
   *
   * @throws dev.millrace.model.MillraceException if the resume positions cannot be read
   */
  String inTarget() {
    String newName = ofNewPipeline();
    if (newName.equals(defaultName)) {
      return newName;
    }
    List<String> candidates = new ArrayList<>(List.of(defaultName));
    if (views.size() > 1) {
      views.forEach(view -> candidates.add(nameFor(view)));
    }
    return candidates.stream().filter(this::followsAView).findFirst().orElse(newName);
  }

  /** Refuses a name for the views that the pipeline of the collections needs. */
  void requireRoomForCollections(String chosen) {
    if (!chosen.equals(defaultName)) {
      return;
    }
    String obstacle = "pipeline %s already has the views. Copy the collections".formatted(chosen);
    if (ofNewPipeline().equals(defaultName)) {
      obstacle =
          target(defaultName)
              .traits()
              .exclusive()
              .map(it -> "each needs a %s of its own. Copy the views".formatted(it.kind()))
              .orElse(
                  "the target names its namespace after the pipeline. Choose one for both with --set namespace=NAME, or copy the views");
    }
    throw CommandFailure.usage(
        "collections and views have one pipeline each, but %s with a second command, and give it a new name with --pipeline"
            .formatted(obstacle));
  }

  /**
   * Derives a pipeline name from a view. Never change this format, because resume positions are
   * stored under these names.
   */
  private String nameFor(Namespace view) {
    return defaultName + "-view-" + PipelineArguments.legalName(view.collection());
  }

  /**
   * Whether the pipeline of this name has a checkpoint whose scope, the record of what it
   * replicates, includes one of the views.
   */
  private boolean followsAView(String name) {
    MillraceConfig config = configOfName.apply(name);
    try (CheckpointStore store = new Wiring(config).store(config.pipelines().getFirst())) {
      String scope = store.read().flatMap(Stored::checkpoint).map(Checkpoint::scope).orElse("");
      DocumentFingerprints rules = new StoredScope(scope).rules();
      return rules.hasViews()
          && views.stream().map(Namespace::toString).anyMatch(rules.byPattern()::containsKey);
    }
  }
}
