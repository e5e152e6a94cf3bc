package dev.millrace.engine.sweep;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.CopySource.Wanted;
import dev.millrace.table.DocumentKey;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.bson.BsonValue;

/**
 * Asks the source which rows of one collection have documents. It queries by {@code _id}, with the
 * pipeline's filter, and so shares no cursor, range or listing with the snapshot.
 */
final class SourceLookups {
  /** A thousand keys of this length still fit into one request. */
  private static final int MAX_KEY_LENGTH = 4_000;

  private static final int ATTEMPTS = 3;

  private final Supplier<CopySource> source;
  private final Namespace collection;
  private final long time;

  /** The source has answered, but not whether the documents exist. */
  static final class NoAnswerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoAnswerException(String reason) {
      super(reason, null, false, false);
    }
  }

  /**
   * @param time the cluster time up to which the table has all changes
   */
  SourceLookups(Supplier<CopySource> source, Namespace collection, long time) {
    this.source = source;
    this.collection = collection;
    this.time = time;
  }

  /** Returns the {@code _id} of a row. A hashed key has none, nor has another program's key. */
  static Optional<BsonValue> idOf(String key) {
    return key.length() > MAX_KEY_LENGTH ? Optional.empty() : DocumentKey.of(key, null);
  }

  /** Returns the keys whose documents exist at present. */
  Set<String> existing(Collection<String> keys) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<Set<String>> found = find(keys, false);
      if (found.isPresent()) {
        return found.get();
      }
    }
    throw new NoAnswerException("the collection changed during each attempt");
  }

  /**
   * Returns the keys whose documents existed at the time of the table. The result is empty if the
   * source cannot read its past.
   */
  Optional<Set<String>> existingThen(Collection<String> keys) {
    try {
      return find(keys, true);
    } catch (NoAnswerException refused) {
      // MongoDB refuses to read the past of a capped collection.
      return Optional.empty();
    }
  }

  private Optional<Set<String>> find(Collection<String> keys, boolean exact) {
    Map<String, BsonValue> wanted = new LinkedHashMap<>();
    keys.forEach(key -> idOf(key).ifPresent(id -> wanted.put(key, id)));
    Set<String> found = new TreeSet<>();
    while (!wanted.isEmpty()) {
      Outcome outcome =
          ask(new Wanted(collection, List.copyOf(wanted.values()), time, exact, true));
      if (outcome instanceof Outcome.Refused(String reason)) {
        throw new NoAnswerException(reason);
      }
      if (!(outcome instanceof Outcome.Rows reply) || (exact && reply.readAt() != time)) {
        return Optional.empty();
      }
      int foundBefore = found.size();
      for (Row row : reply.rows()) {
        // With a collation, the reply can contain other documents too.
        String key = CanonicalKey.of(row.id());
        if (wanted.remove(key) != null) {
          found.add(key);
        }
      }
      if (reply.complete()) {
        break;
      }
      if (found.size() == foundBefore && !wanted.isEmpty()) {
        throw new NoAnswerException("its reply was incomplete");
      }
    }
    return Optional.of(found);
  }

  private Outcome ask(Wanted wanted) {
    try {
      return source.get().find(wanted);
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Fatal fatal) {
        return new Outcome.Refused(fatal.message());
      }
      throw new MillraceException(e.failure(), new SweepCheck.SourceError());
    }
  }
}
