package dev.millrace.checkpoint.internal;

import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;

/** A target's records. Each {@link #connect} is a client of its own. */
final class MemoryRecords {
  private final Map<String, BsonDocument> records = new HashMap<>();

  /** The term in which a sink has fenced the target. */
  Term termOfData = Term.NONE;

  boolean isDown;

  TargetPositions open(String pipeline) {
    return new TargetPositions(connect(), pipeline, () -> termOfData);
  }

  /** Returns the action that restores the present state. */
  Runnable backUp() {
    Map<String, BsonDocument> copy = Map.copyOf(records);
    Term term = termOfData;
    return () -> {
      records.clear();
      records.putAll(copy);
      termOfData = term;
    };
  }

  Collection<BsonDocument> all() {
    return records.values();
  }

  private PositionRecords connect() {
    return new PositionRecords() {
      private volatile boolean isClosed;

      private Map<String, BsonDocument> reach() {
        if (isClosed || isDown) {
          throw Failure.transientFailure("MR-INTERRUPTED", "no connection", null);
        }
        return records;
      }

      @Override
      public String name() {
        return "the memory";
      }

      @Override
      public void create() {}

      @Override
      public Optional<BsonDocument> find(String key) {
        synchronized (records) {
          return Optional.ofNullable(reach().get(key));
        }
      }

      @Override
      public List<BsonDocument> findAll(String prefix) {
        return reach().keySet().stream()
            .filter(it -> it.startsWith(prefix))
            .map(records::get)
            .toList();
      }

      @Override
      public void change(
          String key, Function<Optional<BsonDocument>, Optional<BsonDocument>> replacement) {
        synchronized (records) {
          replacement.apply(find(key)).ifPresent(it -> records.put(key, it));
        }
      }

      @Override
      public void delete(String key) {
        reach().remove(key);
      }

      @Override
      public void close() {
        isClosed = true;
      }
    };
  }
}
