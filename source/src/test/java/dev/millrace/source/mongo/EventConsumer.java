package dev.millrace.source.mongo;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_SNAPSHOT_MARKERS;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.CountingParcel;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.SinkParts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/** A consumer of events, which ignores the patches of documents that it lacks. Thread-safe. */
public final class EventConsumer implements Sink {
  private final Map<String, Map<Integer, BsonDocument>> collections = new HashMap<>();
  private final Map<String, Set<Integer>> stale = new HashMap<>();
  private Optional<Checkpoint> checkpoint = Optional.empty();

  /** Copies of the documents, in the order of their ids. */
  public synchronized List<BsonDocument> documents(String collection) {
    return in(collection).values().stream().map(BsonDocument::clone).toList();
  }

  public synchronized boolean has(String collection, int id) {
    return in(collection).containsKey(id);
  }

  private Map<Integer, BsonDocument> in(String collection) {
    return collections.computeIfAbsent(collection, any -> new TreeMap<>());
  }

  @Override
  public synchronized Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
    return checkpoint.or(() -> stored);
  }

  @Override
  public SinkTraits traits() {
    return SinkTraits.NONE.with(KEEPS_CHECKPOINT, MOVES_RENAMED, NEEDS_SNAPSHOT_MARKERS);
  }

  @Override
  public SinkParts parts() {
    return SinkParts.NONE;
  }

  @Override
  public Parcel newParcel() {
    List<Change> changes = new ArrayList<>();
    return new CountingParcel(3, 1 << 20) {
      @Override
      protected long take(Change change) {
        changes.add(change);
        return 1;
      }

      @Override
      public Delivery send(Checkpoint through) {
        store(changes, through);
        return () -> through;
      }
    };
  }

  @Override
  public boolean needsParcel() {
    return false;
  }

  private synchronized void store(List<Change> changes, Checkpoint through) {
    changes.forEach(this::apply);
    checkpoint = Optional.of(through);
  }

  private void apply(Change change) {
    String name = change.namespace().collection();
    Map<Integer, BsonDocument> rows = in(name);
    switch (change) {
      case Change.Read it -> put(it, it.document());
      case Change.Renewed it -> put(it, it.document());
      case Change.Upsert it -> put(it, it.document());
      case Change.Delete it -> put(it, null);
      case Change.Patch it ->
          rows.getOrDefault(id(it), new BsonDocument())
              .putAll(
                  it.event()
                      .raw()
                      .toDocument()
                      .getDocument("updateDescription")
                      .getDocument("updatedFields"));
      case Change.Renamed it -> collections.put(it.to().collection(), collections.remove(name));
      case Change.Reset it -> stale.put(name, new HashSet<>(rows.keySet()));
      case Change.Swept it -> rows.keySet().removeAll(stale.get(name));
      default -> {}
    }
  }

  private void put(Change.OnDocument change, @Nullable RawValue document) {
    String name = change.namespace().collection();
    in(name).compute(id(change), (id, old) -> document == null ? null : document.toDocument());
    stale.getOrDefault(name, new HashSet<>()).remove(id(change));
  }

  private static int id(Change.OnDocument change) {
    return ExactBson.value(change.id()).asInt32().getValue();
  }

  @Override
  public void close() {}
}
