package dev.millrace.views.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * One place at which a view reads a collection: its root, a join or a union. The fields of this
 * object are set while the view is planned, and do not change afterwards.
 *
 * <p>The <em>root</em> is the collection on which a view is defined. The <em>parents</em> of a
 * joined document are the documents to which a {@code $lookup} adds it.
 */
public final class Input {
  /** The collection's name; empty if the documents are not from one in the view's database. */
  public final String collection;

  /** How to find the parents of a document. Null for the root, and if no query can find them. */
  public @Nullable Link link;

  /**
   * The values that MongoDB compares to find the documents to join to one parent. Null if this
   * input is no join, or if the joined documents do not depend on the parent.
   */
  public @Nullable List<JoinKey> joinedBy;

  /** False for a time series, whose changes MongoDB does not report. */
  public boolean hasEvents = true;

  /** Whether Millrace has added a stage that orders the joined documents. */
  boolean isSorted;

  /** The queries of the leading {@code $match} stages. A document that fails one affects no row. */
  public final List<BsonDocument> filters = new ArrayList<>();

  /** The fields of this input's documents that can influence the view's rows. */
  public Fields used = Fields.NONE;

  /**
   * The fields of a document that are needed to find the rows that depend on it: those by which it
   * is joined or grouped, or else its {@code _id}.
   */
  public List<FieldPath> keys = List.of(FieldPath.ID);

  /**
   * The condition of a join. A document of this input is joined to each document of the input
   * {@code parent} for which all the equalities hold.
   */
  public record Link(Input parent, List<Equality> equalities) {}

  /**
   * Two stored fields that a join requires to be equal. A {@code Copied} is a field together with
   * any conversion that the view applies to it, such as {@code $toString}.
   *
   * @param own the field of this input's documents, like {@code foreignField}
   * @param ofParent the field of the parent, like {@code localField}
   */
  public record Equality(Copied own, Copied ofParent) {}

  Input(String collection) {
    this.collection = collection;
  }

  /** Whether this is the root, or has a chain of links to it. */
  public boolean leadsTo(Input root) {
    return equals(root) || (link != null && link.parent().leadsTo(root));
  }

  /** Whether the keys are the {@code _id} or parts of it, and so never change. */
  public boolean hasKeyInId() {
    return keys.stream().allMatch(it -> it.startsWith(FieldPath.ID));
  }

  /** The conditions of the filters on single fields. Unlike {@code $expr}, they cannot fail. */
  public List<BsonDocument> fieldConditions() {
    return filters.stream().flatMap(Input::fieldConditions).toList();
  }

  private static Stream<BsonDocument> fieldConditions(BsonDocument query) {
    return Stream.concat(
        query.entrySet().stream()
            .filter(it -> !it.getKey().startsWith("$"))
            .map(it -> Bson.of(it.getKey(), it.getValue())),
        Bson.stages(query.get("$and")).stream().flatMap(Input::fieldConditions));
  }

  /** Makes a query skip excluded documents, and lets it use an index on the filtered fields. */
  public BsonDocument narrowed(BsonDocument query) {
    BsonArray all = new BsonArray(fieldConditions());
    all.add(query);
    return Bson.of("$and", all);
  }

  public Fields filteredFields() {
    return filters.stream().map(References::ofQuery).reduce(Fields.NONE, Fields::and);
  }

  public Fields keyFields() {
    return keys.stream()
        .map(it -> Fields.NONE.with(it, Fields.ALL))
        .reduce(Fields.NONE, Fields::and);
  }

  /**
   * Returns a copy of the document with only the top-level fields that contain its {@code keys}.
   * Documents that agree in those fields give equal copies, so duplicates can be dropped.
   */
  public BsonDocument keysOf(BsonDocument document) {
    BsonDocument kept = new BsonDocument();
    for (FieldPath key : keys) {
      Optional.ofNullable(document.get(key.first())).ifPresent(it -> kept.put(key.first(), it));
    }
    return kept;
  }
}
