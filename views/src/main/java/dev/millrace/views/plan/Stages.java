package dev.millrace.views.plan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Reads the stages that name no other collection, and have no stages inside. */
public final class Stages {
  /** These treat each document by itself. */
  static final Set<String> PER_DOCUMENT =
      Bson.operators(
          "match sort set addFields project unset unwind lookup replaceRoot replaceWith");

  /** These give each of their results a distinct {@code _id}. */
  static final Set<String> GROUPING = Bson.operators("group sortByCount bucket bucketAuto");

  /** An expression that may have any value of the document. */
  private static final BsonValue ANYTHING = Bson.of("$objectToArray", new BsonString("$$ROOT"));

  private Stages() {}

  /**
   * @throws BsonInvalidOperationException if the body has the wrong form
   */
  static List<Stage> read(String name, BsonValue body) {
    Stage readsAll = new Stage.Selection(Fields.ALL);
    return switch (name) {
      case "$match" -> List.of(new Stage.Selection(References.ofQuery(body.asDocument())));
      case "$sort" -> List.of(new Stage.Selection(References.ofOrder(body.asDocument())));
      case "$limit", "$skip", "$sample" -> List.of(new Stage.Selection(Fields.NONE));
      case "$redact", "$densify", "$search", "$vectorSearch" -> List.of(readsAll);
      case "$set", "$addFields" -> List.of(Projections.set(body.asDocument()));
      case "$project" -> List.of(Projections.project(body.asDocument()));
      case "$unset" -> List.of(Projections.unset(body));
      case "$unwind" -> List.of(unwind(body));
      case "$setWindowFields" -> List.of(readsAll, windows(body.asDocument()));
      case "$fill" -> List.of(readsAll, fill(body.asDocument()));
      case "$geoNear" -> List.of(readsAll, geoNear(body.asDocument()));
      default -> List.of(new Stage.Replacement(newDocument(name, body)));
    };
  }

  /** The expression for the documents that a stage makes from scratch. */
  static BsonValue newDocument(String name, BsonValue body) {
    return switch (name) {
      case "$group" -> body.asDocument();
      case "$replaceWith", "$documents" -> body;
      case "$replaceRoot" -> body.asDocument().getOrDefault("newRoot", BsonNull.VALUE);
      case "$count" -> Bson.of(body.asString().getValue(), Bson.ONE);
      case "$sortByCount" -> Bson.of("_id", body);
      case "$bucket", "$bucketAuto" ->
          Bson.copy(body.asDocument().getDocument("output", new BsonDocument()))
              .append("_id", Bson.of("$min", body.asDocument().getOrDefault("groupBy", ANYTHING)));
      default -> ANYTHING;
    };
  }

  static Stage.Unwind unwind(BsonValue body) {
    BsonDocument options = body.isString() ? Bson.of("path", body) : body.asDocument();
    return new Stage.Unwind(
        References.field(options.getString("path"))
            .filter(it -> !it.isEmpty())
            .orElseThrow(() -> new BsonInvalidOperationException("the path names no field")),
        Catalog.isSet(options, "preserveNullAndEmptyArrays"),
        options.get("includeArrayIndex") instanceof BsonString it
            ? FieldPath.of(it.getValue())
            : null);
  }

  private static Stage windows(BsonDocument body) {
    Map<FieldPath, BsonValue> fields = new LinkedHashMap<>();
    body.getDocument("output").forEach((name, how) -> fields.put(FieldPath.of(name), how));
    return new Stage.Assignment(fields, true);
  }

  private static Stage fill(BsonDocument body) {
    Map<FieldPath, BsonValue> fields = new LinkedHashMap<>();
    body.getDocument("output")
        .forEach((name, how) -> {
          BsonValue own = Bson.reference(name);
          BsonValue other = how.asDocument().getOrDefault("value", own);
          fields.put(FieldPath.of(name), Bson.of("$ifNull", Bson.array(own, other)));
        });
    return new Stage.Assignment(fields, true);
  }

  /** Without {@code key}, an index decides from which field the place and the distance come. */
  private static Stage geoNear(BsonDocument body) {
    BsonValue place =
        body.get("key") instanceof BsonString key
            ? Bson.of("$min", Bson.reference(key.getValue()))
            : ANYTHING;
    Map<FieldPath, BsonValue> fields = new LinkedHashMap<>();
    for (String option : List.of("distanceField", "includeLocs")) {
      if (body.get(option) instanceof BsonString field) {
        fields.put(FieldPath.of(field.getValue()), place);
      }
    }
    return new Stage.Assignment(fields, true);
  }

  public static BsonValue keyOfGroup(BsonDocument stage) {
    return Bson.body(stage).asDocument().getOrDefault("_id", BsonNull.VALUE);
  }

  static boolean makesOneGroup(BsonDocument stage) {
    return stage.containsKey("$group") && References.ofExpression(keyOfGroup(stage)).isNone();
  }
}
