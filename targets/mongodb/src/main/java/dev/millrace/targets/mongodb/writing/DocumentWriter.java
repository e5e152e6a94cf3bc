package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.FailedRow;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.DocumentEdit;
import dev.millrace.targets.mongodb.client.RejectedDocumentException;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.DeadLetters;
import dev.millrace.targets.mongodb.writing.PartTransaction.Components;
import dev.millrace.targets.mongodb.writing.PartTransaction.RetryTransaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Writes the documents of one transaction, and turns rejected ones into dead letters. */
final class DocumentWriter {
  private static final int MAX_ID_CHARS = 100;

  /**
   * Once this many collections have made a {@link CombinedWrite} fail, the batch writes every
   * collection separately.
   */
  private static final int MAX_SEPARATE = 3;

  /** After this many rejections, small trial transactions search for further ones. */
  private static final int REJECTIONS_BEFORE_SEARCH = 3;

  /**
   * The errors of a write that changes a shard key: ShardKeyNotFound, ImmutableField,
   * InvalidOptions, and the code for a query that lacks the shard key.
   */
  private static final Set<Integer> SHARD_KEY_ERRORS = Set.of(61, 66, 72, 31025);

  private final TargetClient target;
  private final TargetCollections collections;
  private final DeadLetters deadLetters;
  private final MisfitPolicy policy;
  private final Predicate<Namespace> leftOut;
  private final BiConsumer<Namespace, RuntimeException> onCollectionError;
  private final List<CollectionEdits> all = new ArrayList<>();

  /**
   * The collections that may have made a {@link CombinedWrite} fail. They are written separately.
   */
  private final Set<Namespace> separate = new HashSet<>();

  /**
   * @param leftOut selects the suspended collections, which are not written
   * @param onCollectionError records an error of one collection, and throws any other error
   */
  DocumentWriter(
      Components components,
      Map<Namespace, Map<String, DocumentEdit>> edits,
      Predicate<Namespace> leftOut,
      BiConsumer<Namespace, RuntimeException> onCollectionError) {
    this.target = components.target();
    this.collections = components.collections();
    this.deadLetters = components.deadLetters();
    this.policy = components.misfits();
    this.leftOut = leftOut;
    this.onCollectionError = onCollectionError;
    edits.forEach((source, its) -> all.add(new CollectionEdits(source, its)));
  }

  /**
   * Writes the documents in the open transaction.
   *
   * @throws RetryTransaction if a write failed. Call this again in a new transaction: it then
   *     retries that write, possibly in another way, or leaves out the document or collection that
   *     failed
   */
  void write(ClientSession session) {
    List<CollectionEdits> left = written().collect(Collectors.toCollection(ArrayList::new));
    if (left.size() > 1 && separate.size() < MAX_SEPARATE) {
      left.removeAll(writeCombined(session, left));
    }
    left.forEach(each -> each.write(session));
  }

  /** Writes as many collections as possible in one combined write, and returns them. */
  private List<CollectionEdits> writeCombined(
      ClientSession session, List<CollectionEdits> candidates) {
    CombinedWrite combined = new CombinedWrite(target);
    List<CollectionEdits> included = new ArrayList<>();
    for (CollectionEdits each : candidates) {
      if (each.canBeCombined()
          && combined.add(each.source, collections.of(each.source), each.edits.values())) {
        included.add(each);
      }
    }
    try {
      combined.write(session);
    } catch (CombinedWrite.Failed e) {
      separate.addAll(e.suspects());
      throw new RetryTransaction(e);
    }
    included.forEach(each -> deadLetters.accepted(session, each.source, each.edits.keySet()));
    return included;
  }

  private Stream<CollectionEdits> written() {
    return all.stream().filter(each -> !leftOut.test(each.source));
  }

  /**
   * In each collection that has rejected several documents, finds the other rejected ones before
   * the transaction is repeated.
   */
  void search() {
    written().forEach(CollectionEdits::searchOnce);
  }

  private static String abbreviated(String id) {
    return id.length() <= MAX_ID_CHARS ? id : id.substring(0, MAX_ID_CHARS) + "…";
  }

  private final class CollectionEdits {
    private final Namespace source;
    private final Map<String, DocumentEdit> edits;
    private final Map<String, DeadLetter> rejected = new LinkedHashMap<>();

    /**
     * Whether to delete the old documents before writing any new one. Set after a duplicate key
     * error, because a unique value may have moved from one of these documents to another, and
     * after a replacement could not change a shard key.
     */
    private boolean deleteFirst;

    private boolean searched;
    private boolean indexesChecked;

    CollectionEdits(Namespace source, Map<String, DocumentEdit> edits) {
      this.source = source;
      this.edits = edits;
      edits.forEach((key, edit) -> {
        if (edit.base() == DocumentEdit.Base.FAILED) {
          reject(key, FailedRow.CODE, FailedRow.REASON, null);
        }
      });
    }

    /**
     * Whether a combined write may include this collection: nothing has failed, and no partial
     * update can belong to a document that has a dead letter.
     */
    boolean canBeCombined() {
      return !separate.contains(source)
          && !deleteFirst
          && rejected.isEmpty()
          && !(deadLetters.mayHaveAny(source)
              && edits.values().stream().anyMatch(it -> it.base() == DocumentEdit.Base.EXISTING));
    }

    private DocumentEdit edit(String key) {
      return Objects.requireNonNull(edits.get(key));
    }

