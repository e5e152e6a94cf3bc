package dev.millrace.engine.snapshot;

import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.ViewChanges;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Wanted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Executes requests to {@linkplain DocumentRefresh refresh} documents. One request runs at a time.
 * As in a snapshot (see {@link SnapshotRules}), a document is skipped or read again if it had a
 * change event during the read, so a refresh never replaces a newer change. A document that is not
 * found is delivered as deleted.
 */
final class DocumentRefreshes {
  static final int MAX_IDS = 1_000;

  private final SnapshotRules rules;
  private final Watermarks watermarks;
  private final SnapshotProgress progress;
  private final ReadRequests reads;
  private final Predicate<Namespace> isReplicated;
  private final Consumer<CompletableFuture<Void>> completeWhenStored;
  private final Queue<DocumentRefresh> waiting = new ConcurrentLinkedQueue<>();

  /** The running request; null if there is none. */
  private volatile @Nullable DocumentRefresh running;

  /**
   * @param completeWhenStored receives the future of a request whose documents were all emitted. It
   *     must complete that future when the target has stored them
   */
  DocumentRefreshes(
      SnapshotContext context,
      ReadRequests reads,
      Predicate<Namespace> isReplicated,
      Consumer<CompletableFuture<Void>> completeWhenStored) {
    this.rules = context.rules();
    this.watermarks = context.watermarks();
    this.reads = reads;
    this.progress = context.progress();
    this.isReplicated = isReplicated;
    this.completeWhenStored = completeWhenStored;
  }

  /** Queues a request to refresh ("renew") documents, or fails {@code answer} if it is invalid. */
  void submit(CopyRequest.Renew request, CompletableFuture<Void> answer) {
    if (request.ids().size() > MAX_IDS) {
      answer.completeExceptionally(
          Failure.fatal(
              "MR-RENEW-MANY",
              "cannot refresh %d documents at once: the maximum is %d"
                  .formatted(request.ids().size(), MAX_IDS)));
    } else if (!isReplicated.test(request.namespace())) {
      answer.completeExceptionally(
          Failure.fatal(
              "MR-COLLECTION-UNKNOWN",
              "this pipeline does not replicate collection %s".formatted(request.namespace())));
    } else {
      waiting.add(new DocumentRefresh(request.namespace(), request.ids(), answer));
    }
  }

  /** Starts the next request if none is running. Do not call it while a change is being emitted. */
  void advance() {
    // Wait until the pipeline has asked MongoDB for its current time (the "anchor"). A document
    // that is read as of an earlier time could be older than the row that a previous run of the
    // pipeline has written.
    DocumentRefresh next = running == null && watermarks.isAnchored() ? waiting.poll() : null;
    if (next != null) {
      running = next;
      read(next, true);
    }
    DocumentRefresh it = running;
    if (it != null && progress.gap(it.namespace()) != null) {
      // Do not refresh a collection that is catching up on the changes that it missed while
      // its table rejected writes. Those older changes would overwrite the refreshed documents.
      fail(
          it,
          Failure.transientFailure(
              "MR-RENEW-CHANGED",
              "collection %s has not caught up after its suspension: try again later"
                  .formatted(it.namespace()),
              null));
    }
  }

  /**
   * Requests the documents as of a cluster time that is not before any emitted event.
   *
   * @param exact false to let MongoDB return a later state of the documents
   */
  private void read(DocumentRefresh it, boolean exact) {
    it.open(rules.readFrom(watermarks));
    long at = it.openedAt();
    List<BsonValue> ids = it.ids();
    reads.submit(
        new Request<>(
            source -> source.find(new Wanted(it.namespace(), ids, at, exact, false)),
            outcome -> onDocumentsRead(it, outcome),
            failure -> fail(it, failure)));
  }

  private void onDocumentsRead(DocumentRefresh it, Outcome outcome) {
    // Ignore the reply if its request has failed meanwhile.
    if (running != it) {
      return;
    }
    switch (outcome) {
      case Outcome.Rows rows when it.isStuck(rows) ->
          fail(
              it,
              Failure.fatal(
                  "MR-RENEW-REFUSED",
                  "MongoDB returned other documents of collection %s than the requested ones, and too many for one reply: request fewer documents at once"
                      .formatted(it.namespace())));
      case Outcome.Rows rows -> it.rows = rows;
      case Outcome.NotAtThatTime no -> read(it, false);
      case Outcome.Gone gone -> fail(it, collectionChangedError(it));
      case Outcome.Refused refused -> fail(it, Failure.fatal("MR-RENEW-REFUSED", refused.reason()));
    }
  }

