package dev.millrace.views.remembered;

import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.DividedStages;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.GroupKey;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.AffectedRowsUnknownException;
import dev.millrace.views.query.Aggregations;
import dev.millrace.views.query.GroupQueries;
import dev.millrace.views.query.IndexAdvice;
import dev.millrace.views.query.IndexCover;
import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * The queries of a view that is kept by differences. Each reads at exactly the cluster time {@code
 * at}, and throws the driver's exceptions.
 *
 * @param cover the {@link IndexCover#stages}
 * @param watch runs before each query and each result, and may end the work by an exception
 */
record TotalQueries(
    View view,
    Aggregations aggregations,
    ViewRules rules,
    List<BsonDocument> cover,
    long at,
    Runnable watch) {
  /** Keeps MongoDB from moving a later filter to the front, where it could choose another index. */
  private static final BsonDocument BARRIER = Bson.of("$limit", new BsonInt64(1L << 53));

  private static final int PAGE_BYTES = 1 << 20;

  /** Leaves room for the stages in a command of 16 MB. */
  private static final int MAX_BYTES = 12 << 20;

  /** A page is also in memory as a command, and in the driver's buffer. */
  private static final int COPIES_OF_PAGE = 4;

  TotalQueries asOf(long time) {
    return new TotalQueries(view, aggregations, rules, cover, time, watch);
  }

  TotalQueries through(Aggregations other) {
    return new TotalQueries(view, other, rules, cover, at, watch);
  }

  void run(List<BsonDocument> stages, Consumer<RawValue> each) {
    watch.run();
    aggregations.run(view, stages, rules.concernOfTotals(at), watched(each));
  }

  private Consumer<RawValue> watched(Consumer<RawValue> each) {
    return it -> {
      watch.run();
      each.accept(it);
    };
  }

  /** Runs the view itself. */
  void wholeView(Consumer<RawValue> each) {
    run(view.query().pipeline(), each);
  }

  /** Runs stages on all root documents. An index can serve the leading filters. */
  void onAll(List<BsonDocument> stages, Consumer<RawValue> each) {
    run(covered(stages), each);
  }

  void onIds(List<BsonValue> ids, List<BsonDocument> stages, Consumer<RawValue> each) {
    List<BsonDocument> pipeline = covered(stages);
    pipeline.addAll(0, List.of(Bson.of("$match", ViewQueries.withIds(ids)), BARRIER));
    through(aggregations.expecting(ids.size())).run(pipeline, each);
  }

  private List<BsonDocument> covered(List<BsonDocument> stages) {
    List<BsonDocument> all = new ArrayList<>(stages);
    all.addAll((int) stages.stream().takeWhile(it -> it.containsKey("$match")).count(), cover);
    return all;
  }

  /** Runs stages on the results of groups, in pages if the stages treat each by itself. */
  void onResults(
      Stream<RawBsonDocument> results, List<BsonDocument> stages, Consumer<RawValue> each) {
    if (stages.isEmpty()) {
      results.map(RawValue::of).forEach(each);
      return;
    }
    boolean needsAll = DividedStages.firstOfSeveral(stages) < stages.size();
    Iterator<RawBsonDocument> all = results.iterator();
    try (Claim memory = rules.memory().claim(ViewMemory.Use.ROUNDS)) {
      do {
        BsonArray page = new BsonArray();
        for (long bytes = 0; all.hasNext() && bytes < (needsAll ? MAX_BYTES : PAGE_BYTES); ) {
          RawBsonDocument next = all.next();
          page.add(next);
          bytes += next.getByteBuffer().remaining() + Long.BYTES;
          memory.await(COPIES_OF_PAGE * bytes);
        }
        if (needsAll && all.hasNext()) {
          throw new AffectedRowsUnknownException(
              "its later stages need more than 12 MB of groups at once");
        }
        watch.run();
        aggregations.onDocuments(page, stages, rules.concernOfTotals(at), watched(each));
      } while (all.hasNext());
    }
  }

  /**
   * Lets MongoDB compute the sums of groups, and a reserve for each {@code $min} and {@code $max}.
   *
   * @param filters find the documents of the wanted groups; none to compute all groups
   */
  void wholeGroups(
      DividedStages.Grouping stages,
      List<BsonDocument> filters,
      int reserve,
      Consumer<RawValue> each) {
    BsonDocument group = Bson.of("_id", stages.key());
    stages
        .accumulators()
        .forEach((name, it) -> {
          BsonDocument best =
              Bson.of("input", Bson.body(it.asDocument())).append("n", new BsonInt32(reserve));
          switch (Bson.operator(it)) {
            case "$min", "$max" -> group.put(name, Bson.of(Bson.operator(it) + "N", best));
            case "$addToSet" -> {}
            default -> group.put(name, it);
          }
        });
    List<BsonDocument> pipeline = new ArrayList<>();
    if (!filters.isEmpty()) {
      pipeline.add(
          Bson.of(
              "$match", view.inputs().getFirst().narrowed(Bson.of("$or", new BsonArray(filters)))));
      // The last digit of a sum depends on the order, except in the newer query engine of MongoDB 8
      // (tried on 8.0.23). An $unwind rules that engine out, and so would the stages for the order.
      if (!aggregations.isAtLeastVersion8()
          || stages.before().stream().anyMatch(it -> it.containsKey("$unwind"))) {
        pipeline.addAll(GroupQueries.IN_STORED_ORDER);
      }
    }
    pipeline.addAll(filters.isEmpty() ? stages.before() : covered(stages.before()));
    pipeline.add(Bson.of("$group", group));
    run(pipeline, each);
  }

  void idsOf(BsonDocument filter, Consumer<BsonValue> each) {
    run(
        List.of(Bson.of("$match", filter), Bson.of("$project", Bson.of("_id", Bson.ONE))),
        it -> each.accept(Bson.id(ExactBson.document(it))));
  }

  /** Passes on the keys of the groups of the root documents that match. */
  void groupsOf(DividedStages.Grouping stages, BsonDocument filter, Consumer<BsonValue> each) {
    List<BsonDocument> pipeline = covered(stages.before());
    pipeline.removeIf(it -> it.containsKey("$sort"));
    // An index alone would show a missing field of the key as null, although the view does not.
    pipeline.addFirst(Bson.of("$match", Bson.of("$and", Bson.array(filter, IndexCover.FETCHED))));
    pipeline.add(Bson.of("$group", Bson.of("_id", stages.key())));
    run(pipeline, it -> each.accept(Bson.id(ExactBson.document(it))));
  }

  /** The key by which an index finds the documents of a group, if the view has such an index. */
  Optional<GroupKey> indexedKey() {
    return ((Way.ByDifferences) view.way()).key().filter(key -> hasIndex(key.searched()));
  }

  boolean hasIndex(List<FieldPath> fields) {
    return aggregations.indexesOf(view.root()).stream()
        .anyMatch(it -> IndexAdvice.serves(it, fields, view.inputs().getFirst()));
  }
}
