package dev.millrace.connect.changeover;

import dev.millrace.model.Event;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.mongo.EventRules;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * The filter that the {@code $match} stages of a replaced connector's aggregation pipeline define.
 *
 * @param operations the allowed operations
 * @param collections the allowed collection names; empty for all
 * @param events all conditions that {@code operations} and {@code collections} do not express, as a
 *     query on change events
 */
public record EventMatch(Set<Operation> operations, List<String> collections, BsonDocument events) {
  private static final String MATCH = "$match";
  private static final String OPERATION = "operationType";
  private static final String COLLECTION = "ns.coll";

  /**
   * Parses an aggregation pipeline from a JSON array of stages. A blank text matches everything.
   *
   * @throws IllegalArgumentException with advice, if it has a stage other than {@code $match}
   */
  public static EventMatch of(String pipeline) {
    BsonArray conditions = new BsonArray();
    Set<Operation> operations = EnumSet.allOf(Operation.class);
    List<String> collections = List.of();
    for (BsonDocument stage : stages(pipeline)) {
      for (Map.Entry<String, BsonValue> condition : match(stage).entrySet()) {
        List<String> names = names(condition.getValue());
        if (names != null && condition.getKey().equals(OPERATION)) {
          operations.removeIf(operation -> !names.contains(operation.wireName()));
        } else if (names != null
            && condition.getKey().equals(COLLECTION)
            && collections.isEmpty()
            && !names.isEmpty()
            && names.stream().noneMatch(NamePattern::isPattern)) {
          collections = names;
        } else {
          conditions.add(new BsonDocument(condition.getKey(), condition.getValue()));
        }
      }
    }

    return new EventMatch(
        operations,
        collections,
        conditions.isEmpty() ? new BsonDocument() : new BsonDocument("$and", conditions));
  }

  /**
   * Whether an event passes this filter. Tests {@link #events} only for events about a whole
   * collection or database. For events about a document, MongoDB must already have applied it.
   */
  public boolean passes(Event event) {
    return passes(event.operation(), event.namespace())
        && (event.operation().isOnDocument()
            || new EventQuery(events).matches(event.raw().toDocument()));
  }

  private boolean passes(Operation operation, Namespace namespace) {
    return operations.contains(operation)
        && (collections.isEmpty() || collections.contains(namespace.collection()));
  }

  /**
   * Returns {@link #events} plus a condition on {@link #collections}, for a change stream that also
   * covers other collections.
   */
  public BsonDocument eventsOfCollections() {
    BsonArray names = new BsonArray(collections.stream().map(BsonString::new).toList());
    return names.isEmpty()
        ? events
        : events.clone().append(COLLECTION, new BsonDocument("$in", names));
  }

  /**
   * Returns each collection's snapshot query: it finds the documents whose inserts would pass.
   *
   * @throws IllegalArgumentException with advice, if a condition cannot be applied to documents
   */
  public Function<Namespace, BsonDocument> inserts() {
    EventQuery query = new EventQuery(events);
    // Translate the query once for a dummy collection, so that an unsupported condition fails now
    // and not in the middle of a snapshot.
    query.ofDocuments(new Namespace("any", "any"));
    return name ->
        passes(Operation.INSERT, name) ? query.ofDocuments(name) : EventRules.NO_DOCUMENT;
  }

  /**
   * Combines the {@code $match} stages of an aggregation pipeline on documents into one query.
   *
   * @throws IllegalArgumentException with advice, if it has other stages
   */
  public static BsonDocument documents(String pipeline) {
    List<BsonDocument> stages = stages(pipeline);
    return stages.isEmpty()
        ? new BsonDocument()
        : new BsonDocument(
            "$and",
            stages.stream()
                .map(EventMatch::match)
                .collect(Collectors.toCollection(BsonArray::new)));
  }

  private static List<BsonDocument> stages(String pipeline) {
    if (pipeline.isBlank()) {
      return List.of();
    }
    try {
      return BsonArray.parse(pipeline).stream().map(BsonValue::asDocument).toList();
    } catch (JsonParseException | BsonInvalidOperationException e) {
      throw new IllegalArgumentException("it is no JSON array of stages: " + e.getMessage(), e);
    }
  }

  private static BsonDocument match(BsonDocument stage) {
    if (stage.size() != 1 || !(stage.get(MATCH) instanceof BsonDocument match)) {
      throw new IllegalArgumentException(
          "Millrace runs $match stages alone, not "
              + stage.keySet()
              + ". Remove the stage, and change records with `transforms` instead");
    }
    return match;
  }

  /** Returns the strings of an equality or {@code $in} condition; null for any other condition. */
  private static @Nullable List<String> names(BsonValue condition) {
    List<BsonValue> names =
        switch (condition) {
          case BsonString one -> List.of(one);
          case BsonDocument in when in.size() == 1 && in.get("$in") instanceof BsonArray several ->
              several;
          default -> List.of(condition);
        };
    return names.stream().allMatch(BsonValue::isString)
        ? names.stream().map(name -> name.asString().getValue()).toList()
        : null;
  }
}
