package dev.millrace.views.plan;

import dev.millrace.source.Leeway;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Adds sorting to a view's stages where MongoDB guarantees no order, and may return a different
 * order in each query. The sorted result is still one that the original view could return. Without
 * the sorting, unchanged rows would look changed and be written again. And a view of the top ten
 * groups could choose differently among tied groups at each read.
 */
final class StableOrder {
  private static final BsonDocument BY_ID = Bson.of("_id", Bson.ONE);

  private StableOrder() {}

  /**
   * Returns the stages with sorting added for the values of each {@code $addToSet}, and for the
   * results of a grouping stage if a later stage, such as {@code $limit}, can depend on their
   * order.
   */
  static List<BsonDocument> of(List<BsonDocument> stages) {
    return of(stages, false);
  }

  /**
   * @param isNested whether the stages are a subpipeline, as in {@code $lookup}. Its results can
   *     become an array in the row, so their order always matters.
   */
  private static List<BsonDocument> of(List<BsonDocument> stages, boolean isNested) {
    List<BsonDocument> stable = new ArrayList<>();
    for (int i = 0; i < stages.size(); i++) {
      BsonDocument stage = stages.get(i);
      stable.add(withStableSubpipelines(stage));
      sortingSets(stage).ifPresent(stable::add);
      List<BsonDocument> later = stages.subList(i + 1, stages.size());
      if (!isNested
          && later.stream().allMatch(it -> Stages.PER_DOCUMENT.contains(it.getFirstKey()))) {
        continue;
      }
      if (stage.containsKey("$sortByCount")) {
        stable.add(BsonDocument.parse("{$sort: {count: -1, _id: 1}}"));
      } else if (stage.containsKey("$group") && !Stages.makesOneGroup(stage)) {
        while (i + 1 < stages.size() && stages.get(i + 1).containsKey("$match")) {
          stable.add(stages.get(++i));
        }
        // If the view has its own $sort here, add _id to it as a tie-breaker. A separate sort by
        // _id before it would be useless, because MongoDB drops the first of two adjacent sorts.
        boolean isSorted = i + 1 < stages.size() && stages.get(i + 1).containsKey("$sort");
        BsonDocument order = Bson.copy(isSorted ? stages.get(++i).getDocument("$sort") : BY_ID);
        order.putIfAbsent("_id", Bson.ONE);
        stable.add(Bson.of("$sort", order));
      }
    }
    return stable;
  }

  private static BsonDocument withStableSubpipelines(BsonDocument stage) {
    String name = stage.getFirstKey();
    if (!Set.of("$lookup", "$unionWith", "$facet").contains(name)
        || !(Bson.body(stage) instanceof BsonDocument body)) {
      return stage;
    }
    BsonDocument stable = Bson.copy(body);
    stable.replaceAll((key, value) ->
        name.equals("$facet") || key.equals("pipeline")
            ? new BsonArray(of(Bson.stages(value), true))
            : value);
    return Bson.of(name, stable);
  }

  /**
   * Returns a stage that sorts the results of this stage's {@code $addToSet}s, if it has any. It
   * uses {@code $setUnion}, which returns its values sorted, because old servers lack {@code
   * $sortArray}.
   */
  private static Optional<BsonDocument> sortingSets(BsonDocument stage) {
    BsonDocument sets = new BsonDocument();
    if (Bson.body(stage) instanceof BsonDocument body) {
      BsonValue fields = stage.containsKey("$group") ? body : body.get("output");
      if (fields instanceof BsonDocument accumulators) {
        accumulators.forEach((name, how) -> {
          if (how instanceof BsonDocument it && it.containsKey("$addToSet")) {
            sets.put(name, Bson.of("$setUnion", Bson.array(Bson.reference(name))));
          }
        });
      }
    }
    return sets.isEmpty() ? Optional.empty() : Optional.of(Bson.of("$set", sets));
  }

  /**
   * Returns a stage that sorts the joined documents by {@code _id} if the join's local field is an
   * array. In that case, a {@code $lookup} without a pipeline can return them in another order in
   * each query.
   *
   * @param as the {@code as} field of the {@code $lookup}, which has the joined documents
   * @param local its {@code localField}
   */
  static BsonDocument ofMatches(FieldPath as, FieldPath local) {
    BsonString joined = Bson.reference(as.toString());
    BsonDocument sorted = Bson.of("$sortArray", Bson.of("input", joined).append("sortBy", BY_ID));
    // If the join has overwritten its local field, $isArray can no longer test that field. Test
    // the join's result instead. That is always an array, so the stage then always sorts.
    BsonString key = as.overlaps(local) ? joined : Bson.reference(local.toString());
    BsonDocument isList = Bson.of("$isArray", Bson.array(key));
    return Bson.of(
        "$set", Bson.of(as.toString(), Bson.of("$cond", Bson.array(isList, sorted, joined))));
  }

  /**
   * Returns how two correct results of these stages can still differ: in the order of array
   * elements, or in the last digits of computed numbers.
   */
  static Leeway leewayOf(List<BsonDocument> stages) {
    boolean order = false;
    boolean lastDigits = false;
    boolean isSorted = false;
    for (BsonDocument stage : stages) {
      String name = stage.getFirstKey();
      if (name.equals("$sort")) {
        isSorted = true;
      } else if (name.equals("$lookup") || !Stages.PER_DOCUMENT.contains(name)) {
        lastDigits |= Bson.mentions(stage, Bson.operators("sum avg stdDevPop stdDevSamp"));
        boolean collects =
            Bson.mentions(stage, Bson.operators("lookup graphLookup facet addToSet"));
        boolean pushes = !isSorted && Bson.mentions(stage, Set.of("$push"));
        order |= (collects || pushes) && !Bson.mentions(stage, Set.of("$sort"));
        isSorted &= !Stages.GROUPING.contains(name);
      }
    }
    // The rounding of a floating-point sum depends on the order of the array's elements.
    lastDigits |= order && Bson.mentions(new BsonArray(stages), Bson.operators("sum avg add"));
    return new Leeway(order, lastDigits);
  }
}