    void write(ClientSession session) {
      Map<String, DocumentEdit> accepted = without(rejected, edits);
      Map<String, DocumentEdit> updatesOfDeadLetters = updatesOfDeadLetters(session, accepted);
      Map<String, DocumentEdit> writable = without(updatesOfDeadLetters, accepted);
      try {
        CollectionWriter rows = new CollectionWriter(target, session, collections.of(source));
        rows.write(writable, deleteFirst ? Set.of() : rows.existingKeys(writable), deleteFirst);
        rows.recordIds(edits);
      } catch (RejectedDocumentException e) {
        if (e.isDuplicate() ? deleteFirst : !mayBeCausedByObsoleteIndex()) {
          reject(e);
        }
        deleteFirst |= e.isDuplicate();
        throw new RetryTransaction(e);
      } catch (MongoException | MillraceException e) {
        if (!deleteFirst && isShardKeyError(e)) {
          deleteFirst = true;
        } else {
          onCollectionError.accept(source, e);
        }
        throw new RetryTransaction(e);
      }
      deadLetters.accepted(session, source, writable.keySet());
      deadLetters.rejected(session, List.copyOf(rejected.values()), it -> edit(it.id()).isRetry());
      deadLetters.outdate(session, source, updatesOfDeadLetters);
    }

    /**
     * Returns whether to retry a rejected document. The first call drops the indexes that the
     * source no longer has; later calls return false. The source may have dropped an index, and
     * then accepted a document that this index rejects.
     */
    private boolean mayBeCausedByObsoleteIndex() {
      boolean dropped = !indexesChecked && collections.dropObsoleteIndexes(source);
      indexesChecked = true;
      return dropped;
    }

    /**
     * Whether a replace failed because it changes the shard key. Deleting the document and
     * inserting it again avoids this error.
     */
    private static boolean isShardKeyError(RuntimeException e) {
      return e instanceof MillraceException known
          ? known.failure().code().equals("MR-MONGODB-SHARD-KEY")
          : e instanceof MongoException refused && SHARD_KEY_ERRORS.contains(refused.getCode());
    }

    private static Map<String, DocumentEdit> without(
        Map<String, ?> some, Map<String, DocumentEdit> all) {
      if (some.isEmpty()) {
        return all;
      }
      Map<String, DocumentEdit> others = new LinkedHashMap<>(all);
      others.keySet().removeAll(some.keySet());
      return others;
    }

    /**
     * Returns the partial updates of documents that have a dead letter, and so cannot be applied.
     */
    private Map<String, DocumentEdit> updatesOfDeadLetters(
        ClientSession session, Map<String, DocumentEdit> writable) {
      if (!deadLetters.mayHaveAny(source)) {
        return Map.of();
      }
      List<String> updated = new ArrayList<>();
      writable.forEach((key, edit) -> {
        if (edit.base() == DocumentEdit.Base.EXISTING) {
          updated.add(key);
        }
      });
      Map<String, DocumentEdit> updatesOfDeadLetters = new LinkedHashMap<>();
      deadLetters
          .among(session, source, updated)
          .forEach(key -> updatesOfDeadLetters.put(key, edit(key)));
      return updatesOfDeadLetters;
    }

    private void reject(RejectedDocumentException e) {
      reject(e.key(), e.code(), e.reason(), e);
    }

    private void reject(String key, String code, String reason, @Nullable Throwable cause) {
      if (policy == MisfitPolicy.STOP) {
        throw Failure.fatal(
            code,
            "%s: collection %s rejected document %s of %s: %s. Change the collection or the document, or set `on_misfit: dead_letter`"
                .formatted(
                    target.name(), collections.nameOf(source), abbreviated(key), source, reason),
            cause);
      }
      rejected.put(
          key, deadLetters.deadLetter(new DeadLetterId(source, key), edit(key), code, reason));
      target.noteProgress();
    }

    /**
     * Finds rejected documents with small transactions that are rolled back, because repeating the
     * whole batch for each of many rejections is too slow. Ignores duplicate keys if the target
     * already has documents of this batch: the batch may change the conflicting one.
     */
    void searchOnce() {
      if (searched || rejected.size() < REJECTIONS_BEFORE_SEARCH) {
        return;
      }
      searched = true;
      List<String> left = new ArrayList<>();
      edits.forEach((key, edit) -> {
        boolean whole =
            edit.base() == DocumentEdit.Base.WHOLE || edit.base() == DocumentEdit.Base.LITERAL;
        if (whole && edit.updates().isEmpty() && !rejected.containsKey(key)) {
          left.add(key);
        }
      });
      List<BsonValue> ids = edits.values().stream().map(DocumentEdit::id).toList();
      Set<String> existingKeys =
          target.inTransaction(
              "reading from", session -> target.keysOf(session, collections.nameOf(source), ids));
      int limit = 1;
      while (!left.isEmpty()) {
        List<String> some = left.subList(0, Math.min(limit, left.size()));
        Optional<RejectedDocumentException> found = attempt(some, existingKeys);
        if (found.isEmpty()) {
          some.clear();
          limit *= 2;
        } else {
          left.remove(found.get().key());
          limit = Math.max(1, limit / 2);
          if (existingKeys.isEmpty() || !found.get().isDuplicate()) {
            reject(found.get());
          }
        }
      }
    }

    private Optional<RejectedDocumentException> attempt(
        List<String> keys, Set<String> existingKeys) {
      Map<String, DocumentEdit> some = new LinkedHashMap<>();
      keys.forEach(key -> some.put(key, edit(key)));
      try {
        target.inTransaction(
            "writing to",
            session -> {
              new CollectionWriter(target, session, collections.of(source))
                  .write(some, existingKeys, false);
              session.abortTransaction();
              return true;
            });
        return Optional.empty();
      } catch (RejectedDocumentException e) {
        return Optional.of(e);
      }
    }
  }
}
