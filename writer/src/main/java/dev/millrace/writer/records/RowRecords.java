package dev.millrace.writer.records;

import static dev.millrace.writer.records.RecordTable.about;
import static dev.millrace.writer.records.RecordTable.collectionOf;
import static dev.millrace.writer.records.RecordTable.key;
import static dev.millrace.writer.records.RecordTable.text;

import dev.millrace.internal.Unlisted;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Format;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.Suspensions.Suspension;
import dev.millrace.table.RowVersion;
import dev.millrace.writer.storage.DeadLetterRecords;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * Stores Millrace's own state ({@link Records}) as ordinary rows, in tables whose names begin with
 * {@code millrace_}.
 *
 * <p>A <em>term</em> is a number that grows each time an instance takes over the pipeline. That
 * instance is then the leader. Every row has a version. In the rows for a pipeline's state,
 * suspensions and commit point, the version is the term of the leader that wrote the row. A storage
 * never replaces a row with one of a lower version, so a former leader cannot overwrite what a
 * newer leader has written.
 *
 * <p>A <em>suspension</em> records that a collection's changes are being skipped, usually because
 * its table rejects writes. The <em>commit point</em> tells users whether the tables are consistent
 * with MongoDB, and as of which time.
 */
@Unlisted
public final class RowRecords implements Records {
  private final StorageCalls calls;
  private final String pipeline;
  private final RecordTable state;
  private final RecordTable tables;
  private final RecordTable suspensions;
  private final RecordTable commitPoints;
  private final RowDeadLetters deadLetters;
  private Term term = Term.NONE;

  private RowRecords(StorageCalls calls, String pipeline) {
    this.calls = calls;
    this.pipeline = pipeline;
    this.state = new RecordTable(calls, "millrace_state");
    this.tables = new RecordTable(calls, "millrace_collections");
    this.suspensions = new RecordTable(calls, "millrace_suspended");
    this.commitPoints = new RecordTable(calls, "millrace_commits");
    this.deadLetters = new RowDeadLetters(calls, pipeline, this::readState);
  }

  /**
   * Returns the storage's own implementation of {@link Records} if it has one, and otherwise an
   * instance of this class.
   */
  public static Records of(StorageCalls calls, String pipeline) {
    return calls.storage().records().orElseGet(() -> new RowRecords(calls, pipeline));
  }

  /**
   * Encodes a term as a row version, so that a higher term gives a higher version. {@code afterAll}
   * normally turns a cluster time into a version; here it gets the term's number instead.
   */
  private static String version(Term term) {
    return RowVersion.afterAll(term.number());
  }

  /**
   * Reads the pipeline's state, and throws if its format is too new for this version of Millrace.
   */
  private Optional<BsonDocument> readState() {
    Optional<BsonDocument> stored = state.find(key(pipeline));
    stored.ifPresent(
        it -> Format.demand("the state of pipeline " + pipeline, Format.of(it), Format.FIRST));
    return stored;
  }

  /**
   * Returns the random id that the first {@code takeOver} has stored in the field {@code place}. If
   * the id is later missing or different, Millrace knows that the target was emptied or replaced.
   */
  @Override
  public Optional<String> dataId() {
    return readState().map(it -> text(it, "place"));
  }

  /**
   * Stores the term of a new leader, and returns the {@code dataId}. Throws if a higher term is
   * already stored.
   */
  @Override
  public String takeOver(Term next) {
    String dataId = dataId().orElseGet(() -> UUID.randomUUID().toString());
    state.write(
        key(pipeline),
        version(next),
        new BsonDocument("pipeline", new BsonString(pipeline))
            .append("format", new BsonInt32(Format.FIRST))
            .append("term", new BsonInt64(next.number()))
            .append("place", new BsonString(dataId)));
    // The write is silently skipped if a higher term is stored, so read the term back.
    requireTerm(next);
    term = next;
    return dataId;
  }

  /** Throws unless the stored term is still {@code own}, the term of this instance. */
  @Override
  public void requireTerm(Term own) {
    Records.requireTerm(
        readState().map(it -> new Term(it.getNumber("term").longValue())),
        own,
        pipeline,
        calls.errorCode("TABLE-GONE"));
  }

  @Override
  public Map<Namespace, TableEntry> readTables() {
    return tables.all("").stream()
        .collect(Collectors.toMap(RecordTable::collectionOf, RowRecords::entry));
  }

  private static TableEntry entry(BsonDocument it) {
    // "arrived" is the row version of the rename event that gave the collection its name.
    // "pending" names an operation on the table that may be unfinished, such as a drop.
    return new TableEntry(
        text(it, "table_name"), text(it, "arrived"), text(it, "pending"), text(it, "pipeline"));
  }

  /**
   * Stores or deletes the entry that names a collection's table. All pipelines share these entries,
   * and the terms of different pipelines cannot be compared, so a term cannot serve as the row's
   * version. Instead, the version is 0 for a <em>claim</em>, an entry that only reserves a table
   * name, and 1 for any other write. So a claim can replace only another claim.
   */
  @Override
  public void writeTable(Namespace collection, @Nullable TableEntry entry) {
    tables.write(
        key(collection.toString()),
        RowVersion.afterAll(entry != null && entry.isClaim() ? 0 : 1),
        entry == null
            ? null
            : about(entry.owner(), collection)
                .append("table_name", new BsonString(entry.table()))
                .append("arrived", new BsonString(entry.renameVersion()))
                .append("pending", new BsonString(entry.pending())));
  }

  @Override
  public Map<Namespace, Suspension> readSuspensions() {
    Map<Namespace, Suspension> stored = new HashMap<>();
    for (BsonDocument it : suspensions.all(key(pipeline))) {
      stored.put(collectionOf(it), Suspension.of(text(it, "reason"), text(it, "cluster_time")));
    }
    return stored;
  }

  @Override
  public void writeSuspension(Namespace collection, @Nullable Suspension suspension) {
    // place() encodes the suspension's cluster time and any resume position as one text.
    suspensions.write(
        key(pipeline, collection.toString()),
        version(term),
        suspension == null
            ? null
            : about(pipeline, collection)
                .append("reason", new BsonString(suspension.reason()))
                .append("cluster_time", new BsonString(suspension.place())));
  }

  @Override
  public void writeCommitPoint(CommitPoint point, long deadLetterCount) {
    requireTerm(term);
    boolean hasTime = point.time() != ClusterTime.NONE;
    commitPoints.write(
        key(pipeline),
        version(term),
        new BsonDocument("pipeline", new BsonString(pipeline))
            .append("consistent", BsonBoolean.valueOf(point.consistent()))
            .append(
                "committed_at",
                hasTime ? new BsonString(ClusterTime.iso(point.time())) : BsonNull.VALUE)
            .append(
                "cluster_time",
                hasTime ? new BsonString(RowVersion.digits(point.time())) : BsonNull.VALUE)
            .append("reason", new BsonString(point.reason()))
            .append(
                "excluded", new BsonArray(point.excluded().stream().map(BsonString::new).toList()))
            .append("dead_letters", new BsonInt64(deadLetterCount)));
  }

  /** Marks the stored commit point as inconsistent, and keeps its time. */
  @Override
  public void withdrawCommitPoint(String reason) {
    commitPoints
        .find(key(pipeline))
        .map(it ->
            it.append("consistent", BsonBoolean.FALSE).append("reason", new BsonString(reason)))
        .ifPresent(it -> commitPoints.write(key(pipeline), version(term), it));
  }

  @Override
  public DeadLetterRecords deadLetters() {
    return deadLetters;
  }
}
