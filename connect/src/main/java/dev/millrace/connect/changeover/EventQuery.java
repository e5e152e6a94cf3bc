package dev.millrace.connect.changeover;

import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.EventRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Applies a query on change events to the things that MongoDB does not filter with it: snapshot
 * documents, and events about whole collections.
 */
record EventQuery(BsonDocument query) {
  private static final BsonDocument ALL = new BsonDocument();
  private static final BsonDocument NONE = EventRules.NO_DOCUMENT;
  private static final Set<String> LOGICAL = Set.of("$and", "$or", "$nor");
  private static final Set<BsonValue> IS_PRESENT =
      Set.of(BsonDocument.parse("{$exists: true}"), BsonDocument.parse("{$ne: null}"));

  /**
   * Returns a query for the documents of a collection whose insert events would match.
   *
   * @throws IllegalArgumentException with advice, if no such query exists; this does not depend on
   *     the collection
   */
  BsonDocument ofDocuments(Namespace namespace) {
    BsonDocument insert =
        new BsonDocument("operationType", new BsonString("insert"))
            .append(
                "ns",
                new BsonDocument("db", new BsonString(namespace.database()))
                    .append("coll", new BsonString(namespace.collection())));
    return reduce(
        query,
        (path, condition) -> {
          try {
            return ofDocuments(insert, path, condition);
          } catch (IllegalArgumentException | BsonInvalidOperationException e) {
            throw new IllegalArgumentException(
                "a snapshot cannot check the condition on \"%s\" (%s). Change the condition, or take no snapshot"
                    .formatted(path, e.getMessage()),
                e);
          }
        });
  }

  private static BsonDocument ofDocuments(BsonDocument insert, String path, BsonValue condition) {
    if (path.startsWith("fullDocument.") || (path + ".").startsWith("documentKey._id.")) {
      return new BsonDocument(path.substring(path.indexOf('.') + 1), condition);
    }
    if (path.matches("fullDocument|documentKey|_id(\\..*)?")) {
      if (path.contains(".") || !IS_PRESENT.contains(condition)) {
        throw new IllegalArgumentException("name a field of fullDocument instead");
      }
      return ALL;
    }
    return evaluate(insert, path, condition);
  }

  /**
   * Whether an event without a document matches; false if only MongoDB could evaluate the query.
   */
  boolean matches(BsonDocument event) {
    try {
      return reduce(query, (path, condition) -> evaluate(event, path, condition)).equals(ALL);
    } catch (IllegalArgumentException | BsonInvalidOperationException e) {
      return false;
    }
  }

  private static BsonDocument evaluate(BsonDocument event, String path, BsonValue condition) {
    if (path.startsWith("$")) {
      throw new IllegalArgumentException("only conditions on fields are supported");
    }
    BsonValue value = event;
    for (String name : path.split("\\.", -1)) {
      value = value instanceof BsonDocument parent ? parent.get(name) : null;
    }
    return FieldCondition.isMet(condition, value) ? ALL : NONE;
  }

  /**
   * Rewrites a query: passes each condition on a field through {@code field}, and removes the parts
   * that become always true or always false.
   */
  private static BsonDocument reduce(
      BsonDocument query, BiFunction<String, BsonValue, BsonDocument> field) {
    List<BsonDocument> parts = new ArrayList<>();
    query.forEach((name, condition) -> {
      if (!LOGICAL.contains(name)) {
        parts.add(field.apply(name, condition));
      } else if (condition instanceof BsonArray list
          && list.stream().allMatch(BsonValue::isDocument)) {
        parts.add(join(name, list.stream().map(each -> reduce(each.asDocument(), field)).toList()));
      } else {
        throw new IllegalArgumentException(name + " needs an array of conditions");
      }
    });
    return join("$and", parts);
  }

  private static BsonDocument join(String operator, List<BsonDocument> parts) {
    boolean isOr = operator.equals("$or");
    if (parts.contains(operator.equals("$and") ? NONE : ALL)) {
      return isOr ? ALL : NONE;
    }
    List<BsonDocument> undecided =
        parts.stream().filter(each -> !each.equals(ALL) && !each.equals(NONE)).toList();
    if (undecided.isEmpty()) {
      return isOr ? NONE : ALL;
    }
    return new BsonDocument(operator, new BsonArray(undecided));
  }
}
