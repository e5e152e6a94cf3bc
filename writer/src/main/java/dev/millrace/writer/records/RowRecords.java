package dev.millrace.writer.records;

import static dev.millrace.writer.records.RecordTable.about;
import static dev.millrace.writer.records.RecordTable.collectionOf;
import static dev.millrace.writer.records.RecordTable.key;
import static dev.millrace.writer.records.RecordTable.text;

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
import dev.millrace.writer.storage.internal.OwnerRecords;
import dev.millrace.writer.storage.internal.RemovableRecords;
import java.util.HashMap;
import java.util.List;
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
 * <p>Every row has a version. In the rows for a pipeline's state, suspensions and commit point, the
 * version is the term of the leader that wrote the row. A storage never replaces a row with one of
 * a lower version, so a former leader cannot overwrite what a newer leader has written.
 */
public final class RowRecords implements Records, RemovableRecords {
  private final StorageCalls calls;
  private final String pipeline;
  private final RecordTable state;
  private final RecordTable tables;
  private final RecordTable suspensions;
  private final RecordTable commitPoints;
  private final RowDeadLetters deadLetters;
  private final RowOwnerRecords owners;
  private Term term = Term.NONE;

  private RowRecords(StorageCalls calls, String pipeline) {
    this.calls = calls;
    this.pipeline = pipeline;
    this.state = new RecordTable(calls, "millrace_state");
    this.tables = new RecordTable(calls, "millrace_collections");
    this.suspensions = new RecordTable(calls, "millrace_suspended");
    this.commitPoints = new RecordTable(calls, "millrace_commits");
    this.deadLetters = new RowDeadLetters(calls, pipeline, this::readState);
    this.owners = new RowOwnerRecords(state, this::withdrawCommitPointOf);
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
    return readable(state.find(key(pipeline)));
  }

  private Optional<BsonDocument> readable(Optional<BsonDocument> stored) {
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
    writeState(next, dataId);
    // The write is silently skipped if a higher term is stored, so read the term back.
    requireTerm(next);
    term = next;
    return dataId;
  }

  private void writeState(Term next, String dataId) {
    state.write(
        key(pipeline),
        version(next),
        new BsonDocument("pipeline", new BsonString(pipeline))
            .append("format", new BsonInt32(Format.FIRST))
            .append("term", new BsonInt64(next.number()))
            .append("place", new BsonString(dataId)));
  }

  @Override
  public Optional<Term> storedTerm() {
    return readState().map(RowRecords::termOf);
  }

  @Override
  public void renewDataId() {
    writeState(term, UUID.randomUUID().toString());
    requireTerm(term);
  }

  @Override
  public boolean hasCommitPoint() {
    return commitPoints.find(key(pipeline)).isPresent();
  }

  @Override
  public void deleteCommitPoint() {
    if (hasCommitPoint()) {
      commitPoints.write(key(pipeline), version(term), null);
    }
  }

  /** Throws unless the stored term is still {@code own}, the term of this instance. */
  @Override
  public void requireTerm(Term own) {
    List<BsonDocument> rows =
        state.read(List.of(key(pipeline), RowOwnerRecords.keyOf(OwnerRecords.CHANGES)), it -> it);
    Records.requireTerm(
        readable(rows.stream().filter(it -> it.containsKey("term")).findAny())
            .map(RowRecords::termOf),
        own,
        pipeline,
        calls.errorCode("TABLE-GONE"));
    owners.report(rows);
  }

  private static Term termOf(BsonDocument state) {
    return new Term(state.getNumber("term").longValue());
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
                .append("reason", new BsonString(suspension.reason().encoded()))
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
    withdraw(pipeline, term, reason);
  }

  private void withdrawCommitPointOf(String other, String reason) {
    state.find(key(other)).ifPresent(it -> withdraw(other, termOf(it), reason));
  }

  private void withdraw(String name, Term itsTerm, String reason) {
    commitPoints
        .find(key(name))
        .map(it ->
            it.append("consistent", BsonBoolean.FALSE).append("reason", new BsonString(reason)))
        .ifPresent(it -> commitPoints.write(key(name), version(itsTerm), it));
  }

  @Override
  public DeadLetterRecords deadLetters() {
    return deadLetters;
  }

  @Override
  public OwnerRecords owners() {
    return owners;
  }

  @Override
  public Optional<RemovableRecords> removal() {
    return Optional.of(this);
  }
}
