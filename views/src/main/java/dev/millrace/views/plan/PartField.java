package dev.millrace.views.plan;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Adds a hidden field to a view's pipeline, so that each row shows which part of the view it
 * belongs to.
 *
 * <p>The hidden field holds the {@code _id} of the part's root document or group, and survives
 * stages that remove or replace {@code _id}. The view's own expressions never see the field, and
 * {@code RowIds} takes it out of the finished row.
 */
public final class PartField {
  public static final String NAME = "__millrace_part";

  private static final BsonDocument ONLY_HIDDEN_FIELD = Bson.of(NAME, Bson.reference(NAME));

  /**
   * An expression for the current document without the hidden field. {@code $unsetField} would be
   * shorter, but Millrace also reads views from old servers that lack it.
   */
  private static final BsonDocument ROOT_WITHOUT_FIELD =
      BsonDocument.parse(
          "{$arrayToObject: {$filter: {input: {$objectToArray: '$$ROOT'}, cond: {$ne: ['$$this.k', '%s']}}}}"
              .formatted(NAME));

  private static final Set<String> STAGES_THAT_KEEP_FIELDS =
      Bson.operators("limit skip sample setWindowFields fill graphLookup");

  private PartField() {}

  /** Whether the hidden field can be carried through this stage without changing its result. */
  static boolean canPass(BsonDocument stage) {
    String name = stage.getFirstKey();
    return (Stages.PER_DOCUMENT.contains(name) || STAGES_THAT_KEEP_FIELDS.contains(name))
        && !Bson.mentions(stage, Set.of("$jsonSchema", "$where", "CURRENT"));
  }

  /**
   * Returns a pipeline that sets the hidden field, and then runs these stages, rewritten to keep
   * the field.
   *
   * @param stages stages for which {@link #canPass} holds. The documents that enter the first one
   *     must still have the id of their part as {@code _id}.
   */
  static List<BsonDocument> through(List<BsonDocument> stages) {
    BsonDocument first = Bson.of("$addFields", Bson.of(NAME, Bson.reference("_id")));
    return Stream.concat(Stream.of(first), stages.stream().map(PartField::through)).toList();
  }

  private static BsonDocument through(BsonDocument stage) {
    String name = stage.getFirstKey();
    BsonValue body = References.inExpressions(stage, PartField::hidingField);
    // A $project that lists the fields to keep (an Assignment) must list the hidden field too.
    if (name.equals("$project")
        && Projections.project(body.asDocument()) instanceof Stage.Assignment) {
      return Bson.of(name, Bson.copy(body.asDocument()).append(NAME, Bson.ONE));
    }
    if (name.startsWith("$replace")) {
      // The original stage fails if the new document is null, and the rewritten stage must fail
      // too. $mergeObjects accepts null but rejects a number, so turn null into a number.
      BsonValue document = Bson.of("$ifNull", Bson.array(Stages.newDocument(name, body), Bson.ONE));
      return Bson.of(
          "$replaceRoot",
          Bson.of("newRoot", Bson.of("$mergeObjects", Bson.array(document, ONLY_HIDDEN_FIELD))));
    }
    return Bson.of(name, body);
  }

  /**
   * Rewrites references to the whole document, such as {@code $$ROOT}, to omit the hidden field.
   */
  private static BsonValue hidingField(BsonValue expression) {
    return References.replacing(
        expression,
        text ->
            References.field(text).filter(FieldPath::isEmpty).isPresent()
                ? ROOT_WITHOUT_FIELD
                : text);
  }
}
