package dev.millrace.engine.snapshot;

import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CopyState;
import dev.millrace.model.CopyState.Edits;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Nearest;
import dev.millrace.source.CopySource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes {@link CopyRequest}s. Any thread may submit one. The delivering thread executes it, and
 * completes its future when the effect is stored. A change of the followed collections restarts the
 * pipeline.
 */
public final class OperatorRequests {
  private final SnapshotProgress progress;
  private final SnapshotCatalog catalog;
  private final FilterGuard filters;
  private final Queue<Submission> submitted = new ConcurrentLinkedQueue<>();
  private final Deque<Pending> unstored = new ConcurrentLinkedDeque<>();
  private final ReadRequests reads;
  private final Removals removals;
  private final DocumentRefreshes refreshes;

  /** Requests that wait for the source to confirm that their collections exist. */
  private final Queue<Submission> awaitingListing = new ConcurrentLinkedQueue<>();

  private final Queue<CompletableFuture<Void>> catchingUp = new ConcurrentLinkedQueue<>();

  private @Nullable Pending restart;

  private record Submission(CopyRequest request, CompletableFuture<Void> answer) {}

  private record Pending(long revision, CompletableFuture<Void> answer) {}

  OperatorRequests(
      SnapshotContext context,
      SnapshotCatalog catalog,
      FilterGuard filters,
      ReadRequests reads,
      Predicate<Namespace> followed) {
    this.progress = context.progress();
    this.catalog = catalog;
    this.filters = filters;
    this.reads = reads;
    this.removals = context.removals();
    this.refreshes =
        new DocumentRefreshes(context, reads, followed, this::completeAfterNextCheckpoint);
  }

  DocumentRefreshes refreshes() {
    return refreshes;
  }

  /**
   * Completes a request once everything that was put into batches so far is stored. It raises the
   * revision of the snapshot progress, which identifies the checkpoint to wait for.
   */
  private void completeAfterNextCheckpoint(CompletableFuture<Void> answer) {
    progress.changed();
    unstored.addLast(new Pending(progress.revision(), answer));
  }

