package dev.millrace.views.query;

import dev.millrace.internal.advice.Mongosh;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.protocol.Indexes;
import dev.millrace.views.plan.Catalog;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.GroupKey;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.JoinKey;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.bson.BsonDocument;

/** Finds the queries of views for which MongoDB must read a whole collection. For one check. */
public final class IndexAdvice {
  private static final String CODE = "MR-VIEW-INDEX";

  private final Catalog catalog;

  /** Several joins can need the same index, which is advised once. */
  private final Set<String> advised = new HashSet<>();

  public IndexAdvice(Catalog catalog) {
    this.catalog = catalog;
  }

  public List<Finding> of(View view) {
    List<Finding> findings = new ArrayList<>();
    for (Input input : view.inputs()) {
      if (input.joinedBy != null) {
        ofJoin(view, input, input.joinedBy).ifPresent(findings::add);
      }
      Input.Link link = input.link;
      if (link != null && new ViewRules().leadsToRows(view, input)) {
        List<FieldPath> fields =
            link.equalities().stream().map(it -> it.ofParent().field()).toList();
        missing(view, link.parent(), fields, "each change of " + input.collection, false)
            .ifPresent(findings::add);
      }
    }
    if (view.way() instanceof Way.ByGroup(GroupKey key)) {
      missing(view, view.inputs().getFirst(), key.searched(), "each changed group", false)
          .ifPresent(findings::add);
    }
    return findings;
  }

  private Optional<Finding> ofJoin(View view, Input input, List<JoinKey> keys) {
    List<FieldPath> fields = keys.stream().flatMap(it -> it.indexable().stream()).toList();
    if (fields.isEmpty()) {
      return Optional.of(
          Warning.of(
                  CODE,
                  "MongoDB reads all of {collection} for each row of view {view}, because no index serves $in, or a computed value, in a join",
                  input.collection,
                  view.name())
              .advice(
                  "Compare a stored field of {collection} with localField and foreignField, which also accept arrays",
                  input.collection)
              .finding());
    }
    return missing(view, input, fields, "each row", keys.getFirst().form() != JoinKey.Form.FIELDS);
  }

  /**
   * @param fields an index must have one of them first, or after fields that the view filters by
   * @param isOfExpression whether the query uses {@code $expr}, which no sparse index serves
   */
  private Optional<Finding> missing(
      View view, Input input, List<FieldPath> fields, String occasion, boolean isOfExpression) {
    String collection = input.collection;
    if (!catalog.has(collection) || fields.contains(FieldPath.ID)) {
      return Optional.empty();
    }
    List<BsonDocument> candidates =
        catalog.indexes(collection).stream().filter(it -> serves(it, fields, input)).toList();
    Predicate<BsonDocument> hasOtherCollation =
        it -> Indexes.hasCollation(it) && view.query().collation() == null;
    Predicate<BsonDocument> isSparse = it -> isOfExpression && Catalog.isSet(it, "sparse");
    String key =
        fields.stream()
            .distinct()
            .map(it -> Mongosh.quoted(it.toString()) + ": 1")
            .collect(Collectors.joining(", ", "{", "}"));
    if (!candidates.stream().allMatch(hasOtherCollation.or(isSparse))
        || !advised.add(collection + key)) {
      return Optional.empty();
    }
    String why = fields.getFirst() + " has no index";
    if (!candidates.isEmpty()) {
      why =
          hasOtherCollation.test(candidates.getFirst())
              ? "its index has a collation, and so finds no text for this view"
              : "its index is sparse, which $expr cannot use";
      // The existing index has the default name.
      key += ", {name: %s}".formatted(Mongosh.quoted(fields.getFirst() + "_plain"));
    }
    return Optional.of(
        Warning.of(
                CODE,
                "MongoDB reads all of {collection} for {}, because {}",
                collection,
                occasion,
                why)
            .advice("Run db.getCollection({}).createIndex({})", Mongosh.quoted(collection), key)
            .about(new Namespace(view.name().database(), collection))
            .finding());
  }

  public static boolean serves(BsonDocument index, List<FieldPath> fields, Input input) {
    Set<String> filtered =
        input.fieldConditions().stream().map(BsonDocument::getFirstKey).collect(Collectors.toSet());
    for (String name : index.getDocument("key").keySet()) {
      if (fields.contains(FieldPath.of(name))) {
        return true;
      }
      if (!filtered.contains(name)) {
        return false;
      }
    }
    return false;
  }
}
