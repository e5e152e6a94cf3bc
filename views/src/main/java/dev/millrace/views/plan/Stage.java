package dev.millrace.views.plan;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * An aggregation stage of a MongoDB view, reduced to which fields it reads and writes. Millrace
 * uses this model to trace the fields of the view's rows back to stored fields.
 */
sealed interface Stage {
  /**
   * Filters or reorders documents without changing them, like {@code $match}, {@code $sort} or
   * {@code $limit}.
   *
   * @param read the fields by which the stage filters or sorts
   */
  record Selection(Fields read) implements Stage {}

  /**
   * Sets fields to the results of expressions, like {@code $set} or {@code $project}. A field that
   * {@code $project} merely keeps is represented as an assignment of its own value.
   *
   * @param keepsOthers whether fields that are not assigned remain; false for {@code $project}
   */
  record Assignment(Map<FieldPath, BsonValue> fields, boolean keepsOthers) implements Stage {}

  record Removal(List<FieldPath> fields) implements Stage {}

  /**
   * An {@code $unwind}.
   *
   * @param keepsEmpty its option {@code preserveNullAndEmptyArrays}
   * @param index the field that gets the element's index; null for none
   */
  record Unwind(FieldPath array, boolean keepsEmpty, @Nullable FieldPath index) implements Stage {}

  /**
   * Makes new documents from an expression, like {@code $replaceRoot}. A {@code $group} is
   * represented this way too, with its body as the expression.
   */
  record Replacement(BsonValue document) implements Stage {}

  /**
   * A {@code $lookup} or {@code $graphLookup}.
   *
   * @param joined the flow that supplies the joined documents
   * @param keys the pairs of values that the join compares for equality
   * @param variables the fields that the join's {@code let} reads
   * @param shownVariables the subset of {@code variables} whose values can appear in the joined
   *     documents
   * @param isSingle whether one key matches at most one document; calling it may query the server's
   *     indexes
   */
  record Join(
      FieldPath as,
      Flow joined,
      List<JoinKey> keys,
      Fields variables,
      Fields shownVariables,
      BooleanSupplier isSingle)
      implements Stage {}

  /** Adds the documents of another flow. */
  record Union(Flow other) implements Stage {}

  /**
   * A {@code $facet}. It passes all documents through each branch, and returns one document that
   * has a field with the results of each branch.
   */
  record Facets(Map<String, Flow> branches) implements Stage {}

  /**
   * A marker that MongoDB does not run: at this point of the flow, the documents are those of the
   * collection or view {@code name}. Millrace uses it to check whether a row reveals a field that
   * the configuration declares private for that name.
   */
  record Named(String name) implements Stage {}
}
