package dev.millrace.tap;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Replicates LOG_BASED streams through one change stream, which starts at the oldest of their
 * positions. Not thread-safe.
 */
final class LogSync implements AutoCloseable {
  private static final Comparator<TapState.LogPosition> BY_POSITION =
      Comparator.<TapState.LogPosition, Long>comparing(
              TapState.LogPosition::time, Long::compareUnsigned)
          .thenComparing(
              TapState.LogPosition::token,
              Comparator.nullsFirst(Comparator.<Position>naturalOrder()));

  private final TapContext context;
  private final boolean endsAtLastWrite;
  private final Map<Namespace, TapStream> followed = new HashMap<>();
  private final Map<TapStream, TapState.LogPosition> began = new HashMap<>();
  private final Set<TapStream> needingSnapshot = new LinkedHashSet<>();
  private final TapRetries retries;

  /**
   * Up to this cluster time, a change may precede its own stream's position, and is then skipped.
   */
  private long begunUntil = ClusterTime.NONE;

  /** All changes up to this position are emitted. Null before the first read. */
  private @Nullable Position reached;

  /** All changes before this cluster time are emitted. */
  private long frontier = ClusterTime.NONE;

  private @Nullable Open open;
  private long sinceState;

  private record Open(Source source, ReadAhead<Batch> ahead) {}

  enum Step {
    /** Nothing happened. */
    IDLE,
    PROGRESSED,
    /** The end time is reached, or no stream is left. */
    OVER
  }

  /**
   * The first {@link #step} opens the change stream.
   *
   * @param streams must all have a position
   * @param endsAtLastWrite whether the oplog may have no entry after the end time
   */
  LogSync(
      TapContext context,
      MissingCollections missing,
      List<TapStream> streams,
      boolean endsAtLastWrite) {
    this.context = context;
    this.endsAtLastWrite = endsAtLastWrite;
    this.retries = context.retries();
    for (TapStream stream : streams) {
      TapState.LogPosition place = context.state().place(stream).orElseThrow();
      followed.put(stream.namespace(), stream);
      began.put(stream, place);
      begunUntil = ClusterTime.later(begunUntil, place.time());
      context.messages().schema(stream);
      if (context.state().version(stream).isEmpty()) {
        // The target's version is unknown, and a higher one would delete its rows.
        context.state().version(stream, 0);
      }
      if (!missing.contains(stream)) {
        context.messages().activate(stream, version(stream));
      }
    }
    boolean alike = began.values().stream().distinct().count() == 1;
    if (alike && began.values().iterator().next().token() != null) {
      begunUntil = ClusterTime.NONE;
    }
  }

  /** The streams that need a new snapshot before they can continue. */
  Set<TapStream> needingSnapshot() {
    return needingSnapshot;
  }

  /** The streams whose changes are all emitted up to this cluster time. */
  Collection<TapStream> emittedThrough(long time) {
    return frontier != ClusterTime.NONE && ClusterTime.isAfter(frontier, time)
        ? followed.values()
        : List.of();
  }

  /**
   * Reads one batch of changes and emits them.
   *
   * @param end the cluster time to stop at, or {@link ClusterTime#NONE} for no end
   */
  Step step(long end, long waitMillis) throws InterruptedException {
    if (followed.isEmpty()) {
      return Step.OVER;
    }
    try {
      Open stream = open;
      if (stream == null) {
        // Only an empty reply shows that an idle stream has passed the end time.
        stream = opened(end == ClusterTime.NONE ? 1_000 : 100);
        open = stream;
      }
      Batch batch = stream.ahead().next(waitMillis);
      if (batch == null) {
        return Step.IDLE;
      }
      Step step = emit(batch, end);
      context.messages().describeIn(context.state());
      List.copyOf(followed.values()).stream()
          .filter(it -> context.state().isOutdated(it) && canBeRead(it))
          .forEach(this::requireSnapshot);
      return step;
    } catch (MillraceException e) {
      close();
      if (e.failure() instanceof Failure.PositionLost lost) {
        lost(lost);
      } else {
        retries.failed(explained(e));
      }
      return Step.PROGRESSED;
    }
  }

