package dev.millrace.wiring;

import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.Succession.Departure;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.wiring.OwnerCheck.Handover;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks before a reload that a table which moves between two pipelines of the instance keeps a
 * writer. Changes nothing.
 *
 * @param before the pipelines that run, by name
 * @param after the pipelines after the reload, by name
 */
public record HandoverCheck(
    Wiring wiring, Map<String, PipelineConfig> before, Map<String, PipelineConfig> after) {
  public static final String CODE = "MR-RELOAD-HANDOVER";

  private static final Logger LOG = LoggerFactory.getLogger(HandoverCheck.class);

  /**
   * @throws MillraceException if the owner would give up a table, and each pipeline that asks for
   *     it would be refused
   */
  public void requireWriters() {
    Map<String, List<Handover>> bySuccessor = new LinkedHashMap<>();
    try {
      for (PipelineConfig each : after.values()) {
        if (mayInherit(each)) {
          bySuccessor.put(
              each.name(),
              new OwnerCheck(wiring, each)
                  .handovers((owner, name) -> departure(owner, each, name)));
        }
      }
    } catch (MillraceException e) {
      // A reload may be the remedy for this very error. The pipelines report their own refusals.
      LOG.info("reload: cannot check which tables change their owners: {}", e.getMessage());
      return;
    }
    List<String> refusals = new ArrayList<>();
    bySuccessor.forEach((successor, handovers) -> {
      Map<Namespace, String> texts = new TreeMap<>();
      for (Handover each : handovers) {
        if (bySuccessor.values().stream().noneMatch(it -> it.contains(granted(each)))) {
          texts.put(each.collection(), each.refusal().orElseThrow());
        }
      }
      OwnerMessages.grouped(texts)
          .forEach(it -> refusals.add("\n  pipeline %s would not get %s".formatted(successor, it)));
    });
    if (!refusals.isEmpty()) {
      throw Failure.fatal(
          CODE,
          "nothing was changed, because a table would be left without a writer:"
              + String.join("", refusals));
    }
  }

  private static Handover granted(Handover any) {
    return new Handover(any.owner(), any.collection(), Optional.empty());
  }

  /** Most reloads move no collection, and must not wait for a source or a target. */
  private boolean mayInherit(PipelineConfig successor) {
    return before.values().stream()
        .filter(it -> !it.name().equals(successor.name()))
        .filter(it -> it.target().getClass().equals(successor.target().getClass()))
        .anyMatch(it -> hasOtherCollections(it.name()) || hasOtherCollections(successor.name()));
  }

  private boolean hasOtherCollections(String pipeline) {
    return !scopeOf(before, pipeline).equals(scopeOf(after, pipeline));
  }

  /** Empty unless it is this reload that asks the table to pass from the owner to the successor. */
  private Optional<Departure> departure(String owner, PipelineConfig successor, Namespace name) {
    boolean isMoved =
        before.containsKey(owner)
            && !includes(after, owner, name)
            && includes(after, successor.name(), name)
            && (includes(before, owner, name) || !includes(before, successor.name(), name));
    if (!isMoved) {
      return Optional.empty();
    }
    return Optional.of(after.containsKey(owner) ? Departure.EXCLUDES_COLLECTION : Departure.STOPS);
  }

  private static boolean includes(
      Map<String, PipelineConfig> pipelines, String pipeline, Namespace name) {
    return scopeOf(pipelines, pipeline).filter(it -> it.includes(name)).isPresent();
  }

  private static Optional<Scope> scopeOf(Map<String, PipelineConfig> pipelines, String name) {
    return Optional.ofNullable(pipelines.get(name)).map(it -> it.source().scope(Set.of()));
  }
}