  private static MillraceException collectionChangedError(DocumentRefresh it) {
    return Failure.transientFailure(
        "MR-RENEW-CHANGED",
        "collection %s was dropped, created or renamed during the request"
            .formatted(it.namespace()),
        null);
  }

  private void fail(DocumentRefresh it, MillraceException failure) {
    it.answer().completeExceptionally(failure);
    if (running == it) {
      running = null;
    }
  }

  /** Returns the refresh whose documents may be emitted, or null. */
  @Nullable DocumentRefresh ready() {
    DocumentRefresh it = running;
    Outcome.Rows rows = it == null ? null : it.rows;
    return rows != null && rules.mayEmit(rows.readAt(), watermarks.frontier()) ? it : null;
  }

  /**
   * Returns the changes of a refresh that is {@link #ready}. Emit them before any further event.
   */
  List<Change.Renewed> takeChanges(DocumentRefresh it) {
    List<Change.Renewed> changes = new ArrayList<>(it.takeChanges(rules, watermarks.frontier()));
    Map<String, BsonValue> outdated = it.outdatedIds(rules);
    UUID uuid = it.patchedCollection();
    if (!outdated.isEmpty() && uuid != null) {
      PatchedDocuments patched =
          new PatchedDocuments(reads, it.namespace(), uuid, rules.readFrom(watermarks), outdated);
      changes.addAll(readAgain(it, patched));
    }
    return changes;
  }

  private List<Change.Renewed> readAgain(DocumentRefresh it, PatchedDocuments patched) {
    Outcome outcome;
    try {
      outcome = patched.readNext();
    } catch (MillraceException failure) {
      fail(it, failure);
      return List.of();
    }
    if (!(outcome instanceof Outcome.Rows reply)) {
      // The ids remain, and the request's next read reports the problem.
      return List.of();
    }
    boolean isAhead = reply.readAt() != patched.at();
    if (isAhead) {
      progress.raiseBarrier(reply.readAt());
    }
    return it.takePatched(patched, isAhead);
  }

  /**
   * Call it after the documents of a reply were emitted. It finishes the request, or reads the
   * documents that did not fit into that reply.
   */
  void emitted(DocumentRefresh it) {
    if (running != it) {
      // The request has failed while patched documents were read again.
      return;
    }
    if (it.ids().isEmpty()) {
      running = null;
      completeWhenStored.accept(it.answer());
    } else {
      read(it, true);
    }
  }

  /**
   * Whether documents were read, and wait until the change stream has passed the time of that read.
   */
  boolean waitsForStream() {
    DocumentRefresh it = running;
    return it != null && it.rows != null && ready() == null;
  }

  /**
   * Records an emitted event. If the event creates, drops or renames the collection that is being
   * refreshed, the refresh fails.
   */
  void afterEvent(Change.Streamed change) {
    DocumentRefresh it = running;
    if (change instanceof Change.OnDocument documentChange) {
      afterChange(documentChange, change.event().clusterTime());
    } else if (it != null && isAbout(change, it.namespace())) {
      fail(it, collectionChangedError(it));
    }
  }

  /**
   * Records an emitted change of a document or of a view's row, so that the running refresh does
   * not overwrite it with an older state.
   */
  void afterChange(Change.OnDocument change, long time) {
    DocumentRefresh it = running;
    if (it != null && change.namespace().equals(it.namespace())) {
      it.note(rules, change, time);
    }
  }

  /**
   * Fails the running refresh if it reads a MongoDB view that needs a new snapshot after these
   * changes. It is then unknown which rows of the view have changed, so the refresh could deliver
   * outdated ones.
   */
  void beforeViewChanges(ViewChanges changes) {
    DocumentRefresh it = running;
    if (it != null && changes.outdated().contains(it.namespace())) {
      fail(it, collectionChangedError(it));
    }
  }

  /** Whether the event is on this collection, renames another to it, or drops its database. */
  static boolean isAbout(Change.Streamed change, Namespace namespace) {
    return change.namespace().equals(namespace)
        || (change instanceof Change.Renamed renamed && renamed.to().equals(namespace))
        || (change instanceof Change.Dropped dropped
            && dropped.renamedTo().equals(Optional.of(namespace)))
        || (change instanceof Change.DatabaseDropped
            && change.namespace().database().equals(namespace.database()));
  }

  /** Fails all open requests. Any thread may call it. */
  void close() {
    DocumentRefresh it = running;
    if (it != null) {
      it.answer().completeExceptionally(OperatorRequests.notRunningError());
    }
    for (DocumentRefresh next = waiting.poll(); next != null; next = waiting.poll()) {
      next.answer().completeExceptionally(OperatorRequests.notRunningError());
    }
  }
}
