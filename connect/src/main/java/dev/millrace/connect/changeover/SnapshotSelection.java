package dev.millrace.connect.changeover;

import dev.millrace.connect.offsets.OffsetRequest;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.EventRules;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bson.BsonDocument;

/**
 * The collections whose documents a snapshot publishes. The others get only their changes.
 *
 * @param key the replaced connector's key that selects them
 */
public record SnapshotSelection(String key, Predicate<Namespace> includes) {
  /**
   * Returns each collection's snapshot query. A selected collection keeps its query, and any other
   * gets {@link EventRules#NO_DOCUMENT}.
   */
  public Function<Namespace, BsonDocument> limit(Function<Namespace, BsonDocument> queries) {
    return name -> includes.test(name) ? queries.apply(name) : EventRules.NO_DOCUMENT;
  }

  /**
   * A later snapshot repairs what the stream has missed, so an empty one must not pass silently.
   */
  public void warnIfLeftOut(Change.Reset laterSnapshot) {
    if (!includes.test(laterSnapshot.namespace())) {
      Warning.of(
              "MR-CONNECT-NO-SNAPSHOT",
              "consumers of {collection} can lack documents or changes: it needs a new snapshot, but `{setting}` leaves it out",
              laterSnapshot.namespace(),
              key)
          .advice("To publish its documents, add it there. Then {}", OffsetRequest.STEPS)
          .log(SnapshotSelection.class);
    }
  }
}
