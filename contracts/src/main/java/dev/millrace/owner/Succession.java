package dev.millrace.owner;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.CollectionUuids;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a pipeline may follow the owner of a table without {@code --overwrite}, as it
 * must after it was renamed.
 */
public final class Succession {
  private final OwnerStore store;
  private final Owners owners;
  private final OwnSource source;

  /** Whether each pipeline runs, so that one request answers for all its tables. */
  private final Map<String, Optional<Boolean>> runs = new HashMap<>();

  private final Map<String, Optional<Checkpoint>> checkpoints = new HashMap<>();
  private final Map<String, Boolean> ownsTable = new HashMap<>();

  public Succession(OwnerStore store, Owners owners, OwnSource source) {
    this.store = store;
    this.owners = owners;
    this.source = source;
  }

  /** Why a table cannot pass. */
  public enum Obstacle {
    OTHER_SOURCE,
    OTHER_COLLECTION,
    KEPT_ROWS,
    PRIVATE_FIELDS,
    /** The owner still includes the collection, and gives it other rows than this pipeline. */
    OTHER_RULES,
    RUNNING;

    /** Whether the owner can end this obstacle by a stop, or by excluding the collection. */
    boolean dependsOnOwner() {
      return this == OTHER_RULES || this == RUNNING;
    }
  }

  /** How an owner stops writing a table. */
  public enum Departure {
    STOPS,
    EXCLUDES_COLLECTION
  }

  /**
   * Returns empty if the table has no other owner, or may pass to this pipeline.
   *
   * @param uuid the collection's UUID in this pipeline's source; null if unknown
   */
  public Optional<Obstacle> obstacle(Namespace collection, @Nullable UUID uuid) {
    return obstacle(collection, uuid, null);
  }

  /**
   * As {@link #obstacle(Namespace, UUID)}, for the time after a change of the owner.
   *
   * @param assumed null to judge the owner as it is
   */
  public Optional<Obstacle> obstacle(
      Namespace collection, @Nullable UUID uuid, @Nullable Departure assumed) {
    List<Writer> predecessors = new ArrayList<>(owners.othersOf(collection));
    predecessors.removeAll(stayingIn(collection));
    for (Writer owner : predecessors) {
      Claim claim = owners.claimOf(collection).orElseThrow();
      boolean isIncluded =
          assumed != Departure.EXCLUDES_COLLECTION
              && claim.state() != Claim.State.LEFT
              && !hasChangedKind(owner, claim, collection, uuid);
      Optional<Obstacle> difference =
          difference(owner, claim, collection, uuid)
              // A pipeline with a projection lacks other fields too. So it must not get the table
              // of an owner that is only down.
              .filter(it ->
                  it != Obstacle.PRIVATE_FIELDS || isIncluded || !projectsAway(owner, collection));
      // No length of a stop tells a replaced owner from one that cron starts again tonight.
      if (difference.isEmpty() && isIncluded && !hasRulesOf(owner, collection)) {
        difference = Optional.of(Obstacle.OTHER_RULES);
      }
      // Without evidence of a stop, the owner counts as running.
      if (isIncluded && assumed == null && runs(owner).orElse(true)) {
        return Optional.of(difference.orElse(Obstacle.RUNNING));
      }
      // An owner with private fields also keeps a table that it has yet to create: see FirstClaim.
      if (difference.isPresent()
          && (store.hasTable(collection)
              || (isIncluded && difference.get() == Obstacle.PRIVATE_FIELDS && ownsTable(owner)))) {
        return difference;
      }
    }
    return Optional.empty();
  }

  /** Whether the other pipeline owns a table that exists, so that it can be expected back. */
  boolean ownsTable(Writer other) {
    return ownsTable.computeIfAbsent(
        other.pipeline(), any -> owners.followedBy(other).stream().anyMatch(store::hasTable));
  }

  /** Whether this pipeline would give the collection's table the same rows as the other did. */
  public boolean hasRulesOf(Writer other, Namespace collection) {
    RowRules own = source.self().rules();
    // A record of 1.1.0 does not show which collections have private fields. Its checkpoint does.
    return other.keepsRows() == source.self().keepsRows()
        && (own.agreeWith(other.rules(), collection)
            || (!other.rules().isComplete()
                && checkpointOf(other)
                    .filter(it -> own.agreeWith(RowRules.in(it), collection))
                    .isPresent()));
  }

  private Optional<Checkpoint> checkpointOf(Writer other) {
    return checkpoints.computeIfAbsent(other.pipeline(), store::checkpointOf);
  }

  /**
   * If several sources share the table, this pipeline follows only the owners of its own source.
   * Returns the others.
   */
  List<Writer> stayingIn(Namespace collection) {
    List<Writer> all = owners.othersOf(collection);
    return all.size() > 1 && all.stream().anyMatch(this::isSameSource)
        ? all.stream().filter(it -> !isSameSource(it)).toList()
        : List.of();
  }

