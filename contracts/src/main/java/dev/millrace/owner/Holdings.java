package dev.millrace.owner;

import dev.millrace.model.Checkpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The claims and the {@link Writer} of a pipeline that is being removed. Not thread-safe. */
public final class Holdings {
  private final OwnerStore store;
  private final Optional<Checkpoint> checkpoint;
  private final Optional<Writer> registered;
  private final Owners owners;
  private final Map<String, Claim> claims;

  /**
   * Reads the owners, and changes nothing.
   *
   * @param own the pipeline's checkpoint, which shows its tables if its release recorded no owners
   */
  public Holdings(OwnerStore store, Optional<Checkpoint> own) {
    OwnerStore.Records records = store.read();
    this.store = store;
    this.registered =
        records.writers().stream().filter(it -> it.pipeline().equals(store.pipeline())).findAny();
    // The target's own account is better: the store may have the naming of another pipeline.
    this.checkpoint =
        own.filter(any ->
            records.earlier().stream()
                .map(EarlierPipeline::writer)
                .noneMatch(
                    it -> it.pipeline().equals(store.pipeline()) && !it.deployment().isEmpty()));
    this.owners = Owners.read(store, checkpoint);
    this.claims = owners.own();
  }

  /** The tables that the pipeline owns or shares, by {@link OwnerStore#tableOf}. */
  public Set<String> tables() {
    return claims.keySet();
  }

  /** The other pipelines that share one of the {@link #tables}. */
  public List<String> partnersIn(String table) {
    Claim claim = claims.get(table);
    return claim == null ? List.of() : claim.othersThan(store.pipeline());
  }

  /** Whether the target knows no other pipeline. */
  public boolean isAlone() {
    return owners.neighbours().isEmpty() && !owners.hasOthers();
  }

  public boolean isStoppedOnRequest() {
    return registered.filter(Writer::isStoppedOnRequest).isPresent();
  }

  public boolean isRegistered() {
    return registered.isPresent();
  }

  public boolean isRecorded() {
    return isRegistered() || !claims.isEmpty();
  }

  public Optional<Writer> writer() {
    return Optional.of(owners.self()).filter(any -> isRecorded());
  }

  /** Whether the pipeline has started, and nothing shows that it has stopped since. */
  public boolean mayRun() {
    return registered
        .filter(it -> !it.isStoppedOnRequest())
        .filter(it -> Run.isOpen(it.run()).or(() -> store.isConnected(it.pipeline())).orElse(true))
        .isPresent();
  }

  /**
   * Stores the claims and the rules, so that they no longer depend on a checkpoint. The pipeline
   * counts as stopped, so its tables can pass by the rules of {@link Succession}.
   *
   * @param keepsStop whether a stop on request continues to keep the tables from other pipelines
   */
  public void keepAsRemoved(boolean keepsStop) {
    change(tables(), Optional::of);
    Writer self = owners.self();
    Writer removed =
        keepsStop && self.isStoppedOnRequest() ? self.removed().stoppedOnRequest() : self.removed();
    if (!registered.equals(Optional.of(removed))) {
      store.register(removed);
    }
  }

  /** Deletes these claims, or leaves them to the pipelines that share them. */
  public void giveUp(Set<String> tables) {
    change(tables, it -> Optional.of(it.without(store.pipeline())).filter(any -> it.isShared()));
  }

  private void change(Set<String> tables, Function<Claim, Optional<Claim>> edit) {
    List<OwnerStore.Transfer> transfers;
    do {
      Owners present = Owners.read(store, checkpoint);
      Map<String, Optional<Claim>> next = new HashMap<>();
      present.own().forEach((table, it) -> next.put(table, edit.apply(it)));
      next.keySet().retainAll(tables);
      transfers = present.transfersTo(next);
    } while (!transfers.isEmpty() && !store.replace(transfers));
  }
}
