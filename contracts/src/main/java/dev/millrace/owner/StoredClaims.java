package dev.millrace.owner;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and changes the claims in the target, and remembers the result between batches. */
final class StoredClaims {
  private static final Logger LOG = LoggerFactory.getLogger(StoredClaims.class);
  private final OwnerStore store;
  private Owners owners;
  private Set<Namespace> followed = Set.of();
  private Set<String> partners = Set.of();

  StoredClaims(OwnerStore store, Optional<Checkpoint> stored) {
    this.store = store;
    this.owners = Owners.read(store, stored);
  }

  Owners owners() {
    return owners;
  }

  /** See {@link Owners#followed}. */
  Set<Namespace> followed() {
    return followed;
  }

  /** The pipelines that share a table with this one. */
  Set<String> partners() {
    return partners;
  }

  void reread() {
    owners = Owners.read(store);
    summarize();
  }

  /**
   * Stores the claims that {@code decision} returns. Decides again if another pipeline was faster.
   */
  void change(Supplier<Map<String, Optional<Claim>>> decision) {
    List<OwnerStore.Transfer> transfers = owners.transfersTo(decision.get());
    while (!transfers.isEmpty() && !store.replace(transfers)) {
      reread();
      transfers = owners.transfersTo(decision.get());
    }
    Map<Namespace, String> taken = new TreeMap<>();
    for (OwnerStore.Transfer each : transfers) {
      owners.apply(each);
      Claim after = each.after();
      if (after != null && !each.losers().isEmpty()) {
        taken.put(
            after.collection(),
            "the former owner is pipeline " + String.join(" and ", each.losers()));
      }
    }
    OwnerMessages.grouped(taken)
        .forEach(it -> LOG.info("pipeline {} takes over {}", store.pipeline(), it));
    summarize();
  }

  /**
   * As {@link #change}, for those of the collections' claims that include this pipeline. An empty
   * result deletes the claim.
   */
  void changeOwn(Collection<Namespace> names, Function<Claim, Optional<Claim>> edit) {
    if (names.isEmpty()) {
      return;
    }
    change(() -> {
      Map<String, Optional<Claim>> next = new HashMap<>();
      names.stream()
          .filter(owners::isOwn)
          .forEach(it -> next.put(store.tableOf(it), owners.claimOf(it).flatMap(edit)));
      return next;
    });
  }

  private void summarize() {
    partners =
        owners.own().values().stream()
            .flatMap(it -> owners.othersIn(it).stream())
            .map(Writer::pipeline)
            .collect(Collectors.toSet());
    followed = owners.followed();
  }
}
