package dev.millrace.internal.owner;

import dev.millrace.internal.DeploymentIds;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a pipeline may follow the owner of a table without {@code --overwrite}, as it
 * must after it was renamed.
 */
public record Succession(OwnerStore store, Owners owners, Writer self) {
  /** Why a table cannot pass. */
  public enum Obstacle {
    OTHER_SOURCE,
    OTHER_COLLECTION,
    KEPT_ROWS,
    OTHER_RULES,
    RUNNING
  }

  /**
   * Returns empty if the table has no other owner, or may pass to this pipeline.
   *
   * @param uuid the collection's UUID in this pipeline's source; null if unknown
   * @param isRival whether this pipeline has already lost the table, or was refused it. Two such
   *     pipelines run side by side. If their rows differ, a restart of one must not hand over the
   *     table
   */
  public Optional<Obstacle> obstacle(Namespace collection, @Nullable UUID uuid, boolean isRival) {
    for (Writer owner : owners.othersOf(collection)) {
      Claim claim = owners.claimOf(collection).orElseThrow();
      Optional<Obstacle> difference = difference(owner, claim, collection, uuid, isRival);
      boolean isUnused =
          claim.state() == Claim.State.LEFT
              || hasChangedKind(owner, claim, collection, uuid)
              || hasStopped(owner);
      if (!isUnused) {
        return Optional.of(difference.orElse(Obstacle.RUNNING));
      }
      if (difference.isPresent() && store.hasTable(collection)) {
        return difference;
      }
    }
    return Optional.empty();
  }

  /** Whether an earlier start has replicated the collection, or tried to. */
  public static boolean hasWanted(CopyState stored, Namespace collection) {
    CollectionCopy it = stored.collections().get(collection);
    return it != null && (it.isPending() || it.status() == CollectionCopy.Status.DONE);
  }

  /** Whether all other owners of the collection's table read the same MongoDB as this pipeline. */
  boolean hasRowsOfOwnSource(Namespace collection, @Nullable UUID uuid) {
    UUID claimed = owners.claimOf(collection).map(Claim::uuid).orElse(null);
    return owners.othersOf(collection).stream()
        .allMatch(it -> isSameSource(self, it, claimed, uuid));
  }

  private Optional<Obstacle> difference(
      Writer owner, Claim claim, Namespace collection, @Nullable UUID uuid, boolean isRival) {
    if (!isSameSource(self, owner, claim.uuid(), uuid)) {
      return Optional.of(Obstacle.OTHER_SOURCE);
    }
    if (!claim.collection().equals(collection) || areViewAndCollection(claim.uuid(), uuid)) {
      return Optional.of(Obstacle.OTHER_COLLECTION);
    }
    if (owner.keepsRows() && !self.keepsRows()) {
      return Optional.of(Obstacle.KEPT_ROWS);
    }
    boolean differs = !owner.rules().equals(self.rules()) || owner.keepsRows() != self.keepsRows();
    return isRival && differs && claim.state() != Claim.State.LEFT
        ? Optional.of(Obstacle.OTHER_RULES)
        : Optional.empty();
  }

  /**
   * Uses the best evidence that both sides have. A user with few privileges sees only the name of a
   * replica set, and many are called {@code rs0}.
   */
  static boolean isSameSource(
      Writer self, Writer owner, @Nullable UUID claimed, @Nullable UUID uuid) {
    if (DeploymentIds.areComparable(owner.deployment(), self.deployment())) {
      return owner.deployment().equals(self.deployment());
    }
    if (claimed != null
        && uuid != null
        && DeploymentIds.isUnique(claimed)
        && DeploymentIds.isUnique(uuid)) {
      return claimed.equals(uuid);
    }
    return !self.hosts().isEmpty() && self.hosts().equals(owner.hosts());
  }

  /** Whether the owner's collection was replaced by a view of the same name, or the reverse. */
  private boolean hasChangedKind(
      Writer owner, Claim claim, Namespace collection, @Nullable UUID uuid) {
    return claim.collection().equals(collection)
        && areViewAndCollection(claim.uuid(), uuid)
        && isSameSource(self, owner, claim.uuid(), uuid);
  }

  static boolean areViewAndCollection(@Nullable UUID one, @Nullable UUID other) {
    return one != null
        && other != null
        && DeploymentIds.isUnique(one) != DeploymentIds.isUnique(other);
  }

  /** Without evidence of a stop, the owner counts as running. */
  private boolean hasStopped(Writer owner) {
    return !Run.isOpen(owner.run()).or(() -> store.isConnected(owner.pipeline())).orElse(true);
  }
}
