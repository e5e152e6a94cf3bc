package dev.millrace.connect.changeover;

import dev.millrace.model.Event;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.mongo.options.EventRules;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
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

  private static final String OPERATION = "operationType";
  private static final String COLLECTION = "ns.coll";

  /** Returns the filter of these stages. Without a {@code $match}, it matches everything. */
  public static EventMatch of(Stages stages) {
    BsonArray conditions = new BsonArray();
    Set<Operation> operations = EnumSet.allOf(Operation.class);
    List<String> collections = List.of();
    for (BsonDocument query : stages.queries()) {
      for (Map.Entry<String, BsonValue> condition : query.entrySet()) {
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

  /** Returns {@link #events} plus a condition on {@link #operations}. */
  public BsonDocument eventsOfOperations() {
    BsonArray names =
        new BsonArray(operations.stream().map(it -> new BsonString(it.wireName())).toList());
    return names.size() == Operation.values().length
        ? events
        : events.clone().append(OPERATION, new BsonDocument("$in", names));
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
