package dev.millrace.verify;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The result of a verification.
 *
 * @param compared the collections that were compared
 * @param leftOut the number of collections that could not be compared
 * @param documents the number of documents read from the source
 * @param unsettled rows that may differ: they kept changing, or their {@code _id} cannot be queried
 * @param undelivered rows whose newest change is not delivered yet
 * @param deadLetters rows that differ because the target rejected their documents
 * @param complete false if the comparison stopped early because too many rows differed
 * @param time the cluster time up to which the source's changes are covered
 * @param missingValues the values that columns cannot hold, by collection and field
 */
public record Findings(
    Set<Namespace> compared,
    int leftOut,
    long documents,
    Map<RowId, Differing> differing,
    long unsettled,
    long undelivered,
    long deadLetters,
    boolean complete,
    long time,
    Map<Namespace, Map<MissingField, Long>> missingValues) {
  public Findings {
    differing = Collections.unmodifiableMap(new LinkedHashMap<>(differing));
  }

  /** The number of compared collections. */
  public int collections() {
    return compared.size();
  }

  public long count(Difference how) {
    return differing.values().stream().filter(each -> each.how() == how).count();
  }

  /** The number of differing rows that have no {@link RepairObstacle}. */
  public long repairable() {
    return differing.values().stream().filter(each -> each.obstacle().isEmpty()).count();
  }

  /** Whether every row was compared, with a definite result. */
  public boolean isDecided() {
    return complete && unsettled == 0 && leftOut == 0;
  }
}
