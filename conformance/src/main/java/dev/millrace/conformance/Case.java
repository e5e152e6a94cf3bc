package dev.millrace.conformance;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * One case of a test file, whichever format that has.
 *
 * @param requirements each of them has to be met; one is met when any of its alternatives is
 * @param data what the collections hold before
 * @param outcome what they hold behind
 */
record Case(
    List<List<Requirement>> requirements,
    List<Contents> data,
    List<Entity> entities,
    List<Step> steps,
    List<Events> events,
    List<Contents> outcome) {

  /** All documents of a collection, in the order of their {@code _id}s. */
  record Contents(MongoNamespace namespace, List<BsonDocument> documents) {}

  /**
   * A deployment that a case is made for.
   *
   * @param below the first version that it is not made for any more
   * @param topologies as the unified format calls them; empty for all
   */
  record Requirement(
      Optional<Version> from,
      Optional<Version> below,
      Set<String> topologies,
      Optional<Boolean> auth,
      boolean serverless) {

    /** Why this is another deployment; empty when it is one of those. */
    Optional<String> unmet(Deployment deployment) {
      List<String> why = new ArrayList<>();
      from.filter(version -> !deployment.version().isAtLeast(version))
          .ifPresent(version -> why.add("MongoDB %s or newer".formatted(version)));
      below
          .filter(deployment.version()::isAtLeast)
          .ifPresent(version -> why.add("MongoDB older than %s".formatted(version)));
      if (!topologies.isEmpty() && !topologies.contains(deployment.topology())) {
        why.add("topology " + String.join(" or ", topologies));
      }
      auth.filter(wanted -> wanted != deployment.auth())
          .ifPresent(wanted -> why.add(wanted ? "a login" : "no login"));
      if (serverless) {
        why.add("a serverless deployment");
      }
      return why.isEmpty() ? Optional.empty() : Optional.of(String.join(" and ", why));
    }
  }

  /** What operations are called on. */
  sealed interface Entity {
    String id();

    /**
     * @param retryWrites false only where the case says so
     * @param observed kinds of events, as {@link Seen} calls them
     * @param allRouters of a sharded deployment; otherwise one, which has the fail point
     */
    record Client(String id, boolean retryWrites, Set<String> observed, boolean allRouters)
        implements Entity {}

    record Database(String id, String client, String name) implements Entity {}

    /**
     * @param w how many members acknowledge a write, if that is said; 0 for none
     */
    record Collection(String id, String database, String name, Optional<Integer> w)
        implements Entity {}
  }

  /**
   * An operation.
   *
   * @param object the id of an entity, or {@link Entities#RUNNER}
   * @param arguments as the unified format has them
   */
  record Step(String name, String object, BsonDocument arguments, Expected expected) {}

  /** What comes of an operation. */
  sealed interface Expected {
    /** Anything but an error. */
    record Success() implements Expected {}

    /**
     * @param whole whether a document may have no more fields than this one
     */
    record Result(BsonValue value, boolean whole) implements Expected {}

    /**
     * @param properties as the unified format has them: {@code errorCode}, {@code
     *     errorLabelsContain}, …
     */
    record Failure(BsonDocument properties) implements Expected {}
  }

  /**
   * All events of a client, in their order.
   *
   * @param pool whether those of its connection pool rather than of its commands
   */
  record Events(String client, boolean pool, List<BsonDocument> events) {}
}
