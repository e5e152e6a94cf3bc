package dev.millrace.engine.snapshot;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.CopySource.Wanted;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads documents again whose rows may lack a patch that the target already has. No event is
 * emitted between this read and its rows, so one read of each document is enough, however often it
 * changes.
 *
 * <p>It reads as of the stream's present time. If MongoDB cannot do that, it reads a later state,
 * which also has every emitted patch.
 *
 * <p>It keeps only one reply, because patches can make documents much larger than their chunk was.
 */
final class PatchedDocuments {
  private static final int MAX_IDS = 1_000;

  private final ReadRequests reads;
  private final Namespace namespace;
  private final UUID uuid;
  private final long at;

  /** The ids by canonical key, in the order in which their documents are needed. */
  private final Map<String, BsonValue> unread;

  /** The documents of the last read; empty for one that no longer exists. */
  private final Map<String, Optional<Row>> answers = new HashMap<>();

  private int idsPerRead = MAX_IDS;
  private boolean exact = true;

  /**
   * @param uuid without it, the documents of a renamed collection would look deleted
   * @param at a cluster time that is not before any emitted event
   */
  PatchedDocuments(
      ReadRequests reads, Namespace namespace, UUID uuid, long at, Map<String, BsonValue> ids) {
    this.reads = reads;
    this.namespace = namespace;
    this.uuid = uuid;
    this.at = at;
    this.unread = new LinkedHashMap<>(ids);
  }

  /** The version of the documents, which sorts after every emitted patch. */
  long at() {
    return at;
  }

  boolean isUnread(String key) {
    return unread.containsKey(key);
  }

  /** Whether the last read has shown the state of this document. */
  boolean isAnswered(String key) {
    return answers.containsKey(key);
  }

  /** Returns a document that {@link #isAnswered}; null if it no longer exists. */
  @Nullable Row answer(String key) {
    return Objects.requireNonNull(answers.get(key)).orElse(null);
  }

  /**
   * Forgets the last answers, and reads the next documents. If the outcome has rows, at least the
   * first unread document is answered.
   *
   * @throws dev.millrace.model.MillraceException if MongoDB cannot be reached
   */
  Outcome readNext() {
    answers.clear();
    while (true) {
      List<BsonValue> ids = unread.values().stream().limit(idsPerRead).toList();
      Outcome outcome = reads.findNow(new Wanted(namespace, ids, at, exact, false, uuid));
      if (outcome instanceof Outcome.Rows rows) {
        takeAnswers(ids, rows);
        if (!answers.isEmpty()) {
          return rows;
        }
      } else if (exact && outcome instanceof Outcome.NotAtThatTime) {
        exact = false;
      } else {
        return outcome;
      }
    }
  }

  private void takeAnswers(List<BsonValue> ids, Outcome.Rows reply) {
    Map<String, Row> found = new HashMap<>();
    reply.rows().forEach(row -> found.putIfAbsent(CanonicalKey.of(row.id()), row));
    // A reply always has room for one document.
    boolean isComplete = reply.complete() || ids.size() == 1;
    for (BsonValue id : ids) {
      String key = CanonicalKey.of(id);
      Row row = found.get(key);
      if (row == null && !isComplete) {
        // The reply has no order, so only a shorter request shows whether this document exists.
        idsPerRead = Math.clamp(reply.count(), 1, ids.size() / 2);
        return;
      }
      unread.remove(key);
      answers.put(key, Optional.ofNullable(row));
    }
  }
}
