package dev.millrace.owner;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.CollectionUuids;
import dev.millrace.model.internal.DeploymentId;
import dev.millrace.model.internal.DeploymentId.Sameness;
import dev.millrace.source.CopySource;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.Subset;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides whether another pipeline reads the same MongoDB as this one. The answer holds for all its
 * collections. Not thread-safe.
 */
public final class OwnSource {
  private final Writer self;
  private final Subset subset;
  private final Supplier<Optional<Map<Namespace, UUID>>> lister;
  private boolean hasListed;
  private Optional<Map<Namespace, UUID>> listed = Optional.empty();

  /** An answer stays, because its evidence disappears when the tables pass. */
  private final Map<Writer, Boolean> answers = new HashMap<>();

  /** Describes a source without projections. */
  public OwnSource(Writer self, Supplier<Optional<Map<Namespace, UUID>>> lister) {
    this(self, Subset.ALL, lister);
  }

  /**
   * @param subset the pipeline's filters and projections
   * @param lister returns the UUIDs of the followed collections; empty if the user may not list
   *     them
   */
  public OwnSource(Writer self, Subset subset, Supplier<Optional<Map<Namespace, UUID>>> lister) {
    this.self = self;
    this.subset = subset;
    this.lister = lister;
  }

  public static Map<Namespace, UUID> uuidsIn(CopySource.Listing listing) {
    return listing.copyable().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().uuid()));
  }

  /**
   * Lists the followed collections; empty if that is denied, because a pipeline without snapshots
   * needs no such privilege.
   */
  public static Optional<Map<Namespace, UUID>> list(SourceOpener opener, CopyState.Edits edits) {
    try (CopySource source = opener.copying(edits)) {
      return Optional.of(uuidsIn(source.list(ClusterTime.NONE)));
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Fatal) {
        return Optional.empty();
      }
      throw e;
    }
  }

  Writer self() {
    return self;
  }

  Subset subset() {
    return subset;
  }

  /** The collections as of the first call. Most starts never need them. */
  Optional<Map<Namespace, UUID>> collections() {
    if (!hasListed) {
      listed = lister.get();
      hasListed = true;
    }
    return listed;
  }

  /**
   * @param its the UUIDs that the other pipeline has recorded for its collections
   */
  boolean isReadBy(Writer other, Supplier<Map<Namespace, UUID>> its) {
    return answers.computeIfAbsent(
        other.stopped().with(WriterDetails.NONE), any -> compare(other, its.get()));
  }

  /**
   * Uses the best evidence that both sides have. A user with few privileges sees only the name of a
   * replica set, and many are called {@code rs0}.
   */
  private boolean compare(Writer other, Map<Namespace, UUID> its) {
    DeploymentId own = DeploymentId.parse(self.deployment());
    Sameness byId = own.comparedWith(DeploymentId.parse(other.deployment()));
    if (byId != Sameness.UNKNOWN && !own.isOfUser()) {
      return byId == Sameness.SAME;
    }
    Map<Namespace, UUID> ours = unique(collections().orElse(Map.of()));
    Map<Namespace, UUID> theirs = unique(its);
    if (!Collections.disjoint(Set.copyOf(ours.values()), theirs.values())) {
      return true;
    }
    boolean differ =
        switch (byId) {
          case SAME -> false;
          case OTHER -> true;
          // Both have a collection of one name, and its UUIDs differ.
          case UNKNOWN -> !Collections.disjoint(ours.keySet(), theirs.keySet());
        };
    return !differ && !self.hosts().isEmpty() && self.hosts().equals(other.hosts());
  }

  private static Map<Namespace, UUID> unique(Map<Namespace, UUID> all) {
    Map<Namespace, UUID> unique = new HashMap<>(all);
    unique.values().removeIf(it -> !CollectionUuids.isUnique(it));
    return unique;
  }
}
