package dev.millrace.tap;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.internal.PagedReads;
import dev.millrace.tap.read.Tables;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a whole collection in {@code _id} order, page by page. No cursor is open between pages, so
 * none can time out. Reading ends at the greatest {@code _id} that existed at the start. An
 * interrupted run resumes after the last emitted {@code _id}.
 */
final class FullTableSync {
  private static final Logger LOG = LoggerFactory.getLogger(FullTableSync.class);

  private static final int FIRST_ROWS = 1_000;
  private static final int MOST_ROWS = 20_000;

  /** Large enough that writing a page takes as long as reading the next. */
  private static final long PAGE_BYTES = 4L << 20;

  private final TapContext context;
  private final MissingCollections missing;
  private final TapStream stream;
  private final long at;
  private long version;
  private long rows;

  /** The documents that were emitted since the read last began at the first document. */
  private long rowsOfPass;

  /**
   * @param at the documents must have all writes up to this cluster time
   */
  FullTableSync(TapContext context, MissingCollections missing, TapStream stream, long at) {
    this.at = at;
    this.context = context;
    this.missing = missing;
    this.stream = stream;
  }

  /**
   * Emits all documents, and activates their version unless the collection is dropped meanwhile.
   *
   * @throws MillraceException if they cannot be read
   */
  void run() throws InterruptedException {
    TapState state = context.state();
    state.startAgainIfOutdated(stream);
    Optional<Long> before = state.version(stream);
    boolean interrupted = before.isPresent() && state.lastId(stream).isPresent();
    version = interrupted ? before.get() : context.newVersion(stream);
    state.version(stream, version);
    context.messages().schema(stream);
    context.messages().state(state);
    TapRetries retries = context.retries();
    boolean over = false;
    while (!over) {
      try {
        over = readRemaining(retries);
      } catch (MillraceException e) {
        retries.failed(e);
      }
    }
    // A missing collection reads like an empty one.
    if (missing.contains(stream) || (rowsOfPass == 0 && missing.check(stream))) {
      return;
    }
    state.complete(stream);
    context.messages().activate(stream, version);
    LOG.info("{}: {} documents read", stream.id(), rows);
  }

  /** Returns false if reading must start again, because a column has changed its type. */
  private boolean readRemaining(TapRetries retries) throws InterruptedException {
    PagedReads.Kind kind = context.pages().kindOf(stream.namespace());
    if (kind == PagedReads.Unpaged.ABSENT) {
      missing.add(stream);
      return true;
    }
    if (!(kind instanceof PagedReads.Paged paged)) {
      return readAtOnce(retries);
    }

    Optional<BsonValue> last =
        context.state().maxId(stream).or(() -> context.tables().greatestId(stream.namespace()));
    if (last.isEmpty()) {
      return true;
    }
    context.state().maxId(stream, last.get());
    BsonValue after = context.state().lastId(stream).orElse(null);
    Pages pages = new Pages(paged.uuid(), after, last.get());
    try (ReadAhead<Page> ahead = new ReadAhead<>(pages::next, () -> {})) {
      while (true) {
        Page page = ahead.next();
        switch (page.outcome()) {
          case Outcome.Rows read -> write(read);
          case Outcome.Gone deleteAllRows -> {
            startOver();
            throw Failure.transientFailure(
                "MR-TAP-REPLACED",
                stream.namespace()
                    + " was dropped or renamed during the read, which must begin again",
                null);
          }
          case Outcome.Refused refused ->
              throw Failure.fatal("MR-TAP-REFUSED", stream.namespace() + ": " + refused.reason());
          case Outcome.NotAtThatTime not ->
              throw Failure.transientFailure(
                  "MR-SOURCE-BEHIND",
                  stream.namespace() + " cannot be read at the current cluster time yet",
                  null);
        }
        retries.reached(rowsOfPass);
        if (page.isLast()) {
          return isOver();
        }
      }
    }
  }

