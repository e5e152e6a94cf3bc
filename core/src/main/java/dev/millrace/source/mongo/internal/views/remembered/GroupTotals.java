package dev.millrace.source.mongo.internal.views.remembered;

import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.internal.views.plan.Bson;
import dev.millrace.source.mongo.internal.views.plan.DividedStages;
import dev.millrace.source.mongo.internal.views.plan.GroupKey;
import dev.millrace.source.mongo.internal.views.plan.View;
import dev.millrace.source.mongo.internal.views.plan.Way;
import dev.millrace.source.mongo.internal.views.query.AffectedRowsUnknownException;
import dev.millrace.source.mongo.internal.views.query.GroupParts;
import dev.millrace.source.mongo.internal.views.query.GroupQueries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the groups of a view: it adds the present terms of documents, and takes the former back.
 */
final class GroupTotals implements Totals {
  private final DividedStages.Grouping stages;
  private final GroupStore store;
  private final @Nullable Leaders leaders;

  /** The stages that return the key and the terms of each document. */
  private final List<BsonDocument> toTerms;

  /** Whether the rows of one group can be computed and replaced by themselves. */
  private final boolean hasParts;

  GroupTotals(
      View view, DividedStages.Grouping stages, @Nullable Leaders leaders, GroupStore store) {
    this.stages = stages;
    this.leaders = leaders;
    this.store = store;
    BsonDocument terms = Bson.of("_id", stages.key());
    stages.accumulators().forEach((name, it) -> terms.put(name, Bson.body(it.asDocument())));
    toTerms = new ArrayList<>(stages.before());
    toTerms.removeIf(it -> it.containsKey("$sort"));
    toTerms.add(Bson.of("$replaceWith", terms));
    hasParts =
        DividedStages.firstOfSeveral(stages.after()) == stages.after().size()
            && (view.ids() == View.Ids.OF_PART
                || view.way().withoutDifferences() instanceof Way.ByGroup);
  }

  @Override
  public void load(TotalQueries queries) {
    try (GroupStore.Update update = store.new Update()) {
      queries.onAll(JoinOrder.guarded(toTerms), it -> update.change(terms(it), 1));
      update.commit();
    }
    settleByScan(queries);
    rank(queries, Map.of());
  }

  /** A {@code $group} takes a missing key for null, also as the only field of an object. */
  private BsonDocument terms(RawValue document) {
    BsonDocument terms = ExactBson.document(document);
    terms.putIfAbsent("_id", BsonNull.VALUE);
    if (Bson.isObject(stages.key())
        && stages.key().asDocument().size() == 1
        && terms.getDocument("_id").isEmpty()) {
      terms.put("_id", Bson.of(stages.key().asDocument().getFirstKey(), BsonNull.VALUE));
    }
    return terms;
  }

  @Override
  public String update(Round round, Rows rows) {
    TotalQueries queries = round.present();
    Map<String, BsonValue> changed = new HashMap<>();
    try (GroupStore.Update update = store.new Update()) {
      readTwice(
          round,
          JoinOrder.guarded(toTerms),
          (document, sign) -> {
            BsonDocument terms = terms(document);
            Differences.addBounded(changed, Bson.id(terms));
            update.change(terms, sign);
          });
      update.commit();
    }
    if (!store.doubtfulKeys().isEmpty()) {
      queries.indexedKey().ifPresent(key -> settleByIndex(round, key));
    }
    String scanReason =
        store.doubtfulKeys().isEmpty()
            ? ""
            : "a $min, a $max or the last digit of a sum needs all documents of a group, and no index finds them. Create one on the group's key, or store sums of money as decimals";
    settleByScan(queries);
    rank(queries, changed);
    if (leaders != null && store.mayRankOtherwise(leaders.all(), leaders.best().size())) {
      rows.replace(null, each -> queries.run(queries.view().query().pipeline(), each));
      return "the last digit of a sum of doubles decides a tie at the end of its list. Decimals avoid that";
    }
    if (hasParts && !round.affectsAllRows()) {
      for (List<BsonValue> some : queries.rules().pagesOf(List.copyOf(changed.values()))) {
        rows.replace(some, each -> queries.onResults(store.results(some), stages.after(), each));
      }
    } else {
      Stream<RawBsonDocument> needed =
          leaders == null ? store.results() : store.results(leaders.best());
      rows.replace(null, each -> queries.onResults(needed, stages.after(), each));
    }
    return scanReason;
  }

  /** Passes on the present results of the round's documents with 1, and the former ones with -1. */
  private static void readTwice(
      Round round, List<BsonDocument> stages, ObjIntConsumer<RawValue> each) {
    for (List<BsonValue> ids :
        round.present().rules().pagesOf(List.copyOf(round.roots().values()))) {
      round.present().onIds(ids, stages, it -> each.accept(it, 1));
      round.former().onIds(ids, stages, it -> each.accept(it, -1));
    }
  }

  private void settleByIndex(Round round, GroupKey key) {
    TotalQueries queries = round.present();
    List<BsonDocument> toKeys = new ArrayList<>(key.stages());
    toKeys.addFirst(
        Bson.of("$match", queries.view().inputs().getFirst().narrowed(new BsonDocument())));
    Map<String, BsonDocument> found = new HashMap<>();
    readTwice(
        round,
        toKeys,
        (document, sign) -> {
          BsonDocument group = ExactBson.document(document);
          found.put(GroupStore.keyOf(Bson.id(group)), group);
        });
    found.keySet().retainAll(store.doubtfulKeys());
    GroupQueries groups =
        new GroupQueries(queries.view(), key, queries.aggregations(), queries.rules());
    try {
      while (!found.isEmpty()) {
        List<String> some = found.keySet().stream().limit(GroupParts.GROUPS_PER_QUERY).toList();
        List<BsonDocument> filters =
            some.stream()
                .flatMap(
                    it -> groups.group(Objects.requireNonNull(found.remove(it))).filters().stream())
                .distinct()
                .toList();
        // The filters can also find a part of other groups.
        queries.wholeGroups(stages, filters, store.refillSize(), it -> store.settle(it, some));
      }
    } catch (AffectedRowsUnknownException e) {
      // No filter finds a key of an unusual type, so its group stays doubtful.
    }
  }

  private void settleByScan(TotalQueries queries) {
    if (!store.doubtfulKeys().isEmpty()) {
      queries.wholeGroups(
          stages, List.of(), store.refillSize(), it -> store.settle(it, store.doubtfulKeys()));
    }
    if (!store.doubtfulKeys().isEmpty()) {
      throw Accumulator.neverAdded();
    }
  }

  private void rank(TotalQueries queries, Map<String, BsonValue> changed) {
    if (leaders != null) {
      List<BsonDocument> ranking = leaders.ranking;
      Leaders.Ranker ranker = (ids, each) -> queries.onResults(store.results(ids), ranking, each);
      if (!leaders.update(changed, ranker)) {
        leaders.load(store.results().map(ExactBson::id).iterator(), ranker);
      }
    }
  }

  @Override
  public long size() {
    return store.size();
  }

  @Override
  public void close() {
    store.close();
  }
}
