package dev.millrace.owner;

import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.CollectionUuids;
import dev.millrace.source.PrivateFingerprints;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides who gets a table that has no owner. A pipeline that includes the collection and hides
 * some of its fields goes before one that would show them, even while it is down. Without this
 * rule, the faster of the two would decide whether the values of a new collection are readable.
 */
public final class FirstClaim {
  private final OwnerStore store;
  private final Owners owners;
  private final OwnSource source;
  private final Succession succession;

  /** The collections that each neighbour includes, so that many tables need one parse. */
  private final Map<String, Predicate<Namespace>> included = new HashMap<>();

  FirstClaim(OwnerStore store, Owners owners, OwnSource source, Succession succession) {
    this.store = store;
    this.owners = owners;
    this.source = source;
    this.succession = succession;
  }

  /**
   * Returns the other pipeline to which this one must leave the collection's free table.
   *
   * @param uuid the collection's UUID in this pipeline's source; null if unknown
   */
  public Optional<Writer> holderOf(Namespace name, @Nullable UUID uuid) {
    // A scan also reads views and time series, which a pipeline that streams leaves out.
    boolean isOnlyScanned =
        uuid != null && !CollectionUuids.isOfCollection(uuid) && !source.self().rules().hasViews();
    if (isOnlyScanned || owners.claimOf(name).isPresent()) {
      return Optional.empty();
    }
    return owners.neighbours().stream()
        .filter(it -> wouldWrite(it, name) && hidesMore(it, name))
        .filter(it -> isPresent(it) && succession.isSameSource(it))
        .max(
            Comparator.comparingInt((Writer it) -> hiddenFieldsOf(it, name))
                .thenComparing(Writer::pipeline));
  }

  /** Explains why this pipeline does not get a free table. */
  public String refusal(Writer holder) {
    return OwnerMessages.refusal(store, List.of(holder), Succession.Obstacle.PRIVATE_FIELDS, false);
  }

  private boolean wouldWrite(Writer other, Namespace name) {
    WriterDetails its = other.details();
    return !its.collections().isEmpty()
        && its.naming().equals(store.naming())
        && other.rules().hasViews() == source.self().rules().hasViews()
        && included
            .computeIfAbsent(its.collections(), it -> new StoredScope(it).included())
            .test(name);
  }

  /** If each hides a field that the other shows, the one that has refused the other goes first. */
  private boolean hidesMore(Writer other, Namespace name) {
    return succession.mayExpose(other, name)
        && !succession.projectsAway(other, name)
        && (!other.rules().mayExpose(source.self().rules(), name) || isAhead(other));
  }

  private boolean isAhead(Writer other) {
    return owners.foreign().stream()
            .filter(it -> it.includes(other.pipeline()) && it.state() != Claim.State.LEFT)
            .anyMatch(it -> wouldWrite(source.self(), it.collection()))
        && owners.followed().stream().noneMatch(it -> wouldWrite(other, it));
  }

  /**
   * A pipeline that was killed on another machine looks as if it ran, and one that is down is
   * expected back. But once its tables were dropped or taken, it must not keep the new ones from
   * its successor for ever.
   */
  private boolean isPresent(Writer other) {
    return succession.runs(other).orElseGet(() -> !owners.followedBy(other).isEmpty())
        || succession.ownsTable(other);
  }

  private static int hiddenFieldsOf(Writer other, Namespace name) {
    return PrivateFingerprints.NONE.shownOf(other.rules().privateFields(), name).size();
  }
}
