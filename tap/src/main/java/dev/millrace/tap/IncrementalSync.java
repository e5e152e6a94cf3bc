package dev.millrace.tap;

import dev.millrace.internal.log.Warning;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.tap.read.Tables;
import dev.millrace.tap.singer.NumberTypes;
import java.util.HashSet;
import java.util.Set;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates an INCREMENTAL stream: reads documents in the order of the replication key, from the
 * bookmarked value. The next run repeats documents with that value, because further documents may
 * have received it. Within a run, a lost cursor causes no duplicates.
 */
final class IncrementalSync {
  private static final Logger LOG = LoggerFactory.getLogger(IncrementalSync.class);

  /** If more documents than this share a key value, a lost cursor repeats some of them. */
  private static final int MOST_REMEMBERED = 1_000_000;

  private final TapContext context;
  private final MissingCollections missing;
  private final TapStream stream;
  private final String field;

  /** The ids of the emitted documents that have the newest key value. */
  private final Set<String> emitted = new HashSet<>();

  /** The BSON types of the keys that were read. A missing key counts as null. */
  private final Set<Byte> keyTypes = new HashSet<>();

  private String newest = "";
  private long version;
  private long rows;

  IncrementalSync(TapContext context, MissingCollections missing, TapStream stream) {
    this.context = context;
    this.missing = missing;
    this.stream = stream;
    this.field = stream.replicationKey().orElseThrow();
  }

  /**
   * Emits all documents from the bookmarked value on.
   *
   * @throws MillraceException if they cannot be read
   */
  void run() throws InterruptedException {
    TapState state = context.state();
    version = state.version(stream).orElseGet(() -> context.newVersion(stream));
    state.version(stream, version);
    context.messages().schema(stream);
    context.messages().state(state);
    do {
      state.startAgainIfOutdated(stream);
      readRemaining(state);
    } while (state.isOutdated(stream));
    // A collection that is dropped meanwhile reads like one without further documents.
    if (missing.check(stream)) {
      return;
    }
    state.complete(stream);
    context.messages().activate(stream, version);
    LOG.info("{}: {} documents read", stream.id(), rows);
    if (rows > 0 && state.keyValue(stream).isEmpty()) {
      Warning.of(
              "MR-TAP-KEY",
              "{stream}: no document has a value in the replication key {field}, so the next run will read all documents again",
              stream.id(),
              field)
          .about(stream.namespace())
          .log(IncrementalSync.class);
    } else if (keyTypes.size() > 1) {
      Warning.of(
              "MR-TAP-KEY",
              "{stream}: later runs will miss documents, because the replication key {field} is absent or has another type in some",
              stream.id(),
              field)
          .advice(
              "They read only those with the type of the bookmark. Give all documents a key of one type, or use LOG_BASED")
          .about(stream.namespace())
          .log(IncrementalSync.class);
    }
  }

  private void readRemaining(TapState state) throws InterruptedException {
    newest = "";
    emitted.clear();
    TapRetries retries = context.retries();
    if (state.keyValue(stream).isEmpty()) {
      state.incomplete(stream);
    }
    // The first read covers keys of all BSON types, also after a lost cursor or an interruption.
    boolean allTypes = state.isMarkedIncomplete(stream);
    boolean over = false;
    while (!over) {
      BsonValue from = state.keyValue(stream).orElse(null);
      try (Tables.Ordered read =
              context.tables().inOrder(stream.namespace(), field, from, allTypes, stream.subset());
          ReadAhead<Page> ahead =
              new ReadAhead<>(
                  () -> new Page(read.read(), !read.hasNext()),
                  context.keepingAlive(read::keepAlive))) {
        while (!over) {
          Page page = ahead.next();
          write(page.rows());
          retries.reached(rows);
          over = page.isLast();
        }
      } catch (MillraceException e) {
        retries.failed(e);
      }
    }
  }

  private record Page(Iterable<Row> rows, boolean isLast) {}

  private void write(Iterable<Row> page) throws InterruptedException {
    long extracted = context.clock().millis();
    Row last = null;
    for (Row row : page) {
      if (!isNew(row)) {
        continue;
      }
      context.messages().record(stream, row.document(), version, extracted);
      last = row;
      if (++rows % TapContext.RECORDS_PER_STATE == 0) {
        reached(row);
        last = null;
      }
    }
    if (last != null) {
      reached(last);
    }
  }

  private boolean isNew(Row row) {
    RawValue key = BsonBytes.valueAt(row.document(), field);
    keyTypes.add(key == null ? BsonBytes.NULL : NumberTypes.asOne(key.type()));
    // MongoDB sorts a missing key and null as equal.
    String value = key == null || key.isNull() ? "" : CanonicalKey.of(key);
    if (!value.equals(newest)) {
      newest = value;
      emitted.clear();
    }
    return emitted.size() >= MOST_REMEMBERED || emitted.add(CanonicalKey.of(row.id()));
  }

  private void reached(Row row) throws InterruptedException {
    RawValue key = BsonBytes.valueAt(row.document(), field);
    if (key != null && !key.isNull()) {
      context.state().keyValue(stream, ExactBson.value(key));
    }
    context.messages().state(context.state());
    context.throwIfStopped();
  }
}