  public CompletableFuture<Void> submit(CopyRequest request) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    submitted.add(new Submission(request, answer));
    return answer;
  }

  /**
   * Returns a future that completes when the target has all changes up to this start of the
   * pipeline.
   */
  public CompletableFuture<Void> catchUp() {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    catchingUp.add(answer);
    return answer;
  }

  boolean isCatchingUp() {
    return !catchingUp.isEmpty();
  }

  /**
   * Completes the oldest {@link #catchUp} as soon as everything that was put into batches so far is
   * stored.
   */
  void caughtUp() {
    completeAfterNextCheckpoint(catchingUp.element());
    catchingUp.remove();
  }

  /**
   * Whether a restart with other collections is pending. Until then, there must be no commit point.
   */
  boolean isScopeChanging() {
    return restart != null;
  }

  /** Whether storing this progress would complete a request. For the delivering thread. */
  public boolean waitsFor(CopyState written) {
    return !unstored.isEmpty() && unstored.getFirst().revision() <= written.revision();
  }

  /**
   * Executes new requests, and completes those whose effect is stored.
   *
   * @param publishStatus runs before an answer, because the caller may read the status at once
   */
  void advance(DurableState durable, Runnable publishStatus) {
    for (Submission next = submitted.poll(); next != null; next = submitted.poll()) {
      execute(next);
    }
    long stored = unstored.isEmpty() ? 0 : durable.copy().revision();
    if (!unstored.isEmpty() && unstored.getFirst().revision() <= stored) {
      publishStatus.run();
    }
    while (!unstored.isEmpty() && unstored.getFirst().revision() <= stored) {
      unstored.removeFirst().answer().complete(null);
    }
    Pending again = restart;
    if (again != null && again.answer().isDone()) {
      throw new MillraceException(
          new Failure.Again(
              "MR-SCOPE-CHANGED",
              "the collections of the pipeline were changed on request; restarting it with the new ones"),
          null);
    }
  }

  private void execute(Submission it) {
    if (!progress.isActive() && it.request() instanceof CopyRequest.Reload) {
      it.answer().complete(null);
      restart = new Pending(0, it.answer());
      return;
    }
    if (!progress.isActive()) {
      it.answer()
          .completeExceptionally(
              Failure.fatal(
                  "MR-COPY-OFF",
                  "this pipeline takes no snapshots, because it has `snapshot: never`"));
      return;
    }
    Edits edits = progress.edits();
    List<String> names = it.request().names();
    switch (it.request()) {
      case CopyRequest.Add add -> {
        snapshotAddedBack(edits.removed(), names);
        edit(
            new Edits(with(edits.added(), names), without(edits.removed(), names), edits.paused()),
            it,
            true);
      }
      case CopyRequest.Remove remove -> ifAllExist(it, known -> edit(removing(names), it, true));
      case CopyRequest.Reload reload -> {
        snapshotAddedBack(edits.removed(), edits.removed());
        edit(new Edits(new TreeSet<>(), new TreeSet<>(), edits.paused()), it, true);
      }
      case CopyRequest.Pause pause -> ifAllExist(it, known -> pause(it));
      case CopyRequest.Resume resume -> ifAllExist(it, known -> resume(it, known));
      case CopyRequest.Again again -> requestNewSnapshots(names, again.keepsRows(), it);
      case CopyRequest.Renew renew -> refreshes.submit(renew, it.answer());
    }
  }

  /**
   * Requests snapshots of collections that an operator removed from the pipeline and now adds
   * again. The stream has skipped their changes meanwhile, even if the snapshot progress still
   * shows them as followed.
   */
  private void snapshotAddedBack(Collection<String> removed, Collection<String> addedBack) {
    for (CollectionSnapshot each : List.copyOf(progress.all())) {
      String name = each.namespace.toString();
      boolean isCopied = each.copy().isPending() || each.copy().status() == Status.DONE;
      if (isCopied && removed.contains(name) && addedBack.contains(name)) {
        catalog.requestNewSnapshot(each);
      }
    }
  }

  private Edits removing(List<String> names) {
    Edits now = progress.edits();
    return new Edits(without(now.added(), names), with(now.removed(), names), now.paused());
  }

  private void pause(Submission it) {
    Edits edits = progress.edits();
    List<String> names = it.request().names();
    edit(new Edits(edits.added(), edits.removed(), with(edits.paused(), orAll(names))), it, false);
  }

  private void resume(Submission it, Set<Namespace> known) {
    Edits edits = progress.edits();
    List<String> names = it.request().names();
    NavigableSet<String> paused = names.isEmpty() ? new TreeSet<>() : stillPaused(names, known);
    edit(new Edits(edits.added(), edits.removed(), paused), it, false);
  }

  /**
   * Returns the names that stay paused. A name can cover several collections: {@code *}, or one
   * without a database. If one of them is resumed, the full names of the others replace that name.
   */
  private NavigableSet<String> stillPaused(List<String> resumed, Set<Namespace> known) {
    NavigableSet<String> paused = without(progress.edits().paused(), resumed);
    Set<String> replaced = new HashSet<>();
    known.stream()
        .filter(each -> isAmong(each, resumed))
        .forEach(each -> replaced.addAll(List.of("*", each.collection(), each.toString())));
    replaced.retainAll(paused);
    paused.removeAll(replaced);
    for (Namespace each : known) {
      if ((replaced.contains("*") || isAmong(each, replaced)) && !isAmong(each, resumed)) {
        paused.add(each.toString());
      }
    }
    return paused;
  }

  /**
   * Runs {@code then} if all collections that the request names exist or were named before, and
   * fails the request otherwise. Unknown names are looked up in the source, so {@code then} may run
   * later. This lets an operator pause a collection before adding it to the pipeline.
   *
   * @param then receives the pipeline's collections, and the source's if they were looked up
   */
  private void ifAllExist(Submission it, Consumer<Set<Namespace>> then) {
    Set<Namespace> followed = new HashSet<>();
    progress.all().forEach(each -> followed.add(each.namespace));
    if (unknownNames(it, followed).isEmpty()) {
      then.accept(followed);
      return;
    }
    awaitingListing.add(it);
    reads.submit(
        new Request<>(
            source -> existing(source, it),
            existing -> {
              followed.addAll(existing);
              List<String> unknown = unknownNames(it, followed);
              if (awaitingListing.remove(it) && !it.answer().isDone()) {
                if (unknown.isEmpty()) {
                  then.accept(followed);
                } else {
                  it.answer().completeExceptionally(unknownCollections(unknown, followed));
                }
              }
            },
            failure -> {}));
  }

  /**
   * Lists the source's collections. An error, such as a missing privilege, fails only the request
   * and not the pipeline.
   */
  private static Set<Namespace> existing(CopySource source, Submission it) {
    try {
      return source.existing();
    } catch (MillraceException e) {
      it.answer().completeExceptionally(e);
      return Set.of();
    }
  }

  private List<String> unknownNames(Submission it, Set<Namespace> known) {
    Edits edits = progress.edits();
    Set<String> named =
        it.request() instanceof CopyRequest.Remove
            ? with(edits.added(), List.copyOf(edits.removed()))
            : edits.paused();
    return it.request().names().stream()
        .filter(name -> !named.contains(name))
        .filter(name -> known.stream().noneMatch(one -> isNamed(one, name)))
        .toList();
  }

  private static boolean isNamed(Namespace namespace, String name) {
    return isAmong(namespace, List.of(name));
  }

  private static boolean isAmong(Namespace namespace, Collection<String> names) {
    return names.contains(namespace.collection()) || names.contains(namespace.toString());
  }

  private static MillraceException unknownCollections(List<String> unknown, Set<Namespace> known) {
    Set<String> names = new TreeSet<>();
    for (Namespace each : known) {
      names.add(each.collection());
      names.add(each.toString());
    }
    List<String> shown =
        unknown.stream()
            .map(name ->
                name + Nearest.to(name, names).map(" (did you mean %s?)"::formatted).orElse(""))
            .toList();
    return Failure.fatal(
        "MR-COLLECTION-UNKNOWN",
        "these collections do not exist: %s. `millrace status` lists the collections of the pipeline"
            .formatted(String.join(", ", shown)));
  }

  private void edit(Edits next, Submission it, boolean restarts) {
    if (next.equals(progress.edits()) && !(it.request() instanceof CopyRequest.Reload)) {
      it.answer().complete(null);
      return;
    }
    progress.edit(next);
    Pending pending = completeWhenStored(it);
    if (restarts) {
      restart = pending;
    }
  }

  private Pending completeWhenStored(Submission it) {
    Pending pending = new Pending(progress.revision(), it.answer());
    unstored.addLast(pending);
    return pending;
  }

  private void requestNewSnapshots(List<String> names, boolean keepsRows, Submission it) {
    List<CollectionSnapshot> chosen = new ArrayList<>();
    for (CollectionSnapshot each : progress.all()) {
      boolean meant = names.isEmpty() || isAmong(each.namespace, names);
      if (meant && (each.copy().isPending() || each.copy().status() == Status.DONE)) {
        chosen.add(each);
      }
    }
    Predicate<String> isChosen =
        name -> chosen.stream().anyMatch(each -> isNamed(each.namespace, name));
    if (!names.stream().allMatch(isChosen)) {
      it.answer()
          .completeExceptionally(
              Failure.fatal(
                  "MR-COLLECTION-UNKNOWN",
                  "at least one of %s is not a collection of which this pipeline takes a snapshot"
                      .formatted(names)));
      return;
    }
    for (CollectionSnapshot each : chosen) {
      if (!names.isEmpty() && !keepsRows) {
        filters.consent(each);
      }
      catalog.requestNewSnapshot(each);
      removals.request(each, !keepsRows);
    }
    progress.changed();
    completeWhenStored(it);
  }

  private static NavigableSet<String> with(NavigableSet<String> names, List<String> more) {
    NavigableSet<String> all = new TreeSet<>(names);
    all.addAll(more);
    return all;
  }

  private static NavigableSet<String> without(NavigableSet<String> names, List<String> less) {
    NavigableSet<String> left = new TreeSet<>(names);
    less.forEach(left::remove);
    return left;
  }

  private static List<String> orAll(List<String> names) {
    return names.isEmpty() ? List.of("*") : names;
  }

  /** Fails all open requests. */
  public void close() {
    for (Submission next = submitted.poll(); next != null; next = submitted.poll()) {
      next.answer().completeExceptionally(notRunningError());
    }
    catchingUp.forEach(answer -> answer.completeExceptionally(notRunningError()));
    awaitingListing.forEach(each -> each.answer().completeExceptionally(notRunningError()));
    unstored.forEach(pending -> pending.answer().completeExceptionally(notRunningError()));
    refreshes.close();
  }

  public static MillraceException notRunningError() {
    return Failure.transientFailure("MR-NOT-RUNNING", "the pipeline is not running", null);
  }
}
