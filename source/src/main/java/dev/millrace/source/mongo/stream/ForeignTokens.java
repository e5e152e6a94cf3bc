package dev.millrace.source.mongo.stream;

import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the resume tokens of foreign events from becoming positions. An event is foreign if it
 * changes a document of a collection that the pipeline does not follow. The server does not filter
 * every such event, and its token contains the document's {@code _id} and shard key. These may be
 * secret, like the id of a session, and targets store or publish each position.
 */
final class ForeignTokens {
  private final Scope scope;

  /** Caches {@link Scope#includes}, which tests every pattern, for one reply. */
  private final Map<Namespace, Boolean> included = new HashMap<>();

  /** The token of the newest event that is not foreign, or else the stream's start position. */
  private Position lastOwn;

  /** The token of the newest event, if that is foreign. */
  private @Nullable Position lastForeign;

  ForeignTokens(Scope scope, Position opened) {
    this.scope = scope;
    this.lastOwn = opened;
  }

  /** Call this for each reply that has events, in order. {@code last} is the reply's last event. */
  void read(RawReply reply, EventFields last) {
    included.clear();
    if (!isLaterFragment(last) && !isForeign(last)) {
      advanceTo(last);
      lastForeign = null;
      return;
    }
    boolean isForeign = lastForeign != null;
    EventFields own = null;
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      EventFields event = new EventFields(reply.bytes, at.next());
      isForeign = isLaterFragment(event) ? isForeign : isForeign(event);
      own = isForeign ? own : event;
    }
    if (own != null) {
      advanceTo(own);
    }
    lastForeign = isForeign ? last.token() : null;
  }

  /**
   * Returns the position to report for the stream's token. It can be earlier than the token, but
   * resuming from it repeats only foreign events.
   */
  Position positionFor(Position token) {
    return token.equals(lastForeign) ? lastOwn.orLater(token.withoutDocumentKey()) : token;
  }

  private void advanceTo(EventFields own) {
    lastOwn = lastOwn.orLater(own.token());
  }

  private boolean isForeign(EventFields event) {
    Operation operation = event.operation();
    return operation != null
        && operation.isOnDocument()
        && !included.computeIfAbsent(event.namespace(event.nsAt), scope::includes);
  }

  /**
   * MongoDB splits an event over 16 MB into fragments, and puts small fields such as {@code ns}
   * into the first. So the later ones do not name their collection.
   */
  private static boolean isLaterFragment(EventFields event) {
    return event.splitAt != 0 && event.nsAt == 0;
  }
}
