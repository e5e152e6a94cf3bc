package dev.millrace.source.mongo.stream;

import com.mongodb.MongoException;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * The events of one reply. The delivering thread decodes them one by one, so that an unreadable
 * event does not block those before it.
 *
 * @param through the position after the last event
 * @param skipThrough events up to this position are skipped; null skips none
 * @param sourceTime the source's current cluster time, from which the lag is computed
 */
record ReplyEvents(
    RawReply reply,
    Position through,
    ChangeDecoder decoder,
    @Nullable Position skipThrough,
    BsonTimestamp sourceTime)
    implements Batch {
  @Override
  public Iterator<Change.Streamed> changes() {
    return new Iterator<>() {
      private final ReplyOffsets offsets = new ReplyOffsets(reply);
      private Change.@Nullable Streamed ahead;

      @Override
      public boolean hasNext() {
        while (ahead == null && offsets.hasNext()) {
          ahead = decode(offsets.next());
        }
        if (ahead == null) {
          decoder.release(reply);
        }
        return ahead != null;
      }

      @Override
      public Change.Streamed next() {
        Change.Streamed change = hasNext() ? ahead : null;
        if (change == null) {
          throw new NoSuchElementException();
        }
        ahead = null;
        return change;
      }
    };
  }

  private Change.@Nullable Streamed decode(int offset) {
    try {
      if (skipThrough != null && ChangeDecoder.isAtOrBefore(reply.bytes, offset, skipThrough)) {
        return null;
      }
      return decoder.decode(reply.bytes, offset);
    } catch (MillraceException e) {
      throw e;
    } catch (MongoException e) {
      throw MongoFailures.ofStream(e, "fetching a document");
    } catch (IllegalStateException e) {
      throw MongoFailures.closed("fetching a document", e);
    } catch (RuntimeException e) {
      throw Failure.fatal(
          "MR-SOURCE-EVENT", "Millrace cannot decode a change event: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean isReady() {
    return decoder.isReady(reply);
  }

  /**
   * The position after this reply; null if it ends inside a split event. Call it after reading all
   * changes.
   */
  @Override
  public @Nullable Position through() {
    return decoder.isInsideEvent() ? null : through;
  }

  @Override
  public long frontier() {
    return decoder.isInsideEvent() ? ClusterTime.NONE : through.clusterTime();
  }

  @Override
  public long bytes() {
    return reply.bytes.length;
  }
}
