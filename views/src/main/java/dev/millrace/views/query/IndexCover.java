package dev.millrace.views.query;

import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Fields;
import dev.millrace.views.plan.References;
import dev.millrace.views.plan.View;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * If an index has all fields of a view, MongoDB may not read the documents. The view then sees a
 * missing field as null, so a query for some ids must do so too. Not thread-safe.
 */
public final class IndexCover {
  /** Matches every document, but no index can tell that, so MongoDB reads the documents. */
  public static final BsonDocument FETCHED =
      BsonDocument.parse("{__millrace_absent: {$exists: false}}");

  /** MongoDB can choose another plan as the data changes. */
  private static final long PLAN_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final View view;
  private final Aggregations aggregations;
  private List<BsonDocument> indexes = List.of();
  private List<BsonDocument> stages = List.of();
  private long explainedAt;

  public IndexCover(View view, Aggregations aggregations) {
    this.view = view;
    this.aggregations = aggregations;
  }

  /** The indexes that have all fields of a view. Without a filter or a sort, MongoDB uses none. */
  static List<BsonDocument> candidates(View view, Aggregations aggregations) {
    Fields used = view.inputs().getFirst().used;
    if (used.others()
        || !Bson.mentions(new BsonArray(view.query().pipeline()), Bson.operators("match sort"))) {
      return List.of();
    }
    Set<String> needed = used.without(FieldPath.ID).topLevel();
    return aggregations.indexesOf(view.root()).stream()
        .filter(it ->
            References.ofOrder(it.getDocument("key"))
                .and(
                    References.ofQuery(
                        it.getDocument("partialFilterExpression", new BsonDocument())))
                .topLevel()
                .containsAll(needed))
        .toList();
  }

  /** Returns the stages that show a root document as the view's present plan sees it. */
  public List<BsonDocument> stages() {
    List<BsonDocument> present = candidates(view, aggregations);
    if (!present.equals(indexes) || System.nanoTime() - explainedAt > PLAN_NANOS) {
      stages = present.isEmpty() ? List.of() : stagesFor(aggregations.explain(view));
      indexes = present;
      explainedAt = System.nanoTime();
    }
    return stages;
  }

  private List<BsonDocument> stagesFor(BsonDocument explained) {
    BsonValue plan = valuesOf("winningPlan", explained).findFirst().orElse(BsonNull.VALUE);
    List<BsonValue> steps = valuesOf("stage", plan).toList();
    BsonDocument nulls = new BsonDocument();
    // A plan for one document, such as EXPRESS_IXSCAN, has the pattern as a text, and fetches.
    valuesOf("keyPattern", plan)
        .filter(BsonValue::isDocument)
        .flatMap(it -> it.asDocument().keySet().stream())
        .filter(it ->
            !it.startsWith("$") && !view.inputs().getFirst().used.at(FieldPath.of(it)).isNone())
        .forEach(it ->
            nulls.put(it, Bson.of("$ifNull", Bson.array(Bson.reference(it), BsonNull.VALUE))));
    boolean fetches = nulls.isEmpty() || steps.contains(new BsonString("FETCH"));
    if (fetches) {
      return List.of(Bson.of("$match", FETCHED));
    }
    // MongoDB moves later filters to the front, where they still see that a field is missing. A
    // sparse or a partial index can then answer $exists.
    BsonValue filter = valuesOf("parsedQuery", explained).findFirst().orElse(new BsonDocument());
    return List.of(Bson.of("$match", filter), Bson.of("$set", nulls));
  }

  private static Stream<BsonValue> valuesOf(String field, BsonValue in) {
    return switch (in) {
      case BsonArray array -> array.stream().flatMap(it -> valuesOf(field, it));
      case BsonDocument document ->
          Stream.concat(
              Stream.ofNullable(document.get(field)),
              document.values().stream().flatMap(it -> valuesOf(field, it)));
      default -> Stream.empty();
    };
  }
}