  private Open opened(long awaitMillis) {
    SourceOpener opener = ChangeStreams.opener(context, followed.values());
    TapState.LogPosition from = from();
    Position token = reached != null ? reached : from.token();
    Source source;
    if (token == null) {
      refuseForeign(from.deployment());
      source =
          opener.open(
              Optional.empty(),
              new StartFrom.At(new BsonTimestamp(from.time())),
              CopyState.Edits.NONE);
    } else {
      Checkpoint checkpoint = Checkpoint.initial(token, Term.NONE, from.deployment(), from.scope());
      source = opener.open(Optional.of(checkpoint), new StartFrom.Now(), CopyState.Edits.NONE);
    }
    return new Open(
        source,
        new ReadAhead<>(() -> source.poll(awaitMillis), context.keepingAlive(source::keepAlive)));
  }

  /** The oldest position of all streams. */
  private TapState.LogPosition from() {
    return followed.values().stream()
        .map(stream -> context.state().place(stream).orElseThrow())
        .min(BY_POSITION)
        .orElseThrow();
  }

  private void refuseForeign(String deployment) {
    if (context.tables().isAnotherThan(deployment)) {
      throw Failure.fatal("MR-POSITION-FOREIGN", "the state belongs to another MongoDB deployment");
    }
  }

  /** Replaces advice about pipelines with advice about the tap's state. */
  private static MillraceException explained(MillraceException e) {
    return switch (e.failure().code()) {
      case "MR-POSITION-FOREIGN", "MR-POSITION-FUTURE" ->
          Failure.fatal(
              e.failure().code(),
              "the state belongs to another MongoDB deployment: correct the server in the config file, or run the tap without --state to read all collections in full",
              e);
      case "MR-POSITION-INVALID" ->
          Failure.fatal(
              e.failure().code(),
              "MongoDB rejects the resume_token in the state: remove resume_token from the state to resume from oplog_ts_time instead",
              e);
      default -> e;
    };
  }

  private Step emit(Batch batch, long end) throws InterruptedException {
    long extracted = context.clock().millis();
    Iterator<Change.Streamed> changes = batch.changes();
    Change.Streamed last = null;
    while (changes.hasNext()) {
      Change.Streamed change = changes.next();
      if (end != ClusterTime.NONE && ClusterTime.isAfter(change.event().clusterTime(), end)) {
        reached(last == null ? reached : last.event().position());
        frontier = change.event().clusterTime();
        return Step.OVER;
      }
      emit(change, extracted);
      last = change;
      if (sinceState >= TapContext.RECORDS_PER_STATE) {
        reached(change.event().position());
        context.messages().state(context.state());
        sinceState = 0;
        context.throwIfStopped();
      }
    }
    reached(batch.through());
    frontier = ClusterTime.later(frontier, batch.frontier());
    // An empty reply at the end of the oplog shows that the last write has no further changes.
    boolean isAtLastWrite = endsAtLastWrite && last == null && batch.frontier() == end;
    if (end != ClusterTime.NONE && (isAtLastWrite || ClusterTime.isAfter(batch.frontier(), end))) {
      return Step.OVER;
    }
    return last == null ? Step.IDLE : Step.PROGRESSED;
  }

  private void reached(@Nullable Position position) {
    Open stream = open;
    if (position == null || stream == null) {
      return;
    }
    if (reached == null || position.compareTo(reached) > 0) {
      retries.succeeded();
    }
    reached = position;
    TapState.LogPosition place =
        new TapState.LogPosition(
            position.clusterTime(),
            position,
            stream.source().scope(),
            stream.source().deployment());
    for (TapStream each : followed.values()) {
      if (BY_POSITION.compare(place, context.state().place(each).orElse(place)) >= 0) {
        context.state().place(each, place);
      }
    }
  }

  private void emit(Change.Streamed change, long extracted) {
    TapStream stream = followed.get(change.namespace());
    if (stream != null && !wasEmitted(stream, change)) {
      emit(stream, change, extracted);
    }
    TapStream overwritten =
        change instanceof Change.Renamed renamed ? followed.get(renamed.to()) : null;
    if (overwritten != null && !wasEmitted(overwritten, change) && canBeRead(overwritten)) {
      Warning.of(
              "MR-TAP-FULL-READ",
              "{collection}: the tap reads the collection again in full, because {collection} was renamed to this name",
              overwritten.namespace(),
              change.namespace())
          .log(LogSync.class);
      requireSnapshot(overwritten);
    }
  }

