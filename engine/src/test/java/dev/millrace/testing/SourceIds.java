package dev.millrace.testing;

import dev.millrace.engine.sweep.SecondOpinion;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;

/** The source behind a {@link SecondOpinion}: a set of ids, the same in every collection. */
public class SourceIds implements CopySource {
  private final Set<BsonValue> earlier = ConcurrentHashMap.newKeySet();
  private final Set<BsonValue> present = ConcurrentHashMap.newKeySet();
  private volatile boolean hasHistory = true;

  /** Adds documents that have always existed. */
  public SourceIds has(int... ids) {
    for (int id : ids) {
      earlier.add(new BsonInt32(id));
    }
    return insertedMeanwhile(ids);
  }

  /** Adds documents whose inserts the target has not received yet. */
  public SourceIds insertedMeanwhile(int... ids) {
    for (int id : ids) {
      present.add(new BsonInt32(id));
    }
    return this;
  }

  /** Refuses reads of the past, as a scanned server does. */
  public SourceIds withoutHistory() {
    hasHistory = false;
    return this;
  }

  public SecondOpinion secondOpinion() {
    return new SecondOpinion(edits -> this);
  }

  @Override
  public Outcome find(Wanted wanted) {
    if (wanted.exact() && !hasHistory) {
      return new Outcome.NotAtThatTime();
    }
    List<Row> rows =
        wanted.ids().stream()
            .filter((wanted.exact() ? earlier : present)::contains)
            .map(id -> new Row(RawValue.of(id), RawValue.of(new BsonDocument("_id", id))))
            .toList();
    return new Outcome.Rows(rows, rows.size(), null, true, wanted.at(), 0);
  }

  @Override
  public long now() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean follows(Namespace namespace) {
    return true;
  }

  @Override
  public Listing list(long after) {
    throw new UnsupportedOperationException("a second opinion must not depend on a listing");
  }

  @Override
  public List<BsonValue> cuts(Namespace namespace, Span span, int parts) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Outcome read(Chunk chunk) {
    throw new UnsupportedOperationException("a second opinion must not depend on a snapshot");
  }

  @Override
  public Optional<Long> oldest() {
    return Optional.empty();
  }

  @Override
  public void close() {}
}