  /**
   * Returns false and starts over if a column changed its type, because the target may have lost
   * values.
   */
  private boolean isOver() {
    if (!context.state().startAgainIfOutdated(stream)) {
      return true;
    }
    startOver();
    return false;
  }

  /**
   * Reads a view or time-series collection with one cursor, because it has no order to resume in. A
   * sort would delay the first answer until MongoDB has read everything.
   */
  private boolean readAtOnce(TapRetries retries) throws InterruptedException {
    rowsOfPass = 0;
    try (Tables.Ordered read = context.tables().inAnyOrder(stream.namespace(), stream.subset());
        ReadAhead<Part> ahead =
            new ReadAhead<>(
                () -> new Part(read.read(), !read.hasNext()),
                context.keepingAlive(read::keepAlive))) {
      boolean over = false;
      while (!over) {
        context.throwIfStopped();
        Part part = ahead.next();
        long extracted = context.clock().millis();
        for (Row row : part.rows()) {
          context.messages().record(stream, row.document(), version, extracted);
          rows++;
          retries.reached(++rowsOfPass);
        }
        context.messages().state(context.state());
        over = part.isLast();
      }
    }
    return isOver();
  }

  private record Part(Iterable<Row> rows, boolean isLast) {}

  /** Starts a new table version, which will replace the rows emitted so far. */
  private void startOver() {
    rowsOfPass = 0;
    context.state().forgetIds(stream);
    version = context.newVersion(stream);
    context.state().version(stream, version);
  }

  private void write(Outcome.Rows page) throws InterruptedException {
    long extracted = context.clock().millis();
    Row last = null;
    int count = 0;
    for (Row row : page.rows()) {
      context.messages().record(stream, row.document(), version, extracted);
      last = row;
      if (++count % TapContext.RECORDS_PER_STATE == 0) {
        emitted(row);
        last = null;
      }
    }
    if (last != null) {
      emitted(last);
    }
    rows += count;
    rowsOfPass += count;
  }

  private void emitted(Row row) throws InterruptedException {
    context.state().lastId(stream, ExactBson.value(row.id()));
    context.messages().state(context.state());
    context.throwIfStopped();
  }

  private record Page(Outcome outcome, boolean isLast) {}

  /**
   * Reads the pages before the greatest {@code _id}, then the document with that id. Not
   * thread-safe.
   */
  private final class Pages {
    private final UUID uuid;
    private final BsonValue last;
    private @Nullable BsonValue after;
    private int size = FIRST_ROWS;
    private boolean beforeLast = true;

    Pages(UUID uuid, @Nullable BsonValue after, BsonValue last) {
      this.uuid = uuid;
      this.after = after;
      this.last = last;
    }

    Page next() {
      if (!beforeLast) {
        Outcome outcome = lastDocument();
        // ReadAhead asks once more. If that sent a request, its interrupt would close the
        // connection.
        after = last;
        return new Page(outcome, true);
      }
      Chunk chunk =
          new Chunk(stream.namespace(), uuid, new Span(after, null, last), at, false, size);
      Outcome outcome = context.pages().read(chunk, stream.subset().projection());
      if (outcome instanceof Outcome.Rows rows) {
        after = rows.last() == null ? after : rows.last();
        beforeLast = !rows.complete();
        if (rows.count() > 0) {
          size = Math.clamp(PAGE_BYTES * rows.count() / rows.bytes(), 1, MOST_ROWS);
        }
      }
      return new Page(outcome, false);
    }

    /** Reads the last document, unless an interrupted run has emitted it. */
    private Outcome lastDocument() {
      if (after != null && CanonicalKey.of(after).equals(CanonicalKey.of(last))) {
        return new Outcome.Rows(List.of(), 0, null, true, at, 0);
      }
      List<Row> found =
          context.pages().find(stream.namespace(), last, at, stream.subset().projection()).stream()
              .toList();
      return new Outcome.Rows(found, found.size(), null, true, at, 0);
    }
  }
}