  /** Explains why the collection's table cannot pass. */
  public String refusal(Namespace collection, Obstacle obstacle) {
    return OwnerMessages.refusal(
        store, owners.othersOf(collection), obstacle, keepsRows(collection));
  }

  /** Returns the rule for the tables that have no owner. */
  public FirstClaim firstClaim() {
    return new FirstClaim(store, owners, source, this);
  }

  /** Whether all other owners of the collection's table read the same MongoDB as this pipeline. */
  boolean hasRowsOfOwnSource(Namespace collection) {
    return owners.othersOf(collection).stream().allMatch(this::isSameSource);
  }

  /**
   * Whether a takeover leaves the rows of deleted documents in the table. The checkpoint of 1.0
   * does not always show that its pipeline keeps them.
   */
  boolean keepsRows(Namespace collection) {
    return source.self().keepsRows()
        && owners.othersOf(collection).stream()
            .anyMatch(it -> it.keepsRows() || !owners.isRegistered(it));
  }

  /** Finds a pipeline of the same source that has written both tables up to the rename's time. */
  Optional<Writer> delivererOf(TableStep.Rename step) {
    return owners.neighbours().stream()
        .filter(other -> !owners.hasOtherTableFor(other, step.to()))
        .filter(other ->
            store.checkpointOf(other.pipeline()).filter(it -> hasDelivered(it, step)).isPresent())
        .filter(this::isSameSource)
        .findFirst();
  }

  private static boolean hasDelivered(Checkpoint stored, TableStep.Rename step) {
    CollectionCopy copy = stored.copy().collections().get(step.to());
    return !ClusterTime.isAfter(RowVersion.time(step.version()), stored.position().clusterTime())
        && Stream.of(step.from(), step.to()).allMatch(StoredScope.of(stored).included())
        && (!stored.copy().active()
            || (copy != null && copy.status() == CollectionCopy.Status.DONE));
  }

  private Optional<Obstacle> difference(
      Writer owner, Claim claim, Namespace collection, @Nullable UUID uuid) {
    Writer self = source.self();
    if (!isSameSource(owner)) {
      return Optional.of(Obstacle.OTHER_SOURCE);
    }
    if (!claim.collection().equals(collection) || isOfOtherKind(claim, uuid)) {
      return Optional.of(Obstacle.OTHER_COLLECTION);
    }
    if (owner.keepsRows() && !self.keepsRows()) {
      return Optional.of(Obstacle.KEPT_ROWS);
    }
    return mayExpose(owner, collection) ? Optional.of(Obstacle.PRIVATE_FIELDS) : Optional.empty();
  }

  /** Whether the other pipeline has a private field in the collection that this one lacks. */
  boolean mayExpose(Writer owner, Namespace collection) {
    RowRules own = source.self().rules();
    if (!own.mayExpose(owner.rules(), collection)) {
      return false;
    }
    if (owner.rules().isComplete() || !owners.isRegistered(owner)) {
      return true;
    }
    // The owner last ran with 1.1.0, whose checkpoint shows which collections have private fields.
    return checkpointOf(owner)
        .map(it -> RowRules.in(it).privateFields().sumFor(collection))
        .filter(it -> it == 0 || it == own.privateFields().sumFor(collection))
        .isEmpty();
  }

  /** Whether this pipeline's projection removes the private fields that it does not hide. */
  boolean projectsAway(Writer other, Namespace collection) {
    RowRules own = source.self().rules();
    // A view can give a private field another name, so its projection proves nothing.
    return other.rules().isComplete()
        && !own.hasViews()
        && own.privateFields().shownOf(other.rules().privateFields(), collection).stream()
            .allMatch(it -> ProjectedFields.removes(source.subset().of(collection), it));
  }

  boolean isSameSource(Writer owner) {
    return source.isReadBy(owner, () -> owners.uuidsOf(owner));
  }

  /**
   * Without a UUID, as at a drop, only the table of a collection can pass, and only to a pipeline
   * of collections.
   */
  private boolean isOfOtherKind(Claim claim, @Nullable UUID uuid) {
    UUID claimed = claim.uuid();
    return uuid != null
        ? areViewAndCollection(claimed, uuid)
        : source.self().rules().hasViews()
            || (claimed != null && !CollectionUuids.isOfCollection(claimed));
  }

  /** Whether the owner's collection was replaced by a view of the same name, or the reverse. */
  private boolean hasChangedKind(
      Writer owner, Claim claim, Namespace collection, @Nullable UUID uuid) {
    return claim.collection().equals(collection)
        && areViewAndCollection(claim.uuid(), uuid)
        && isSameSource(owner);
  }

  static boolean areViewAndCollection(@Nullable UUID one, @Nullable UUID other) {
    return one != null
        && other != null
        && CollectionUuids.isOfCollection(one) != CollectionUuids.isOfCollection(other);
  }

  /** Whether the other pipeline runs; empty if nothing shows that. */
  Optional<Boolean> runs(Writer other) {
    return runs.computeIfAbsent(
        other.pipeline(), name -> Run.isOpen(other.run()).or(() -> store.isConnected(name)));
  }
}
