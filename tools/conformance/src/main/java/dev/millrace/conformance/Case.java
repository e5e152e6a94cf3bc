package dev.millrace.conformance;

import com.mongodb.MongoNamespace;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * One case of a test file, independent of the file's format.
 *
 * @param data the collections before the test
 * @param outcome the expected collections after it
 */
record Case(
    List<Contents> data,
    List<Entity> entities,
    List<Step> steps,
    List<Events> events,
    List<Contents> outcome) {

  /** All documents of a collection, in the order of their {@code _id}s. */
  record Contents(MongoNamespace namespace, List<BsonDocument> documents) {}

  /** A client, database or collection that operations use. */
  sealed interface Entity {
    String id();

    /**
     * @param observed the kinds of events to check; see {@link EventRecorder#KINDS}
     * @param allRouters whether to use all routers, or only the one with the fail point
     */
    record Client(String id, UriOptions options, Set<String> observed, boolean allRouters)
        implements Entity {}

    record Database(String id, String client, String name) implements Entity {}

    /**
     * @param w the write concern, if the case sets one
     */
    record Collection(String id, String database, String name, Optional<Integer> w)
        implements Entity {}
  }

  /**
   * An operation.
   *
   * @param object the id of an entity, or {@link Entities#RUNNER}
   * @param arguments in the unified format
   */
  record Step(String name, String object, BsonDocument arguments, Expected expected) {}

  /** The expected outcome of an operation. */
  sealed interface Expected {
    /** Anything but an error. */
    record Success() implements Expected {}

    /**
     * @param exact whether the actual document must have no further fields
     */
    record Result(BsonValue value, boolean exact) implements Expected {}

    /**
     * @param properties in the unified format, such as {@code errorCode}, {@code
     *     errorLabelsContain}, …
     */
    record Failure(BsonDocument properties) implements Expected {}
  }

  /**
   * All events of a client, in their order.
   *
   * @param pool true for events of its connection pool, false for those of its commands
   */
  record Events(String client, boolean pool, List<BsonDocument> events) {}
}
