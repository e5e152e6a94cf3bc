package dev.millrace.source.mongo;

import dev.millrace.source.Subset;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;

/**
 * How changes of documents are delivered to a target that writes them as events, rather than
 * keeping a table of documents.
 *
 * @param events which are delivered, as a query on change events; empty for all. The others are
 *     left out and change nothing, while a {@link Subset} deletes a document that leaves it.
 * @param snapshot which documents a snapshot delivers, as a query on them; empty for all
 * @param keepsUpdates whether an update that comes without a document, because that was deleted
 *     before it was looked up or has no post-image, stays as it is; otherwise the document is
 *     looked up again, and the update becomes a delete if there is none
 * @param keepsDeletes whether a delete on a sharded cluster stays as it is although its {@code _id}
 *     lives on. That is right for records whose key includes the shard key
 */
public record EventRules(
    BsonDocument events, BsonDocument snapshot, boolean keepsUpdates, boolean keepsDeletes) {
  /** For targets that keep a table. */
  public static final EventRules NONE =
      new EventRules(new BsonDocument(), new BsonDocument(), false);

  /** For records that are known by their {@code _id}. */
  public EventRules(BsonDocument events, BsonDocument snapshot, boolean keepsUpdates) {
    this(events, snapshot, keepsUpdates, false);
  }

  /** Equal if the same events are delivered; empty if all are. */
  String fingerprint() {
    return new Subset(events, new BsonDocument()).fingerprint();
  }

  /** The documents of a subset that a snapshot delivers. */
  Subset ofSnapshot(Subset subset) {
    if (snapshot.isEmpty()) {
      return subset;
    }
    BsonDocument both = subset.filter().clone();
    // As one condition, so that none of its fields takes the place of another condition's.
    both.append("$and", new BsonArray(List.of(snapshot)));
    return new Subset(both, subset.projection());
  }
}
