package dev.millrace.engine.internal.snapshot;

import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.internal.snapshot.ReadRequests.Errand;
import dev.millrace.model.CollectionCopy.Status;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What operators ask of a running pipeline. Any thread asks; the delivering thread answers, once
 * what was asked is stored. What is followed can only change by starting anew.
 */
public final class OperatorRequests {
  private final SnapshotProgress ledger;
  private final SnapshotCatalog catalog;
  private final Queue<Asked> asked = new ConcurrentLinkedQueue<>();
  private final Deque<Pending> unstored = new ConcurrentLinkedDeque<>();
  private final ReadRequests desk;
  private final DocumentRefreshes renewals;

  /** Their collections are looked for in the source. */
  private final Queue<Asked> lookedFor = new ConcurrentLinkedQueue<>();

  private @Nullable Pending restart;

  private record Asked(CopyRequest request, CompletableFuture<Void> answer) {}

  private record Pending(long revision, CompletableFuture<Void> answer) {}

  OperatorRequests(
      SnapshotContext context,
      SnapshotCatalog catalog,
      ReadRequests desk,
      Predicate<Namespace> followed) {
    this.ledger = context.ledger();
    this.catalog = catalog;
    this.desk = desk;
    this.renewals = new DocumentRefreshes(context, desk, followed, this::emitted);
  }

  DocumentRefreshes renewals() {
    return renewals;
  }

  /** The next checkpoint is the first that says so, and goes with the documents. */
  private void emitted(CompletableFuture<Void> answer) {
    ledger.changed();
    unstored.addLast(new Pending(ledger.revision(), answer));
  }

