package dev.millrace.connect.offsets;

import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.internal.ForwardingSource;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.table.RowKey;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/** Opens MongoDB for a task, and leaves out the changes that earlier tasks delivered. */
public final class ResumedOpener implements SourceOpener {
  private static final int HASH_CHARACTERS = 16;

  private final MongoSourceOptions options;
  private final SourceOpener mongo;
  private final Supplier<Resumption> resumption;

  /**
   * @param resumption called only after the checkpoint has been read
   */
  public ResumedOpener(MongoSourceOptions options, Supplier<Resumption> resumption) {
    this.options = options;
    this.mongo = new MongoSourceOpener(options);
    this.resumption = resumption;
  }

  /**
   * Shortens the text that identifies what a pipeline follows, because every offset contains it.
   * The collection names, which can be thousands, are replaced by a hash. The prefix that
   * identifies filter and projection stays, so that a change of these is still detected.
   */
  public static String scope(String fullScope) {
    return new StoredScope(fullScope)
        .withHashedSelection(it -> RowKey.sha256(it).substring(0, HASH_CHARACTERS))
        .text();
  }

  @Override
  public Source open(Optional<Checkpoint> checkpoint, StartFrom first, CopyState.Edits edits) {
    Resumption start = resumption.get();
    String fullScope = options.scopeOf(edits);
    Source source =
        mongo.open(
            checkpoint.map(it ->
                withFullScope(it, fullScope, it.position().equals(start.delivered().start()))),
            first,
            edits);
    return new Resumed(source, scope(fullScope), start.delivered());
  }

  /**
   * Replaces the hashed scope of a stored checkpoint with the full text. If the scope has changed
   * or another task stored the resume token, this stream may not contain the token's event. The
   * result then has an empty scope, so that the source can resume by cluster time.
   */
  private static Checkpoint withFullScope(
      Checkpoint stored, String fullScope, boolean isFromOtherRun) {
    boolean isSame = stored.scope().equals(scope(fullScope)) && !isFromOtherRun;
    return stored.withScope(isSame ? fullScope : "");
  }

  @Override
  public CopySource copying(CopyState.Edits edits) {
    return mongo.copying(edits);
  }

  @Override
  public Origin origin(CopyState.Edits edits) {
    return mongo.origin(edits);
  }

  static final class Resumed extends ForwardingSource {
    private final String scope;
    private final DeliveredChanges delivered;

    private final Position end;

    /** Whether the stream has passed all changes that earlier tasks delivered. */
    private volatile boolean isPastEnd;

    Resumed(Source source, String scope, DeliveredChanges delivered) {
      super(source);
      this.scope = scope;
      this.delivered = delivered;
      Position last = delivered.end();
      this.end = last == null ? source.opened() : last;
      this.isPastEnd = last == null;
    }

    @Override
    public String scope() {
      return scope;
    }

    @Override
    public Batch poll(long waitMillis) {
      Batch batch = super.poll(waitMillis);
      return isPastEnd ? batch : new Remaining(batch);
    }

    /** A batch without the changes that earlier tasks delivered. */
    final class Remaining implements Batch {
      private final Batch batch;

      Remaining(Batch batch) {
        this.batch = batch;
      }

      @Override
      public Iterator<Change.Streamed> changes() {
        return new Undelivered(batch.changes(), delivered);
      }

      @Override
      public @Nullable Position through() {
        Position through = batch.through();
        if (through != null && through.compareTo(end) > 0) {
          isPastEnd = true;
        }
        return through;
      }

      @Override
      public long frontier() {
        return batch.frontier();
      }

      @Override
      public long transactionEnd(Event event) {
        return batch.transactionEnd(event);
      }

      @Override
      public boolean isReady() {
        return batch.isReady();
      }

      @Override
      public long bytes() {
        return batch.bytes();
      }

      @Override
      public BsonTimestamp sourceTime() {
        return batch.sourceTime();
      }
    }
  }

  private static final class Undelivered implements Iterator<Change.Streamed> {
    private final Iterator<Change.Streamed> all;
    private final DeliveredChanges delivered;
    private Change.@Nullable Streamed next;

    Undelivered(Iterator<Change.Streamed> all, DeliveredChanges delivered) {
      this.all = all;
      this.delivered = delivered;
    }

    @Override
    public boolean hasNext() {
      while (next == null && all.hasNext()) {
        Change.Streamed change = all.next();
        next = delivered.has(change) ? null : change;
      }
      return next != null;
    }

    @Override
    public Change.Streamed next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Change.Streamed change = Objects.requireNonNull(next);
      next = null;
      return change;
    }
  }
}