  private void emit(TapStream stream, Change.Streamed change, long extracted) {
    switch (change) {
      case Change.Upsert upsert -> {
        documentOf(stream, upsert)
            .ifPresent(it -> context.messages().record(stream, it, version(stream), extracted));
        sinceState++;
      }
      case Change.Delete delete -> {
        long seconds = ClusterTime.seconds(delete.event().clusterTime());
        context
            .messages()
            .deleted(stream, delete.id(), 1_000 * seconds, version(stream), extracted);
        sinceState++;
      }
      case Change.Dropped dropped -> deleteAllRows(stream);
      case Change.Renamed renamed -> deleteAllRows(stream);
      case Change.Created created -> created(stream, created);
      case Change.DatabaseDropped dropped -> {}
      case Change.Patch patch ->
          throw Failure.fatal("MR-INTERNAL", "MongoDB sent a change without its document");
    }
  }

  /** Returns nothing if a lookup finds that the document was deleted since. That delete follows. */
  private Optional<RawValue> documentOf(TapStream stream, Change.Upsert upsert) {
    return stream.hasExpressions()
        ? context
            .pages()
            .find(
                stream.namespace(),
                ExactBson.value(upsert.id()),
                upsert.event().clusterTime(),
                stream.subset().projection())
            .map(CopySource.Row::document)
        : Optional.of(upsert.document());
  }

  private void created(TapStream stream, Change.Created created) {
    if (created.contents() == Change.Created.Contents.UNREPORTED && canBeRead(stream)) {
      Warning.of(
              "MR-TAP-FULL-READ",
              "{collection}: the tap reads the collection again in full, because it is a new capped collection or was moved to another shard",
              stream.namespace())
          .log(LogSync.class);
      requireSnapshot(stream);
    }
  }

  /**
   * A snapshot of a missing collection would leave the table as it is. So such a stream stays in
   * the change stream, where its drop follows.
   */
  private boolean canBeRead(TapStream stream) {
    return !context.isMissing(stream);
  }

  private boolean wasEmitted(TapStream stream, Change.Streamed change) {
    long time = change.event().clusterTime();
    if (begunUntil == ClusterTime.NONE || ClusterTime.isAfter(time, begunUntil)) {
      return false;
    }
    TapState.LogPosition place = Objects.requireNonNull(began.get(stream));
    Position token = place.token();
    return token == null
        ? ClusterTime.isAfter(place.time(), time)
        : change.event().position().compareTo(token) <= 0;
  }

  private long version(TapStream stream) {
    return context.state().version(stream).orElseThrow();
  }

  /** Makes the target delete all rows of the stream, by activating an empty version. */
  private void deleteAllRows(TapStream stream) {
    Warning.of(
            "MR-TAP-DELETES",
            "{collection}: the tap tells the target to delete all rows, because the collection was dropped or renamed",
            stream.namespace())
        .risk(Warning.Risk.DELETES)
        .log(LogSync.class);
    long version = context.newVersion(stream);
    context.state().version(stream, version);
    context.messages().activate(stream, version);
    // The empty table is complete, even if it was waiting for a snapshot.
    context.messages().describeIn(context.state());
    context.state().startAgainIfOutdated(stream);
    context.state().complete(stream);
  }

  private void requireSnapshot(TapStream stream) {
    context.state().incomplete(stream);
    followed.remove(stream.namespace());
    needingSnapshot.add(stream);
  }

  private void lost(Failure.PositionLost failure) {
    TapState.LogPosition from = from();
    for (TapStream stream : List.copyOf(followed.values())) {
      if (BY_POSITION.compare(context.state().place(stream).orElseThrow(), from) <= 0) {
        Warning.of(
                failure.code(),
                "{stream}: the tap reads the collection again in full, because {}",
                stream.id(),
                failure.message())
            .about(stream.namespace())
            .log(LogSync.class);
        requireSnapshot(stream);
      }
    }
    reached = null;
  }

  /** Closes the change stream. A later step opens it again at the same position. */
  @Override
  public void close() {
    Open stream = open;
    if (stream != null) {
      open = null;
      stream.ahead().close();
      stream.source().close();
    }
  }
}