  public CompletableFuture<Void> ask(CopyRequest request) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    asked.add(new Asked(request, answer));
    return answer;
  }

  /** Whether what is followed is about to change: no commit point before that. */
  boolean isScopeChanging() {
    return restart != null;
  }

  /** Does what was asked, and answers what is stored by now. */
  void turn(DurableState durable) {
    for (Asked next = asked.poll(); next != null; next = asked.poll()) {
      take(next);
    }
    long stored = unstored.isEmpty() ? 0 : durable.copy().revision();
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

  private void take(Asked it) {
    if (!ledger.isActive() && it.request() instanceof CopyRequest.Reload) {
      it.answer().complete(null);
      restart = new Pending(0, it.answer());
      return;
    }
    if (!ledger.isActive()) {
      it.answer()
          .completeExceptionally(
              Failure.fatal(
                  "MR-COPY-OFF",
                  "this pipeline takes no snapshots, because it has `snapshot: never`"));
      return;
    }
    Edits edits = ledger.edits();
    List<String> names = it.request().names();
    switch (it.request()) {
      case CopyRequest.Add add -> {
        snapshotAgain(edits.removed(), names);
        edit(
            new Edits(with(edits.added(), names), without(edits.removed(), names), edits.paused()),
            it,
            true);
      }
      case CopyRequest.Remove remove ->
          edit(
              new Edits(
                  without(edits.added(), names), with(edits.removed(), names), edits.paused()),
              it,
              true);
      case CopyRequest.Reload reload -> {
        snapshotAgain(edits.removed(), edits.removed());
        edit(new Edits(new TreeSet<>(), new TreeSet<>(), edits.paused()), it, true);
      }
      case CopyRequest.Pause pause -> ifAllExist(it, () -> pause(it));
      case CopyRequest.Resume resume -> ifAllExist(it, () -> resume(it));
      case CopyRequest.Again again -> again(names, it);
      case CopyRequest.Renew renew -> renewals.ask(renew, it.answer());
    }
  }

  /**
   * Collections that were removed come back. The stream left out their changes, also where no
   * listing has noticed that they were not followed.
   */
  private void snapshotAgain(Collection<String> removed, Collection<String> back) {
    for (CollectionSnapshot each : List.copyOf(ledger.all())) {
      String name = each.namespace.toString();
      boolean isCopied = each.copy().isPending() || each.copy().status() == Status.DONE;
      if (isCopied && removed.contains(name) && back.contains(name)) {
        catalog.again(each);
      }
    }
  }

  private void pause(Asked it) {
    Edits edits = ledger.edits();
    List<String> names = it.request().names();
    edit(new Edits(edits.added(), edits.removed(), with(edits.paused(), orAll(names))), it, false);
  }

  private void resume(Asked it) {
    Edits edits = ledger.edits();
    List<String> names = it.request().names();
    NavigableSet<String> paused =
        names.isEmpty() ? new TreeSet<>() : without(edits.paused(), names);
    edit(new Edits(edits.added(), edits.removed(), paused), it, false);
  }

  /**
   * Refuses names of collections that do not exist. One that is not followed may be paused, so that
   * its snapshot waits when it is added.
   */
  private void ifAllExist(Asked it, Runnable then) {
    Set<Namespace> followed = new HashSet<>();
    ledger.all().forEach(each -> followed.add(each.namespace));
    if (unknown(it, followed).isEmpty()) {
      then.run();
      return;
    }
    lookedFor.add(it);
    desk.order(
        new Errand<>(
            source -> existing(source, it),
            existing -> {
              followed.addAll(existing);
              List<String> unknown = unknown(it, followed);
              if (lookedFor.remove(it) && !it.answer().isDone()) {
                if (unknown.isEmpty()) {
                  then.run();
                } else {
                  it.answer().completeExceptionally(notThere(unknown, followed));
                }
              }
            },
            failure -> {}));
  }

  /** Answers by itself if that fails: the pipeline goes on, also without the privilege to list. */
  private static Set<Namespace> existing(CopySource source, Asked it) {
    try {
      return source.existing();
    } catch (MillraceException e) {
      it.answer().completeExceptionally(e);
      return Set.of();
    }
  }

  private List<String> unknown(Asked it, Set<Namespace> known) {
    return it.request().names().stream()
        .filter(name -> !ledger.edits().paused().contains(name))
        .filter(name -> known.stream().noneMatch(one -> isNamed(one, name)))
        .toList();
  }

  private static boolean isNamed(Namespace namespace, String name) {
    return name.equals(namespace.collection()) || name.equals(namespace.toString());
  }

  private static MillraceException notThere(List<String> unknown, Set<Namespace> known) {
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

  private void edit(Edits next, Asked it, boolean restarts) {
    if (next.equals(ledger.edits()) && !(it.request() instanceof CopyRequest.Reload)) {
      it.answer().complete(null);
      return;
    }
    ledger.edit(next);
    Pending pending = store(it);
    if (restarts) {
      restart = pending;
    }
  }

  private Pending store(Asked it) {
    Pending pending = new Pending(ledger.revision(), it.answer());
    unstored.addLast(pending);
    return pending;
  }

  private void again(List<String> names, Asked it) {
    List<CollectionSnapshot> chosen = new ArrayList<>();
    for (CollectionSnapshot each : ledger.all()) {
      boolean meant =
          names.isEmpty() || names.stream().anyMatch(name -> isNamed(each.namespace, name));
      if (meant && (each.copy().isPending() || each.copy().status() == Status.DONE)) {
        chosen.add(each);
      }
    }
    if (chosen.size() < names.size()) {
      it.answer()
          .completeExceptionally(
              Failure.fatal(
                  "MR-COLLECTION-UNKNOWN",
                  "at least one of %s is not a collection of which this pipeline takes a snapshot"
                      .formatted(names)));
      return;
    }
    chosen.forEach(catalog::again);
    ledger.changed();
    store(it);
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

  /** The pipeline ends: who still waits is told. */
  public void close() {
    for (Asked next = asked.poll(); next != null; next = asked.poll()) {
      next.answer().completeExceptionally(ended());
    }
    lookedFor.forEach(each -> each.answer().completeExceptionally(ended()));
    unstored.forEach(pending -> pending.answer().completeExceptionally(ended()));
    renewals.close();
  }

  public static MillraceException ended() {
    return Failure.transientFailure("MR-NOT-RUNNING", "the pipeline is not running", null);
  }
}
