package dev.millrace.connect.changeover;

import dev.millrace.model.RawValue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * The aggregation pipeline in a replaced connector's configuration. MongoDB runs its {@code $match}
 * stages, and then the connector applies its {@linkplain Projection projections}.
 */
public final class Stages {
  private final List<BsonDocument> queries = new ArrayList<>();
  private final List<Projection> projections = new ArrayList<>();

  /**
   * Parses a JSON array of stages. A blank text has none.
   *
   * @throws IllegalArgumentException with advice, if Millrace cannot run a stage
   */
  public Stages(String json) {
    for (BsonDocument stage : parse(json)) {
      String name = stage.size() == 1 ? stage.getFirstKey() : "";
      BsonValue operand = stage.get(name, BsonNull.VALUE);
      if (name.equals("$match") && operand instanceof BsonDocument query) {
        pathsOf(query).forEach(this::requireUnchanged);
        queries.add(query);
      } else if (name.equals("$project")) {
        projections.add(new Projection(operand));
      } else if (name.equals("$unset")) {
        projections.add(Projection.unset(operand));
      } else {
        throw new IllegalArgumentException(
            "Millrace runs $match, $project and $unset, but not %s. Use these, or reshape the records in the consumer"
                .formatted(stage.keySet()));
      }
    }
  }

  private static List<BsonDocument> parse(String json) {
    if (json.isBlank()) {
      return List.of();
    }
    try {
      return BsonArray.parse(json).stream().map(BsonValue::asDocument).toList();
    } catch (JsonParseException | BsonInvalidOperationException e) {
      throw new IllegalArgumentException("it is no JSON array of stages: " + e.getMessage(), e);
    }
  }

  /** Returns the fields that a query tests, and its operators that can test any, such as $expr. */
  private static Stream<String> pathsOf(BsonDocument query) {
    return query.entrySet().stream()
        .flatMap(it ->
            it.getKey().matches("\\$(and|or|nor)") && it.getValue() instanceof BsonArray parts
                ? parts.stream()
                    .filter(BsonValue::isDocument)
                    .flatMap(part -> pathsOf(part.asDocument()))
                : Stream.of(it.getKey()));
  }

  private void requireUnchanged(String path) {
    if (projections.stream().anyMatch(it -> path.startsWith("$") || !it.keeps(path))) {
      throw new IllegalArgumentException(
          "a $match tests \"%s\" after a stage that can change it. Put the $match before $project and $unset, and test the original field"
              .formatted(path));
    }
  }

  /**
   * Checks that these stages on documents can run before the given stages on their insert events.
   *
   * @return this
   * @throws IllegalArgumentException with advice, if they change a field that the others test
   */
  public Stages before(Stages onEvents) {
    String document = "fullDocument.";
    onEvents.queries.stream()
        .flatMap(Stages::pathsOf)
        .filter(it -> it.startsWith(document))
        .forEach(it -> requireUnchanged(it.substring(document.length())));
    return this;
  }

  /** Returns the query of each {@code $match} stage. */
  List<BsonDocument> queries() {
    return queries;
  }

  /** Returns one query for all {@code $match} stages. */
  public BsonDocument query() {
    return queries.isEmpty()
        ? new BsonDocument()
        : new BsonDocument("$and", new BsonArray(queries));
  }

  /** Whether a projection copies a field or sets a constant. */
  public boolean computes() {
    return projections.stream().anyMatch(Projection::computes);
  }

  /** Whether the projections never change the value at this dotted path. */
  public boolean keeps(String path) {
    return projections.stream().allMatch(it -> it.keeps(path));
  }

  /** Applies the projections. Without any, the document is not decoded. */
  public RawValue project(RawValue document) {
    return projections.isEmpty() ? document : RawValue.of(project(document.toDocument()));
  }

  /** Applies the projections. Without any, the result is the argument itself. */
  public BsonDocument project(BsonDocument document) {
    BsonDocument result = document;
    for (Projection each : projections) {
      result = each.applyTo(result);
    }
    return result;
  }

  /** Returns what the projections leave of an event's {@code fullDocument}; null if nothing. */
  public @Nullable RawValue projectFullDocument(RawValue document) {
    if (projections.isEmpty()) {
      return document;
    }
    BsonDocument event = project(new BsonDocument("fullDocument", document.toDocument()));
    return event.get("fullDocument") instanceof BsonDocument left ? RawValue.of(left) : null;
  }
}
