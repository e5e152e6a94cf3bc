package dev.millrace.views.remembered;

import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.Leeway;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.DividedStages;
import dev.millrace.views.plan.GroupKey;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.AffectedRowsUnknownException;
import dev.millrace.views.query.GroupParts;
import dev.millrace.views.query.GroupQueries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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
  /** Their results depend on the order of the groups, which ties can leave open. */
  private static final Set<String> CHOOSING =
      Bson.operators(
          "limit skip min max minN maxN first last firstN lastN top topN bottom bottomN push setWindowFields bucketAuto");

  private final DividedStages.Grouping stages;
  private final LaterStages later;
  private final GroupStore store;
  private final @Nullable Leaders leaders;

  /** The stages that return the key and the terms of each document. */
  private final List<BsonDocument> toTerms;

  /** Whether the rows of one group can be computed and replaced by themselves. */
  private final boolean hasParts;

  private long documents;

  GroupTotals(
      View view,
      DividedStages.Grouping stages,
      @Nullable Leaders leaders,
      GroupStore store,
      long wholeNanos) {
    this.stages = stages;
    this.later = new LaterStages(stages.after(), wholeNanos);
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
      queries.onAll(
          JoinOrder.guarded(toTerms),
          it -> {
            update.change(queries.rules().loadedTerms(terms(it)), 1);
            documents++;
          });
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
    try (AffectedIds changed = new AffectedIds(round.present().rules().memory())) {
      return update(round, changed, rows);
    }
  }

  private String update(Round round, AffectedIds changed, Rows rows) {
    TotalQueries queries = round.present();
    try (GroupStore.Update update = store.new Update()) {
      readTwice(
          round,
          JoinOrder.guarded(toTerms),
          (document, sign) -> {
            BsonDocument terms = terms(document);
            changed.add(Bson.id(terms));
            documents += sign;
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
    rank(queries, changed.byKey());
    if (mayRankOtherwise()) {
      rows.replace(null, queries::wholeView);
      return "the last digit of a sum of doubles decides a tie at the end of its list. Decimals avoid that";
    }
    boolean hasEnded =
        (hasParts && findGroupsOfLaterJoins(round, changed))
            ? replaceRowsOf(changed, queries, rows)
            : later.onAll(queries, shownGroups(), query -> rows.replace(null, query));
    if (!hasEnded) {
      rows.replace(null, queries::wholeView);
      return LaterStages.SLOW_JOIN;
    }
    return scanReason;
  }

  private boolean mayRankOtherwise() {
    return leaders != null && store.mayRankOtherwise(leaders.all(), leaders.best().size());
  }

  private Stream<RawBsonDocument> shownGroups() {
    return leaders == null ? store.results() : store.results(leaders.best());
  }

  /** Returns false if a join is too slow. */
  private boolean replaceRowsOf(AffectedIds groups, TotalQueries queries, Rows rows) {
    for (List<BsonValue> some : queries.rules().pagesOf(groups.list())) {
      if (!later.onSome(queries, store.results(some), query -> rows.replace(some, query))) {
        return false;
      }
    }
    return true;
  }

  /** Adds the groups that changed documents are joined to. Returns false to join all again. */
  private boolean findGroupsOfLaterJoins(Round round, AffectedIds groups) {
    Map<Input, List<BsonValue>> joined = round.joinedLater();
    if (joined.isEmpty()) {
      return true;
    }
    if (joined.keySet().stream().anyMatch(it -> it.link == null)) {
      return false;
    }
    TotalQueries queries = round.present();
    long changes = joined.values().stream().mapToLong(List::size).sum();
    long searched =
        queries.indexedKey().isPresent()
            ? Math.min(documents, documents * changes / Math.max(1, store.size()))
            : documents;
    if (!later.searchesGroups(queries.rules(), store.size(), searched)) {
      return false;
    }
    ChangedRoots walk =
        new ChangedRoots(queries, roots -> queries.groupsOf(stages, roots, groups::add));
    joined.forEach((input, ids) -> walk.follow(input, ids, round.former().at()));
    return true;
  }

  @Override
  public boolean give(Rows rows, TotalQueries queries) {
    AtomicBoolean areEqual = new AtomicBoolean();
    return later.onAll(queries, shownGroups(), query -> areEqual.set(rows.areResultOf(query)))
        ? areEqual.get()
        : haveGroupsOfView(queries);
  }

  @Override
  public boolean differOnlyInTies(TotalQueries queries) {
    List<BsonDocument> choosing =
        stages.after().stream().filter(it -> Bson.mentions(it, CHOOSING)).toList();
    // The $limit of a top list follows a $sort by _id, so only a last digit can leave it open.
    boolean mayTie = choosing.size() > (leaders == null ? 0 : 1) || mayRankOtherwise();
    return mayTie && haveGroupsOfView(queries);
  }

  /** Compares the groups themselves with MongoDB's, without the later stages. */
  private boolean haveGroupsOfView(TotalQueries queries) {
    List<BsonDocument> pipeline = new ArrayList<>(stages.before());
    pipeline.add(Bson.of("$group", Bson.copy(stages.accumulators()).append("_id", stages.key())));
    LooseBson comparison = new LooseBson(new Leeway(true, true));
    AtomicLong equal = new AtomicLong();
    AtomicLong all = new AtomicLong();
    queries.run(
        pipeline,
        group -> {
          all.incrementAndGet();
          equal.addAndGet(
              store
                  .results(List.of(Bson.id(ExactBson.document(group))))
                  .filter(it -> comparison.areEqual(RawValue.of(it), group))
                  .count());
        });
    return equal.get() == all.get() && all.get() == store.size();
  }

  /** Passes on the present results of the round's documents with 1, and the former ones with -1. */
  private static void readTwice(
      Round round, List<BsonDocument> stages, ObjIntConsumer<RawValue> each) {
    for (List<BsonValue> ids : round.present().rules().pagesOf(round.roots().list())) {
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
  public long documents() {
    return documents;
  }

  @Override
  public void beginIdling() {
    store.beginIdling();
  }

  @Override
  public void close() {
    store.close();
  }
}
