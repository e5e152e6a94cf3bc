package dev.millrace.source.mongo.protocol;

import dev.millrace.model.NamePattern;
import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Translates the filter and the projection of a {@link Subset} for change streams and queries. A
 * subset selects the documents and fields that are replicated. Its <em>rules</em> give some
 * collections a filter and a projection of their own.
 */
public final class SubsetStages {
  /** A temporary field that marks an event whose document does not match the filter. */
  private static final String FILTERED_OUT = "millraceOut";

  /**
   * A temporary field with the index of the projection that applies to the event's collection, in
   * the list of all projections; -1 if none applies.
   */
  private static final String PROJECTION = "millraceProjection";

  private static final BsonValue NAMESPACE =
      BsonDocument.parse("{$concat: ['$$ROOT.ns.db', '.', '$$ROOT.ns.coll']}");
  private static final BsonValue REMOVE = new BsonString("$$REMOVE");

  private static final String FULL = "fullDocument";
  private static final String BEFORE = "fullDocumentBeforeChange";

  /** The fields of a change event (MongoDB 6.0 to 8.0) that an inclusion projection must keep. */
  private static final List<String> EVENT_FIELDS =
      List.of(
          "_id",
          "operationType",
          "clusterTime",
          "wallTime",
          "ns",
          "nsType",
          "to",
          "documentKey",
          "collectionUUID",
          "operationDescription",
          "lsid",
          "txnNumber");

  private SubsetStages() {}

  /**
   * Returns the stages that follow the {@code $match} of a change stream. They turn an event into a
   * delete if its document does not match the filter, because the target may have a row from when
   * it did match. Events without a document pass the filter. The last stages apply the projection.
   *
   * @param queries translates a query filter into an aggregation expression
   */
  static List<BsonDocument> ofStream(Subset subset, QueryExpression queries) {
    List<BsonDocument> stages = new ArrayList<>();
    if (subset.filtersAny()) {
      BsonValue matches = byCollection(subset, it -> queries.of(it.filter()));
      stages.add(set(new BsonDocument(FILTERED_OUT, isFilteredOut(FULL, matches))));
      stages.add(
          set(
              new BsonDocument()
                  .append("operationType", ifFilteredOut(new BsonString("delete"), "operationType"))
                  .append(FULL, ifFilteredOut(REMOVE, FULL))
                  .append("updateDescription", ifFilteredOut(REMOVE, "updateDescription"))
                  // Hide a pre-image that does not match the filter.
                  .append(
                      BEFORE,
                      operator(
                          "$cond",
                          isFilteredOut(BEFORE, matches),
                          REMOVE,
                          new BsonString("$" + BEFORE)))));
      stages.add(unset(FILTERED_OUT));
    }
    if (subset.rules().stream()
        .anyMatch(it -> !it.subset().projection().equals(subset.projection()))) {
      stages.addAll(projectionsByCollection(subset));
    } else if (subset.isProjecting()) {
      stages.add(subset.isExcluding() ? exclusionStage(subset) : inclusionStage(subset));
    }
    return stages;
  }

  /**
   * Builds an expression whose result depends on the event's collection: it is what the function
   * {@code value} returns for the subset (filter and projection) that is configured for that
   * collection.
   */
  private static BsonValue byCollection(Subset subset, Function<Subset, BsonValue> value) {
    if (subset.rules().isEmpty()) {
      return value.apply(subset);
    }
    BsonArray branches = new BsonArray();
    for (Subset.Rule rule : subset.rules()) {
      branches.add(
          new BsonDocument("case", namespaceMatches(rule.collections()))
              .append("then", value.apply(rule.subset())));
    }
    return new BsonDocument(
        "$switch", new BsonDocument("branches", branches).append("default", value.apply(subset)));
  }

  private static BsonValue namespaceMatches(String collections) {
    return NamePattern.isPattern(collections)
        ? new BsonDocument(
            "$regexMatch",
            new BsonDocument("input", NAMESPACE)
                .append("regex", new BsonRegularExpression(NamePattern.regex(collections), "s")))
        : operator("$eq", NAMESPACE, Expressions.literal(new BsonString(collections)));
  }

