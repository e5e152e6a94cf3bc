package dev.millrace.owner;

import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Records at a start that the pipeline runs, and which of its tables it still follows. */
record Registration(
    OwnerStore store,
    StoredClaims claims,
    OwnSource source,
    Predicate<Namespace> follows,
    boolean takesSnapshots) {
  /**
   * Returns the stored record.
   *
   * @param self the pipeline as of this start
   */
  Writer run(Writer self) {
    // The claims come first. Once a pipeline is registered, its checkpoint no longer implies any.
    claims.change(this::reviewedClaims);
    // A collection that moves to another pipeline usually takes its private fields out of this
    // one's settings.
    List<Namespace> left =
        claims.owners().own().values().stream()
            .filter(it -> it.state() == Claim.State.LEFT)
            .map(Claim::collection)
            .toList();
    Writer registered = self.with(self.rules().stillHiding(claims.owners().self().rules(), left));
    store.register(registered);
    // A table may have been taken before the store began to watch for that.
    claims.reread();
    return registered;
  }

  private Map<String, Optional<Claim>> reviewedClaims() {
    Map<String, Optional<Claim>> next = new HashMap<>();
    claims.owners().own().forEach((table, it) -> next.put(table, Optional.of(reviewed(table, it))));
    return next;
  }

  private Claim reviewed(String table, Claim claim) {
    boolean isSameTable = store.tableOf(claim.collection()).equals(table);
    boolean isFollowed = isSameTable && follows.test(claim.collection());
    if (claim.isShared()) {
      // A shared claim names only one pipeline's collection, which this one may map elsewhere.
      return (isFollowed && mayHaveWritten(claim)) || !isSameTable
          ? claim
          : claim.without(store.pipeline());
    }
    return takesSnapshots && claim.state() == Claim.State.SEIZED
        ? claim
        : claim.with(isFollowed ? Claim.State.FOLLOWED : Claim.State.LEFT);
  }

  /**
   * At its upgrade, a pipeline without snapshots seems to have written every table that its
   * settings include.
   */
  private boolean mayHaveWritten(Claim claim) {
    return takesSnapshots
        || claims.owners().isRegistered(source.self())
        || source.collections().map(it -> it.containsKey(claim.collection())).orElse(true);
  }
}
