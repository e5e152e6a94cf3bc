package dev.millrace.views.plan;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Warns of a {@code $group} whose result depends on an order that the view leaves open. MongoDB
 * then uses the order of its plan, and the plan for one group is not that of the whole view. A
 * tie-breaker of Millrace's own would not help, because the view itself would still lack it.
 */
public final class OrderAdvice {
  private static final Set<String> BY_ARRIVAL =
      Bson.operators("first last firstN lastN mergeObjects");
  private static final Set<String> BY_OWN_SORT = Bson.operators("top topN bottom bottomN");

  private OrderAdvice() {}

  public static Optional<Finding> of(View view, Topology topology) {
    if (!(view.way() instanceof Way.ByGroup)) {
      return Optional.empty();
    }
    return remedy(view.query().pipeline(), topology)
        .map(it ->
            Warning.of(
                    "MR-VIEW-ORDER",
                    "the table of view {view} can show other documents of a group than the view does, if the view leaves their order open",
                    view.name())
                .advice("{}", it)
                .finding());
  }

  /** Returns how to fix the order for the first {@code $group}; empty if it needs nothing. */
  static Optional<String> remedy(List<BsonDocument> stages, Topology topology) {
    List<BsonDocument> before = stages.stream().takeWhile(it -> !it.containsKey("$group")).toList();
    BsonDocument accumulators = Bson.copy(stages.get(before.size()).getDocument("$group"));
    accumulators.remove("_id");
    Optional<BsonDocument> sort =
        before.reversed().stream()
            .filter(it -> it.containsKey("$sort"))
            .map(it -> it.getDocument("$sort"))
            .findFirst();
    // One server reads an unfiltered collection in its stored order, which Millrace keeps.
    boolean isOpen =
        sort.map(it -> !it.containsKey("_id"))
            .orElse(
                topology == Topology.SHARDED
                    || before.stream().anyMatch(it -> it.containsKey("$match")));
    for (BsonValue each : accumulators.values()) {
      String operator = Bson.operator(each);
      if (isOpen
          && (BY_ARRIVAL.contains(operator) || (sort.isPresent() && operator.equals("$push")))) {
        return Optional.of("Put a $sort that ends with _id before the $group with " + operator);
      }
      if (BY_OWN_SORT.contains(operator)
          && !Bson.body(each.asDocument()).asDocument().getDocument("sortBy").containsKey("_id")) {
        return Optional.of(
            "End the sortBy of %s with _id, as you would a $sort".formatted(operator));
      }
    }
    return Optional.empty();
  }
}