  /**
   * Applies each collection's own projection. A projection stage cannot depend on the event, so
   * each projection works on its own temporary fields. For example, if projection 1 applies to an
   * event, its {@code fullDocument} is copied to {@code millraceProjection1fullDocument}, projected
   * there, and copied back. The pre-image is treated in the same way.
   */
  private static List<BsonDocument> projectionsByCollection(Subset subset) {
    List<BsonDocument> projections =
        Stream.concat(Stream.of(subset), subset.rules().stream().map(Subset.Rule::subset))
            .filter(Subset::isProjecting)
            .map(Subset::projection)
            .distinct()
            .toList();
    BsonValue number =
        byCollection(subset, it -> new BsonInt32(projections.indexOf(it.projection())));
    BsonDocument toTemporary = new BsonDocument();
    BsonDocument fromTemporary =
        new BsonDocument(
            "updateDescription",
            operator("$cond", hasProjection(-1), new BsonString("$updateDescription"), REMOVE));
    BsonDocument kept = new BsonDocument();
    Stream.concat(EVENT_FIELDS.stream(), Stream.of(FULL, BEFORE, "updateDescription", PROJECTION))
        .forEach(field -> kept.append(field, BsonBoolean.TRUE));
    List<String> removed = new ArrayList<>();
    for (String document : List.of(FULL, BEFORE)) {
      BsonString whole = new BsonString("$" + document);
      BsonArray candidates = new BsonArray();
      for (int i = 0; i < projections.size(); i++) {
        String field = PROJECTION + i + document;
        toTemporary.append(field, operator("$cond", hasProjection(i), whole, REMOVE));
        candidates.add(new BsonString("$" + field));
        Stream<String> paths = projections.get(i).keySet().stream().map(path -> field + "." + path);
        if (new Subset(new BsonDocument(), projections.get(i)).isExcluding()) {
          kept.append(field, BsonBoolean.TRUE);
          paths.forEach(removed::add);
        } else {
          kept.append(field + "._id", BsonBoolean.TRUE);
          paths.forEach(path -> kept.append(path, BsonBoolean.TRUE));
        }
      }
      candidates.add(whole);
      fromTemporary.append(document, new BsonDocument("$ifNull", candidates));
    }
    List<BsonDocument> stages =
        new ArrayList<>(
            List.of(
                set(new BsonDocument(PROJECTION, number)),
                set(toTemporary),
                new BsonDocument("$project", kept)));
    if (!removed.isEmpty()) {
      stages.add(unset(removed.toArray(String[]::new)));
    }
    stages.add(set(fromTemporary));
    stages.add(
        unset(
            Stream.concat(Stream.of(PROJECTION), toTemporary.keySet().stream())
                .toArray(String[]::new)));
    return stages;
  }

  private static BsonValue hasProjection(int number) {
    return operator("$eq", new BsonString("$" + PROJECTION), new BsonInt32(number));
  }

  /** An expression that is true if the field has a document that does not match. */
  private static BsonValue isFilteredOut(String field, BsonValue expression) {
    // Rebinding CURRENT makes the filter's paths relative to the document.
    BsonDocument ofDocument =
        new BsonDocument("vars", new BsonDocument("CURRENT", new BsonString("$" + field)))
            .append("in", expression);
    BsonDocument hasDocument =
        operator(
            "$eq",
            new BsonDocument("$type", new BsonString("$" + field)),
            new BsonString("object"));
    return Expressions.when(hasDocument, operator("$not", new BsonDocument("$let", ofDocument)));
  }

  private static BsonDocument ifFilteredOut(BsonValue then, String elseField) {
    return operator(
        "$cond", new BsonString("$" + FILTERED_OUT), then, new BsonString("$" + elseField));
  }

  /**
   * Builds the stage for an exclusion projection. It also removes the update description, which
   * could reveal excluded fields.
   */
  private static BsonDocument exclusionStage(Subset subset) {
    List<String> paths = new ArrayList<>(List.of("updateDescription"));
    for (String path : subset.projection().keySet()) {
      paths.add(FULL + "." + path);
      paths.add(BEFORE + "." + path);
    }
    return unset(paths.toArray(String[]::new));
  }

  private static BsonDocument inclusionStage(Subset subset) {
    BsonDocument fields = new BsonDocument();
    EVENT_FIELDS.forEach(field -> fields.append(field, new BsonInt32(1)));
    for (String document : List.of(FULL, BEFORE)) {
      fields.append(document + "._id", new BsonInt32(1));
      subset.projection().keySet().stream()
          .filter(path -> !path.equals("_id"))
          .forEach(path -> fields.append(document + "." + path, new BsonInt32(1)));
    }
    return new BsonDocument("$project", fields);
  }

  private static BsonDocument set(BsonDocument fields) {
    return new BsonDocument("$set", fields);
  }

  private static BsonDocument unset(String... paths) {
    BsonArray list = new BsonArray();
    for (String path : paths) {
      list.add(new BsonString(path));
    }
    return new BsonDocument("$unset", list);
  }

  public static BsonDocument operator(String name, BsonValue... arguments) {
    return new BsonDocument(name, new BsonArray(List.of(arguments)));
  }

  /**
   * Returns a query that requires both the filter and the condition. The filter is nested in {@code
   * $and}, because both may name the same field.
   */
  public static BsonDocument requiringBoth(BsonDocument filter, BsonDocument condition) {
    return filter.isEmpty()
        ? condition
        : condition.clone().append("$and", new BsonArray(List.of(filter)));
  }

  /** The projection for {@code find}; empty for whole documents. */
  public static BsonDocument fields(Subset subset) {
    BsonDocument fields = subset.projection().clone();
    fields.replaceAll((path, value) -> BsonBoolean.valueOf(Subset.isTrue(value)));
    return fields;
  }
}
