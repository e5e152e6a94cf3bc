package dev.millrace.sink.parts;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The part of a sink that copies the source's indexes, options and views in the background. */
public interface FollowedDefinitions {
  /**
   * Whether this start copies views. The sink then reports those that it leaves out. Thread-safe.
   */
  boolean copiesViews();

  /**
   * Compares the definitions without the usual pause, and builds what is missing. That can take
   * hours. Thread-safe, and does not block.
   *
   * @return fails with {@code MR-NOT-RUNNING} if the sink is closed first
   */
  CompletableFuture<Report> catchUp();

  /**
   * The definitions of the target, by the source's names. It quotes no filter or validator.
   *
   * @param views the views that the target has as views
   * @param awaitingCutover what only a cut-over adds to each collection, such as {@code validator}
   * @param isComplete false if the target lacks other definitions, about which the sink has warned
   */
  record Report(
      Set<Namespace> views, Map<Namespace, List<String>> awaitingCutover, boolean isComplete) {
    /** The report of a sink that follows no definitions. */
    public static final Report NONE = new Report(Set.of(), Map.of(), true);
  }
}
