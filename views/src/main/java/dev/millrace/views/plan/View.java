package dev.millrace.views.plan;

import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.Leeway;
import dev.millrace.source.Views;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * A view, with the plan to keep it current.
 *
 * @param inputs the first is the root
 * @param isRemembered whether Millrace must keep a copy of the rows, to know which ones a change
 *     removes. Otherwise each root document has at most one row, which has its {@code _id}.
 */
public record View(
    Namespace name, List<Input> inputs, Query query, Way way, Ids ids, boolean isRemembered) {
  /**
   * What MongoDB runs on the root collection.
   *
   * @param collation null for that of the root collection
   * @param joinedViews the views that the stages name. Their definitions can change at any time.
   * @param answersByName whether a query of the view's name for some ids gives the same rows
   */
  public record Query(
      List<BsonDocument> pipeline,
      @Nullable BsonDocument collation,
      Map<String, Views.Definition> joinedViews,
      Leeway leeway,
      boolean answersByName) {}

  /** Where the ids of rows come from. */
  public enum Ids {
    /** Each row gets the id of its part. */
    OF_PART,
    /** A row keeps its own {@code _id}. Without one, it gets the id of its part. */
    OWN_OR_OF_PART,
    /** As above, but with a hash of the row, because its part is unknown or has a private id. */
    OWN_OR_HASH
  }

  public Namespace root() {
    return collectionOf(inputs.getFirst());
  }

  public Namespace collectionOf(Input input) {
    return new Namespace(name.database(), input.collection);
  }

  /** Whether the id of a row leads to its root document, so that single rows can be queried. */
  public boolean hasIdsOfRoot() {
    return way instanceof Way.ByRow && ids == Ids.OF_PART;
  }

  public boolean isTimed() {
    return way instanceof Way.Whole whole && whole.isTimed();
  }

  View readBy(Way other) {
    return new View(name, inputs, query, other, ids, isRemembered);
  }

  public View remembered() {
    return new View(name, inputs, query, way, ids, true);
  }

  /**
   * The UUID that checkpoints store for a view. It tells the next start whether the table can have
   * rows that only a remembered copy accounts for.
   */
  public static UUID uuid(Namespace view, boolean isRemembered) {
    return UUID.nameUUIDFromBytes(
        (view + (isRemembered ? "\0remembered" : "")).getBytes(StandardCharsets.UTF_8));
  }

  /** Changes if the view, or one that it reads, is defined differently. */
  public String fingerprint() {
    List<BsonDocument> all = new ArrayList<>(query.pipeline());
    Optional.ofNullable(query.collation()).ifPresent(all::add);
    query
        .joinedViews()
        .forEach((view, it) -> all.add(Bson.of(view, new BsonString(fingerprint(it)))));
    return fingerprint(new Views.Definition(root().collection(), all));
  }

  public static String fingerprint(Views.Definition definition) {
    BsonDocument all = new BsonDocument(definition.on(), new BsonArray(definition.pipeline()));
    return Long.toHexString(
        UUID.nameUUIDFromBytes(RawValue.of(all).copy()).getLeastSignificantBits());
  }
}
