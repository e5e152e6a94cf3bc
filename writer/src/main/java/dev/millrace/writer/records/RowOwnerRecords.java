package dev.millrace.writer.records;

import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.writer.storage.internal.OwnerRecords;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;

/**
 * Stores the owners as rows of {@code millrace_state}, so that one request reads the term and the
 * revision of {@link #CHANGES}. A row's version is its revision.
 */
final class RowOwnerRecords implements OwnerRecords {
  private static final String PREFIX = "owner";
  private static final String REVISION = "revision";

  private final RecordTable state;
  private final BiConsumer<String, String> withdrawal;
  private LongConsumer watcher = any -> {};

  /**
   * @param withdrawal implements {@link #withdrawCommitPoint}
   */
  RowOwnerRecords(RecordTable state, BiConsumer<String, String> withdrawal) {
    this.state = state;
    this.withdrawal = withdrawal;
  }

  static String keyOf(String id) {
    return PREFIX + RecordTable.key(id);
  }

  private static Entry entry(BsonDocument row) {
    return new Entry(
        RecordTable.text(row, "id"),
        row.getNumber(REVISION).longValue(),
        row.getDocument("content"));
  }

  @Override
  public List<Entry> readAll() {
    return state.read(state.keys(PREFIX).toList(), RowOwnerRecords::entry);
  }

  @Override
  public List<Entry> read(Set<String> ids) {
    return state.read(ids.stream().map(RowOwnerRecords::keyOf).toList(), RowOwnerRecords::entry);
  }

  @Override
  public void write(List<Entry> entries) {
    Map<String, Row> rows = new TreeMap<>();
    for (Entry it : entries) {
      BsonDocument record =
          new BsonDocument("id", new BsonString(it.id()))
              .append(REVISION, new BsonInt64(it.revision()))
              .append("content", it.content());
      rows.put(keyOf(it.id()), RecordTable.row(RowVersion.afterAll(it.revision()), record));
    }
    state.write(rows, RecordTable.Replacing.LOWER);
  }

  /** With soft deletes the row stays. It gets version 0, so that revision 1 can follow again. */
  @Override
  public void delete(String id) {
    state.write(Map.of(keyOf(id), new Row.Gone(RowVersion.afterAll(0))), RecordTable.Replacing.ANY);
  }

  @Override
  public void watch(LongConsumer next) {
    watcher = next;
  }

  /**
   * Passes the revision of {@link #CHANGES} to the watcher, from the rows that a check of the term
   * has read.
   */
  void report(List<BsonDocument> rows) {
    watcher.accept(
        rows.stream()
            .filter(it -> it.containsKey(REVISION))
            .mapToLong(it -> entry(it).revision())
            .findAny()
            .orElse(0));
  }

  @Override
  public void withdrawCommitPoint(String pipeline, String reason) {
    withdrawal.accept(pipeline, reason);
  }

  /** Only the key of a pipeline's term is a hash without a prefix. */
  @Override
  public Set<String> pipelines() {
    List<String> keys = state.keys("").filter(it -> it.matches("\\p{XDigit}+")).toList();
    return Set.copyOf(state.read(keys, it -> RecordTable.text(it, "pipeline")));
  }
}
