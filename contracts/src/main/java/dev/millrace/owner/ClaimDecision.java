package dev.millrace.owner;

import dev.millrace.model.Namespace;
import dev.millrace.owner.Ownership.Request;
import dev.millrace.owner.Succession.Obstacle;
import dev.millrace.source.PrivateFields;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides the requests of one batch, from the owners as they were last read. It changes nothing, so
 * it can be made again if another pipeline has changed a claim meanwhile.
 */
final class ClaimDecision {
  /** The claims to store. */
  final Map<Namespace, Claim> claims = new HashMap<>();

  final Map<Namespace, Obstacle> refused = new HashMap<>();

  /** The tables that pass to this pipeline. */
  final Set<Namespace> inherited = new HashSet<>();

  /** The temporary collections that this pipeline leaves out, each with the reason. */
  final Map<Namespace, String> yielded = new HashMap<>();

  private final Ownership ownership;
  private final Owners owners;
  private final Succession succession;
  private final FirstClaim firstClaim;

  ClaimDecision(Ownership ownership, Succession succession, Map<Namespace, Request> requests) {
    this.ownership = ownership;
    this.owners = ownership.owners();
    this.succession = succession;
    this.firstClaim = succession.firstClaim();
    requests.forEach(this::decide);
  }

  private void decide(Namespace name, Request request) {
    Claim present = owners.claimOf(name).orElse(null);
    if (present == null && ownership.isDenied(name)) {
      // The first rows of this temporary collection are already missing.
      return;
    }
    if (present == null) {
      decideFree(name, request.uuid());
    } else if (!owners.isOwn(name)) {
      decideForeign(name, request, present);
    } else if (!ownership.isSettled(name, request)) {
      // The table may have been left by another collection that had the same name in the target.
      claims.put(name, ownership.ownClaim(name, request.uuid()));
    }
  }

  private void decideFree(Namespace name, @Nullable UUID uuid) {
    Writer holder =
        ownership.yieldsFirstClaim(name) ? firstClaim.holderOf(name, uuid).orElse(null) : null;
    if (holder == null) {
      claims.put(name, ownership.ownClaim(name, uuid));
    } else if (PrivateFields.isTemporary(name)) {
      // The holder may already have passed the end of this collection, and would then never delete
      // a claim.
      yielded.put(name, firstClaim.refusal(holder));
    } else {
      // With a claim on the holder's behalf, the table is foreign like any other, however late the
      // holder reaches the collection.
      claims.put(name, new Claim(List.of(holder.pipeline()), name, uuid, Claim.State.FOLLOWED));
      refused.put(name, Obstacle.PRIVATE_FIELDS);
    }
  }

  private void decideForeign(Namespace name, Request request, Claim present) {
    if (!request.maySucceed() && request.uuid() == null) {
      return;
    }
    if (isCollectedTogether(name, present)) {
      claims.put(name, present.joinedBy(owners.self().pipeline()));
      return;
    }
    Optional<Obstacle> obstacle = succession.obstacle(name, request.uuid());
    obstacle.ifPresent(it -> refused.put(name, it));
    if (obstacle.isEmpty() && request.maySucceed()) {
      Claim claim = ownership.ownClaim(name, request.uuid());
      for (Writer each : succession.stayingIn(name)) {
        claim = claim.joinedBy(each.pipeline());
      }
      claims.put(name, claim);
      inherited.add(name);
    }
  }

  /**
   * Pipelines of 1.0 that collect several sources in one table also share the tables of new
   * collections, such as one for each month.
   */
  private boolean isCollectedTogether(Namespace name, Claim claim) {
    return ownership.partners().containsAll(claim.pipelines())
        && claim.state() == Claim.State.FOLLOWED
        && !PrivateFields.isTemporary(name)
        && !succession.hasRowsOfOwnSource(name);
  }
}
