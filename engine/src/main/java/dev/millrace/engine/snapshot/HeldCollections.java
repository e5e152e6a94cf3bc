package dev.millrace.engine.snapshot;

import dev.millrace.checkpoint.internal.scope.FormerNames;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.internal.holds.Holds;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the documents of {@linkplain Holds held collections} from the target. Such a collection
 * awaits a new snapshot, which begins when the hold ends, and makes up for the skipped changes. If
 * no snapshot could do that, the pipeline stops before the first of them.
 */
final class HeldCollections {
  private static final Logger LOG = LoggerFactory.getLogger(HeldCollections.class);

  private final Holds holds;
  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final SnapshotCatalog catalog;
  private final Predicate<Namespace> followed;

  /** The collections whose progress shows a hold, which may be that of an earlier process. */
  private final Set<Namespace> marked = new HashSet<>();

  private final Set<Namespace> reported = new HashSet<>();

  private FormerNames formerNames;
  private boolean hasUnnotedNames;

  /** The collections of the previous scan. */
  private Map<Namespace, UUID> scanned = Map.of();

  HeldCollections(
      Holds holds,
      FormerNames formerNames,
      SnapshotContext context,
      SnapshotCatalog catalog,
      Predicate<Namespace> followed) {
    this.holds = holds;
    this.formerNames = formerNames;
    this.context = context;
    this.progress = context.progress();
    this.catalog = catalog;
    this.followed = progress.isActive() ? followed : any -> true;
    progress.pending().stream()
        .filter(CollectionSnapshot::isHeldForPrivacy)
        .forEach(it -> marked.add(it.namespace));
  }

  /**
   * Whether the target may get this change.
   *
   * @throws dev.millrace.model.MillraceException if it may not, and would be lost if it were
   *     skipped
   */
  boolean admit(Change.OnDocument change) {
    Namespace name = change.namespace();
    Optional<Warning> hold = holds.inspect(change, formerNames.of(name), progress.edits());
    if (hold.isEmpty()) {
      return true;
    }
    boolean isFromStream =
        change instanceof Change.Streamed
            || (change instanceof Change.Renewed row && row.isFromStream());
    if (isFromStream && (!progress.isActive() || holds.needsEveryChange(name))) {
      throw Failure.fatal(
          Holds.CODE,
          "the whole pipeline waits, because no snapshot could make up for the changes that it would skip. "
              + hold.get().message());
    }
    mark(name, hold.get());
    return false;
  }

  /** Brings the snapshot progress in line with the holds. Call it before a listing is applied. */
  void advance() {
    Map<Namespace, Warning> held = holds.held();
    if (held.isEmpty() && marked.isEmpty()) {
      return;
    }
    held.forEach(this::mark);
    for (Namespace name : List.copyOf(marked)) {
      if (!held.containsKey(name)) {
        unmark(name);
      }
    }
  }

  private void mark(Namespace name, Warning hold) {
    CollectionSnapshot known = progress.find(name);
    if ((reported.contains(name) && known != null && known.isHeldForPrivacy())
        || !followed.test(name)) {
      return;
    }
    if (reported.add(name)) {
      hold.log(HeldCollections.class);
    }
    if (progress.isActive()) {
      catalog.suspend(name);
      CollectionSnapshot it = progress.find(name);
      if (it != null) {
        Reason reason = Reason.Kind.PRIVATE_HELD.with(hold.message().toString());
        it.update(it.copy().blockedBy(reason));
        progress.changed();
        marked.add(name);
      }
    }
  }

  private void unmark(Namespace name) {
    marked.remove(name);
    reported.remove(name);
    CollectionSnapshot it = progress.find(name);
    if (it != null && it.isHeldForPrivacy()) {
      LOG.info("Millrace no longer holds back {}", name);
      progress.become(name, it.copy().again());
      catalog.wantListing();
    }
  }

  /** Follows an event about a whole collection, whether or not the target gets it. */
  void afterEvent(Change.Streamed event) {
    Namespace name = event.namespace();
    switch (event) {
      case Change.Renamed it -> renamed(name, it.to());
      case Change.Dropped it ->
          it.renamedTo().ifPresentOrElse(to -> renamed(name, to), () -> forget(name::equals));
      case Change.DatabaseDropped it -> forget(each -> each.database().equals(name.database()));
      default -> {}
    }
  }

  private void renamed(Namespace from, Namespace to) {
    holds.release(from);
    holds.release(to);
    follow(formerNames.renamed(from, to));
  }

  private void forget(Predicate<Namespace> isGone) {
    List.copyOf(holds.held().keySet()).stream().filter(isGone).forEach(holds::release);
    follow(formerNames.keeping((former, present) -> !isGone.test(present)));
  }

  /** Follows the drops and renames that only a listing shows. */
  void listed(Listing listing) {
    List.copyOf(holds.held().keySet()).stream()
        .filter(it -> !listing.collections().containsKey(it))
        .forEach(holds::release);
    if (context.watermarks().isScanPipeline()) {
      Map<Namespace, UUID> now = listing.uuids();
      // A redefined view has another UUID, and may read other collections.
      scanned.forEach((name, uuid) -> {
        if (!uuid.equals(now.get(name))) {
          holds.release(name);
        }
      });
      if (holds.dependOnNames()) {
        follow(formerNames.afterListing(scanned, now));
      }
      scanned = now;
    }
  }

  private void follow(FormerNames all) {
    FormerNames next =
        all.keeping((former, present) ->
            followed.test(present) && !holds.shownAfterRename(former, present).isEmpty());
    next.byPresentName()
        .forEach((present, names) ->
            names.stream()
                .filter(former -> !formerNames.of(present).contains(former))
                .forEach(former -> warnOfRename(former, present)));
    hasUnnotedNames |= !next.equals(formerNames);
    formerNames = next;
  }

  private void warnOfRename(Namespace former, Namespace present) {
    Warning.of(
            "MR-PRIVATE-RENAMED",
            "Millrace will hold back {collection} before it delivers a value of {}, because the settings hide that only under its former name {name}",
            present,
            String.join(", ", holds.shownAfterRename(former, present)),
            former)
        .advice("Give the new name the same rules, or add it to `source.exclude`")
        .log(HeldCollections.class);
  }

  /** Adds the renames since the last call to a checkpoint that has all earlier ones. */
  Checkpoint withFormerNames(Checkpoint checkpoint) {
    if (!hasUnnotedNames) {
      return checkpoint;
    }
    hasUnnotedNames = false;
    return formerNames.notedIn(checkpoint);
  }
}
