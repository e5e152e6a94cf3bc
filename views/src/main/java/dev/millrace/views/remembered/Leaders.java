package dev.millrace.views.remembered;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.DividedStages;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;

/**
 * The ids of the best documents or groups of a top list, and a reserve of the next ones. MongoDB
 * does all sorting. Not thread-safe.
 */
final class Leaders {
  /** The stages that return the ids of the best candidates, in order. */
  final List<BsonDocument> ranking;

  private final int length;
  private final int capacity;
  private final ViewRules rules;
  private List<BsonValue> ids = List.of();

  /** Whether no other candidate exists. */
  private boolean hasAll;

  /** Runs {@link #ranking} on some candidates. */
  interface Ranker {
    void rank(List<BsonValue> candidates, Consumer<RawValue> each);
  }

  Leaders(DividedStages.TopList list, ViewRules rules) {
    this.rules = rules;
    length = list.length();
    capacity = length + rules.reserveOfLeaders();
    ranking = new ArrayList<>(list.before());
    ranking.add(Bson.of("$limit", new BsonInt32(capacity)));
    ranking.add(Bson.of("$project", Bson.of("_id", Bson.ONE)));
  }

  /**
   * @param candidates must include the best ones
   */
  void load(Iterator<BsonValue> candidates, Ranker ranker) {
    ids = List.of();
    hasAll = true;
    admit(candidates, ranker);
  }

  /**
   * Returns false if the reserve is used up, so that a {@link #load} must follow.
   *
   * @param changed by their {@link CanonicalKey}
   */
  boolean update(Map<String, BsonValue> changed, Ranker ranker) {
    List<BsonValue> unchanged =
        ids.stream().filter(it -> !changed.containsKey(CanonicalKey.of(it))).toList();
    boolean hasRivals = rules.hasUnseenRivals(hasAll);
    if (hasRivals && unchanged.isEmpty()) {
      return false;
    }
    ids = unchanged;
    admit(changed.values().iterator(), ranker);
    if (hasRivals) {
      // The unseen candidates rank after the last unchanged leader, but may beat all that follow
      // it.
      int last =
          ids.stream().map(CanonicalKey::of).toList().indexOf(CanonicalKey.of(unchanged.getLast()));
      ids = last < 0 ? ids : ids.subList(0, last + 1);
    }
    return hasAll || ids.size() > length;
  }

  private void admit(Iterator<BsonValue> candidates, Ranker ranker) {
    while (candidates.hasNext()) {
      List<BsonValue> page = new ArrayList<>(ids);
      while (candidates.hasNext() && page.size() < ids.size() + ViewQueries.MAX_IDS) {
        page.add(candidates.next());
      }
      List<BsonValue> best = new ArrayList<>();
      ranker.rank(page, it -> best.add(Bson.id(ExactBson.document(it))));
      ids = best;
    }
    hasAll &= ids.size() < capacity;
  }

  List<BsonValue> all() {
    return ids;
  }

  /** The candidates from which the list's rows come. */
  List<BsonValue> best() {
    return ids.subList(0, Math.min(length, ids.size()));
  }
}
