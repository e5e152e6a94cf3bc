package dev.millrace.internal.owner;

import dev.millrace.internal.DeploymentIds;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The claims of one pipeline, from a start to the next. A claim is stored before the first write to
 * its table, so no crash leaves rows without an owner. A pipeline that loses a table starts again,
 * so its own claims need not be read for each batch.
 */
public final class Ownership {
  private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);

  private final OwnerStore store;
  private final Writer self;
  private final Predicate<Namespace> follows;

  /** See {@link Succession#obstacle}. */
  private final Set<Namespace> contested = new HashSet<>();

  private final Map<Namespace, String> refusals = new HashMap<>();
  private Owners owners;
  private Set<Namespace> claimed = Set.of();
  private boolean sharesAny;

  /**
   * What a batch asks for.
   *
   * @param uuid the collection's UUID; null if unknown
   * @param maySucceed whether the table may pass from an owner that has stopped
   */
  record Request(@Nullable UUID uuid, boolean maySucceed) {}

  /**
   * Reads the owners, and changes nothing.
   *
   * @param stored the checkpoint that the pipeline resumes from
   */
  public Ownership(
      OwnerStore store, Writer self, Predicate<Namespace> follows, Optional<Checkpoint> stored) {
    this.store = store;
    this.self = self;
    this.follows = follows;
    this.owners = Owners.read(store, stored);
    CopyState progress = stored.map(Checkpoint::copy).orElse(CopyState.NONE);
    progress.collections().keySet().stream()
        .filter(it -> Succession.hasWanted(progress, it))
        .forEach(contested::add);
  }

  /**
   * Stops the pipeline if its name is in use for another source. The two would share all their
   * state, so suspending collections is not enough.
   */
  public void refuseNamesake() {
    Writer known = owners.writer(self.pipeline());
    if (hasOtherSource(known)
        && owners.own().values().stream().anyMatch(it -> store.hasTable(it.collection()))) {
      throw Failure.fatal(
          OwnerMessages.FOREIGN,
          "the tables belong to %s, which has the same name but reads another MongoDB. To keep both, give this pipeline %s. To take the tables over and DELETE the rows that this source does not have, add --overwrite to `run` or `copy` once"
              .formatted(known.description(), store.otherPlace()));
    }
  }

  /**
   * The ids of a replica set and of a standalone server cannot be compared, so the hosts decide.
   */
  private boolean hasOtherSource(Writer known) {
    if (DeploymentIds.areComparable(known.deployment(), self.deployment())) {
      return !known.deployment().equals(self.deployment());
    }
    return !known.hosts().isEmpty()
        && !self.hosts().isEmpty()
        && !known.hosts().equals(self.hosts());
  }

  /** Records that the pipeline runs, and which of its tables it still follows. */
  public void register() {
    // The claims come first. Once a pipeline is registered, its checkpoint no longer implies any.
    change(this::reviewedClaims);
    store.register(self);
    // A table may have been taken before the store began to watch for that.
    reread();
    Map<Namespace, String> shared = new TreeMap<>();
    claimed.stream()
        .filter(owners::isShared)
        .forEach(it -> shared.put(it, OwnerMessages.sharing(owners.othersOf(it))));
    warn(OwnerMessages.SHARED, shared);
  }

  private Map<String, Optional<Claim>> reviewedClaims() {
    Map<String, Optional<Claim>> next = new HashMap<>();
    owners.own().forEach((table, it) -> next.put(table, Optional.of(reviewed(table, it))));
    return next;
  }

  private Claim reviewed(String table, Claim claim) {
    boolean isSameTable = store.tableOf(claim.collection()).equals(table);
    boolean isFollowed = isSameTable && follows.test(claim.collection());
    if (claim.isShared()) {
      // A shared claim names only one pipeline's collection, which this one may map elsewhere.
      return isFollowed || !isSameTable
          ? claim
          : new Claim(
              claim.othersThan(self.pipeline()), claim.collection(), claim.uuid(), claim.state());
    }
    return claim.state() == Claim.State.SEIZED
        ? claim
        : claim.with(isFollowed ? Claim.State.FOLLOWED : Claim.State.LEFT);
  }

  /** Records the pipeline's stop, so that a successor can follow it. */
  public void release() {
    store.release(self);
  }

  /**
   * Whether a foreign table looks like that of this pipeline under an earlier name. If its
   * collection was dropped in between, only this pipeline can still report the rows that are left
   * over.
   */
  public boolean isOfPredecessor(Namespace name) {
    UUID uuid = owners.claimOf(name).map(Claim::uuid).orElse(null);
    return follows.test(name)
        && uuid != null
        && DeploymentIds.isUnique(uuid)
        && new Succession(store, owners, self).obstacle(name, null, false).isEmpty();
  }

  /** The collections for which {@link #isOfPredecessor} holds, with their UUIDs. */
  public Map<Namespace, UUID> ofPredecessors(Predicate<Namespace> among) {
    return owners.foreign().stream()
        .filter(it -> among.test(it.collection()) && isOfPredecessor(it.collection()))
        .collect(Collectors.toMap(Claim::collection, it -> Objects.requireNonNull(it.uuid())));
  }

  /** Takes these collections' tables from their owners, for {@code --overwrite}. */
  public void seize(Map<Namespace, UUID> collections) {
    Map<Namespace, String> warnings = new TreeMap<>();
    for (Namespace name : collections.keySet()) {
      warnings.put(
          name,
          "--overwrite will replace or DELETE the rows of "
              + OwnerMessages.described(owners.othersOf(name)));
    }
    OwnerMessages.grouped(warnings).forEach(it -> LOG.warn("pipeline {}: {}", self.pipeline(), it));
    change(() -> {
      Succession succession = new Succession(store, owners, self);
      Map<String, Optional<Claim>> next = new HashMap<>();
      collections.forEach((name, uuid) -> {
        Claim claim = ownClaim(name, uuid);
        next.put(
            store.tableOf(name),
            Optional.of(
                succession.hasRowsOfOwnSource(name, uuid)
                    ? claim
                    : claim.with(Claim.State.SEIZED)));
      });
      return next;
    });
  }

  /** Reads the owners again, and claims those of the tables that the pipeline may have. */
  void claim(Map<Namespace, Request> requests) {
    reread();
    Map<Namespace, String> refused = new TreeMap<>();
    change(() -> {
      refused.clear();
      Map<String, Optional<Claim>> next = new HashMap<>();
      requests.forEach((name, request) ->
          granted(name, request, refused)
              .ifPresent(it -> next.put(store.tableOf(name), Optional.of(it))));
      return next;
    });
    contested.addAll(refused.keySet());
    Map<Namespace, String> news = new TreeMap<>(refused);
    news.keySet().removeIf(it -> refusals.containsKey(it) || PrivateFields.isTemporary(it));
    warn(OwnerMessages.FOREIGN, news);
    refusals.putAll(refused);
  }

  private Optional<Claim> granted(Namespace name, Request request, Map<Namespace, String> refused) {
    Optional<Claim> present = owners.claimOf(name);
    if (present.isEmpty()) {
      return Optional.of(ownClaim(name, request.uuid()));
    }
    if (owners.isOwn(name)) {
      // The table may have been left by another collection that had the same name in the target.
      return present
          .filter(it -> !isSettled(name, request))
          .map(it -> ownClaim(name, request.uuid()));
    }
    if (!request.maySucceed() && request.uuid() == null) {
      return Optional.empty();
    }
    Optional<Succession.Obstacle> obstacle =
        new Succession(store, owners, self)
            .obstacle(name, request.uuid(), contested.contains(name));
    obstacle.ifPresent(
        it -> refused.put(name, OwnerMessages.refusal(store, owners.othersOf(name), it)));
    return obstacle.isEmpty() && request.maySucceed()
        ? Optional.of(ownClaim(name, request.uuid()))
        : Optional.empty();
  }

  /** Whether {@link #claim} would change nothing, so that the batch can spare its requests. */
  boolean isSettled(Namespace name, Request request) {
    Claim claim = owners.claimOf(name).orElse(null);
    if (claim == null) {
      return false;
    }
    if (claim.includes(self.pipeline())) {
      return claim.isShared()
          || request.uuid() == null
          || Objects.equals(request.uuid(), claim.uuid());
    }
    return !request.maySucceed() && (request.uuid() == null || refusals.containsKey(name));
  }

  /**
   * Updates the claims after a batch.
   *
   * @param cleared the seized tables whose former rows the batch has removed
   * @param ended the temporary collections that no longer exist, and whose names never return
   */
  void tidy(Set<Namespace> cleared, Set<Namespace> ended) {
    refusals.keySet().removeAll(ended);
    contested.removeAll(ended);
    change(() -> {
      Map<String, Optional<Claim>> next = new HashMap<>();
      cleared.stream()
          .filter(owners::isOwn)
          .forEach(name ->
              next.put(
                  store.tableOf(name),
                  owners.claimOf(name).map(it -> it.with(Claim.State.FOLLOWED))));
      ended.stream()
          .filter(owners::isOwn)
          .forEach(name -> next.put(store.tableOf(name), Optional.empty()));
      return next;
    });
  }

  private Claim ownClaim(Namespace name, @Nullable UUID uuid) {
    Claim.State state = follows.test(name) ? Claim.State.FOLLOWED : Claim.State.LEFT;
    // The duty to remove another source's rows passes with the table.
    return new Claim(
        List.of(self.pipeline()), name, uuid, owners.isSeized(name) ? Claim.State.SEIZED : state);
  }

  /**
   * Stores the claims that {@code decision} returns. Decides again if another pipeline was faster.
   */
  private void change(Supplier<Map<String, Optional<Claim>>> decision) {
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
        .forEach(it -> LOG.info("pipeline {} takes over {}", self.pipeline(), it));
    summarize();
  }

  private void reread() {
    owners = Owners.read(store);
    summarize();
  }

  private void summarize() {
    sharesAny = owners.own().values().stream().anyMatch(Claim::isShared);
    claimed = owners.followed();
  }

  private void warn(String code, Map<Namespace, String> texts) {
    OwnerMessages.grouped(texts)
        .forEach(it -> LOG.warn("{}: pipeline {}: {}", code, self.pipeline(), it));
  }

  /** Why the pipeline does not write a foreign table. */
  String refusal(Namespace name) {
    return Objects.requireNonNullElseGet(
        refusals.get(name),
        () ->
            "the table belongs to %s, and passes to this pipeline with its next snapshot"
                .formatted(OwnerMessages.described(owners.othersOf(name))));
  }

  public Owners owners() {
    return owners;
  }

  public TableGuard guard() {
    return new StepGuard(this);
  }

  boolean follows(Namespace name) {
    return follows.test(name);
  }

  Set<Namespace> claimed() {
    return claimed;
  }

  boolean sharesAny() {
    return sharesAny;
  }
}
