package dev.millrace.source.mongo.scan;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.mongo.protocol.ReplyRows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/** The documents that one read of a scan collects, without their private fields. */
final class Page {
  /** A page takes no further reply of the server once it has this size. */
  private static final long FULL_BYTES = 4 << 20;

  private final UnaryOperator<RawValue> hiding;
  private final List<Row> rows = new ArrayList<>();
  private final List<BsonValue> sharedIds = new ArrayList<>();
  private long bytes;

  Page(UnaryOperator<RawValue> hiding) {
    this.hiding = hiding;
  }

  static Row row(RawBsonDocument document) {
    ByteBuffer buffer = document.getByteBuffer().asNIO();
    return ReplyRows.row(buffer.array(), buffer.arrayOffset() + buffer.position());
  }

  static boolean haveSameId(Row one, Row other) {
    return CanonicalKey.of(one.id()).equals(CanonicalKey.of(other.id()));
  }

  void add(Row row) {
    RawValue document = hiding.apply(row.document());
    rows.add(ReplyRows.row(document.bytes(), document.offset()));
    bytes += document.length();
  }

  /**
   * As {@link #add}, but leaves out a further document with the last {@code _id}, as of a shard.
   */
  void addOnce(Row row) {
    if (!noteIfShared(row)) {
      add(row);
    }
  }

  /**
   * Two shards can each have a document with the same {@code _id}. Returns whether this row repeats
   * the id of the page's last row, and if so adds the id to the page's shared ids.
   */
  boolean noteIfShared(Row row) {
    boolean isShared = !rows.isEmpty() && haveSameId(rows.getLast(), row);
    if (isShared) {
      sharedIds.add(ExactBson.value(row.id()));
    }
    return isShared;
  }

  int count() {
    return rows.size();
  }

  boolean isFull() {
    return bytes >= FULL_BYTES;
  }

  @Nullable BsonValue last() {
    return rows.isEmpty() ? null : ExactBson.value(rows.getLast().id());
  }

  Outcome.Rows outcome(boolean complete, long readAt) {
    return new Outcome.Rows(rows, rows.size(), last(), complete, readAt, bytes, sharedIds);
  }
}
