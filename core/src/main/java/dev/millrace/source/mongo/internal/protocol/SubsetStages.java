package dev.millrace.source.mongo.internal.protocol;

import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Translates the filter and the projection of a {@link Subset} for change streams and queries. */
public final class SubsetStages {
  /** A temporary field that marks an event whose document does not match the filter. */
  private static final String OUT = "millraceOut";

  private static final String FULL = "fullDocument";
  private static final String BEFORE = "fullDocumentBeforeChange";

  /** The fields of an event (6.0 to 8.0) that an inclusion projection must keep. */
  private static final List<String> EVENT =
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
   * The stages after the {@code $match} of a change stream. They turn an event into a delete if its
   * document does not match the filter. The filter ignores events without a document.
   */
  static List<BsonDocument> ofStream(Subset subset) {
    List<BsonDocument> stages = new ArrayList<>();
    if (subset.isFiltering()) {
      stages.add(set(new BsonDocument(OUT, isOut(FULL, subset.expression()))));
      stages.add(
          set(
              new BsonDocument()
                  .append("operationType", ifOut(new BsonString("delete"), "operationType"))
                  .append(FULL, ifOut(new BsonString("$$REMOVE"), FULL))
                  .append(
                      "updateDescription", ifOut(new BsonString("$$REMOVE"), "updateDescription"))
                  // Hide a pre-image that does not match the filter.
                  .append(
                      BEFORE,
                      operator(
                          "$cond",
                          isOut(BEFORE, subset.expression()),
                          new BsonString("$$REMOVE"),
                          new BsonString("$" + BEFORE)))));
      stages.add(unset(OUT));
    }
    if (subset.isProjecting()) {
      stages.add(subset.isExcluding() ? without(subset) : with(subset));
    }
    return stages;
  }

  /** An expression that is true if the field has a document that does not match. */
  private static BsonValue isOut(String field, BsonValue expression) {
    // Rebinding CURRENT makes the filter's paths relative to the document.
    BsonDocument ofDocument =
        new BsonDocument("vars", new BsonDocument("CURRENT", new BsonString("$" + field)))
            .append("in", expression);
    BsonDocument hasDocument =
        operator(
            "$eq",
            new BsonDocument("$type", new BsonString("$" + field)),
            new BsonString("object"));
    return operator("$and", hasDocument, operator("$not", new BsonDocument("$let", ofDocument)));
  }

  private static BsonDocument ifOut(BsonValue then, String otherwise) {
    return operator("$cond", new BsonString("$" + OUT), then, new BsonString("$" + otherwise));
  }

  /** Also removes the update description, which could reveal excluded fields. */
  private static BsonDocument without(Subset subset) {
    List<String> paths = new ArrayList<>(List.of("updateDescription"));
    for (String path : subset.projection().keySet()) {
      paths.add(FULL + "." + path);
      paths.add(BEFORE + "." + path);
    }
    return unset(paths.toArray(String[]::new));
  }

  private static BsonDocument with(Subset subset) {
    BsonDocument fields = new BsonDocument();
    EVENT.forEach(field -> fields.append(field, new BsonInt32(1)));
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

  static BsonDocument operator(String name, BsonValue... arguments) {
    return new BsonDocument(name, new BsonArray(List.of(arguments)));
  }

  /** Combines a query with the subset's filter. */
  static BsonDocument among(Subset subset, BsonDocument filter) {
    BsonDocument both = filter.clone();
    both.putAll(subset.filter());
    return both;
  }

  /** The projection for {@code find}; empty for whole documents. */
  public static BsonDocument fields(Subset subset) {
    BsonDocument fields = subset.projection().clone();
    fields.replaceAll((path, value) -> BsonBoolean.valueOf(Subset.isTrue(value)));
    return fields;
  }
}
