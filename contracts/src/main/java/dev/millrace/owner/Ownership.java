package dev.millrace.owner;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.TableStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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

/**
 * The claims of one pipeline, from a start to the next. A claim is stored before the first write to
 * its table, so no crash leaves rows without an owner. A pipeline that loses a table starts again,
 * so its own claims need not be read for each batch.
 */
public final class Ownership {
  private final OwnerStore store;
  private Writer self;
  private final Predicate<Namespace> follows;

  private final OwnSource source;
  private final boolean takesSnapshots;
  private final StoredClaims claims;
  private final Waits waits = new Waits();
  private final DroppedCollections dropped = new DroppedCollections();

  /** Why each table was last refused, since the start or since the end of its collection. */
  private final Map<Namespace, Succession.Obstacle> refusals = new HashMap<>();

  /** Whether the user has consented with {@code --overwrite} to what this start takes. */
  private final boolean overwrites;

  /** The tables that have passed to this pipeline, until its next batch is stored. */
  private final Set<Namespace> inherited = new HashSet<>();

  /** See {@link ClaimDecision#yielded}. */
  private final Map<Namespace, String> yielded = new HashMap<>();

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
      OwnerStore store,
      OwnSource source,
      Predicate<Namespace> follows,
      boolean takesSnapshots,
      boolean overwrites,
      Optional<Checkpoint> stored) {
    this.store = store;
    this.source = source;
    this.self = source.self();
    this.follows = follows;
    this.takesSnapshots = takesSnapshots;
    this.overwrites = overwrites;
    this.claims = new StoredClaims(store, stored);
    CopyState progress = stored.map(Checkpoint::copy).orElse(CopyState.NONE);
    if (takesSnapshots) {
      // A pipeline that has waited before its restart continues to wait.
      progress
          .collections()
          .forEach((name, it) -> {
            if (it.isPending() && follows.test(name) && owners().isForeign(name)) {
              waits.begin(name, owners().claimOf(name).map(Claim::uuid).orElse(null));
            }
          });
    }
  }

  /** Records that the pipeline runs, and which of its tables it still follows. */
  public void register() {
    self = new Registration(store, claims, source, follows, takesSnapshots).run(self);
    Map<Namespace, String> shared = new TreeMap<>();
    claimed().stream()
        .filter(owners()::isShared)
        .forEach(it -> shared.put(it, OwnerMessages.sharing(owners().othersOf(it))));
    warn(OwnerMessages.SHARED, shared);
  }

  /**
   * Takes the tables that may pass to this pipeline, so that none of their events is left out.
   *
   * @param progress the stored progress of this start
   */
  public void inherit(CopyState progress, OccupiedTables occupied) {
    Map<Namespace, Request> requests = new HashMap<>();
    Succession succession = succession();
    for (Claim each : owners().foreign()) {
      Namespace name = each.collection();
      CollectionCopy copy = progress.collections().get(name);
      if (!follows.test(name) || (takesSnapshots && !awaitsSnapshot(copy))) {
        continue;
      }
      UUID uuid = source.collections().map(it -> it.get(name)).orElse(null);
      if ((uuid != null || (!takesSnapshots && hasRowsOfOwnSource(name)))
          && succession.obstacle(name, uuid).isEmpty()) {
        requests.put(name, new Request(uuid, true));
      }
    }
    if (!requests.isEmpty()) {
      claim(occupied.without(requests));
    }
  }

  private static boolean awaitsSnapshot(@Nullable CollectionCopy copy) {
    return copy != null
        && (copy.isFound() || (copy.isPending() && copy.uuid() == null && copy.replaces()));
  }

  /**
   * Finds the claims that earlier starts have left outdated.
   *
   * @param withTables lists the collections that have tables
   */
  public void findOutdated(CopyState progress, Supplier<Set<Namespace>> withTables) {
    // A kill can come between the end of a snapshot and the change of its claim.
    markCleared(
        progress.collections().entrySet().stream()
            .filter(it -> it.getValue().status() == CollectionCopy.Status.DONE)
            .map(Map.Entry::getKey)
            .filter(owners()::isSeized)
            .collect(Collectors.toSet()));
    owners().own().values().stream()
        .map(Claim::collection)
        .filter(it -> !progress.collections().containsKey(it))
        .forEach(dropped::add);
    if (dropped.areTooMany(owners())) {
      withTables.get().forEach(dropped::remove);
    }
  }

  /** Whether this pipeline waits for the stop of any table's owner. Thread-safe. */
  public boolean isWaiting() {
    return waits.hasAny();
  }

  /** Returns the collections whose owners have stopped meanwhile. No batch may be in flight. */
  public Set<Namespace> checkWaits() {
    reread();
    Set<Namespace> over = waits.check(succession());
    over.removeIf(it -> !refusals.containsKey(it) && !store.hasTable(it));
    return over;
  }

  /** See {@link Succession#keepsRows}. */
  public boolean inheritsKeptRows(Namespace name) {
    // An earlier attempt of this start may have taken the table already.
    boolean isTaken = owners().isOwn(name) && !owners().isShared(name);
    return isTaken ? self.keepsRows() : succession().keepsRows(name);
  }

  /** Records the pipeline's stop, so that a successor can follow it. */
  public void release() {
    store.release(self);
  }

  /** Records a stop on request, during which no successor may follow. */
  public void keepTables() {
    store.amend(self.run(), self.stoppedOnRequest());
  }

  /**
   * Whether a foreign table looks like that of this pipeline under an earlier name. If its
   * collection was dropped in between, only this pipeline can still report the rows that are left
   * over.
   */
  public boolean isOfPredecessor(Namespace name) {
    return follows.test(name)
        && owners().claimOf(name).map(Claim::uuid).isPresent()
        && succession().obstacle(name, null).isEmpty();
  }

  /** The collections for which {@link #isOfPredecessor} holds, with their UUIDs. */
  public Map<Namespace, UUID> ofPredecessors(Predicate<Namespace> among) {
    return owners().foreign().stream()
        .filter(it -> among.test(it.collection()) && isOfPredecessor(it.collection()))
        .collect(Collectors.toMap(Claim::collection, it -> Objects.requireNonNull(it.uuid())));
  }

  /** Takes these collections' tables from their owners, for {@code --overwrite}. */
  public void seize(Map<Namespace, UUID> collections) {
    Map<Namespace, String> warnings = new TreeMap<>();
    for (Namespace name : collections.keySet()) {
      warnings.put(
          name,
          (inheritsKeptRows(name)
                  ? "--overwrite takes the table and the kept rows of "
                  : "--overwrite will replace or DELETE the rows of ")
              + OwnerMessages.described(owners().othersOf(name)));
    }
    warn(OwnerMessages.SEIZED, warnings);
    claims.change(() -> {
      Map<String, Optional<Claim>> next = new HashMap<>();
      collections.forEach((name, uuid) -> {
        Claim claim = ownClaim(name, uuid);
        next.put(
            store.tableOf(name),
            Optional.of(
                succession().hasRowsOfOwnSource(name) ? claim : claim.with(Claim.State.SEIZED)));
      });
      return next;
    });
    collections.keySet().forEach(waits::end);
    inherited.addAll(collections.keySet());
    if (!takesSnapshots) {
      // No snapshot will remove the former rows, and a seized table cannot follow a rename.
      markCleared(collections.keySet());
    }
  }

  /**
   * Claims those of the tables that the pipeline may have. An outdated view of a table's claim only
   * costs a second attempt.
   */
  void claim(Map<Namespace, Request> requests) {
    Deque<ClaimDecision> attempts = new ArrayDeque<>();
    claims.change(() -> {
      attempts.add(new ClaimDecision(this, succession(), requests));
      Map<String, Optional<Claim>> next = new HashMap<>();
      attempts
          .getLast()
          .claims
          .forEach((name, it) -> next.put(store.tableOf(name), Optional.of(it)));
      return next;
    });
    ClaimDecision decision = attempts.getLast();
    yielded.putAll(decision.yielded);
    inherited.addAll(decision.inherited);
    noteRefusals(requests, decision.refused);
  }

  private void noteRefusals(
      Map<Namespace, Request> requests, Map<Namespace, Succession.Obstacle> refused) {
    Map<Namespace, String> news = new TreeMap<>();
    requests.forEach((name, request) -> {
      Succession.Obstacle obstacle = refused.get(name);
      if (obstacle != null
          && refusals.put(name, obstacle) != obstacle
          && request.uuid() != null
          && !PrivateFields.isTemporary(name)) {
        news.put(name, refusal(name));
      }
      if (obstacle != null && obstacle.dependsOnOwner() && takesSnapshots) {
        waits.begin(name, request.uuid());
      } else if (obstacle != null || owners().isOwn(name)) {
        waits.end(name);
      }
    });
    warn(OwnerMessages.FOREIGN, news);
  }

  /**
   * Whether this pipeline respects another's {@link FirstClaim}. Only a snapshot can make up for
   * the rows of a temporary collection that were left out.
   */
  boolean yieldsFirstClaim(Namespace name) {
    return !overwrites && (takesSnapshots || !PrivateFields.isTemporary(name));
  }

  /** Whether the pipeline must not write the collection's table. */
  boolean isDenied(Namespace name) {
    return owners().isForeign(name) || yielded.containsKey(name);
  }

  /** Whether {@link #claim} would change nothing, so that the batch can spare its requests. */
  boolean isSettled(Namespace name, Request request) {
    Claim claim = owners().claimOf(name).orElse(null);
    if (claim == null) {
      return yielded.containsKey(name);
    }
    if (claim.includes(self.pipeline())) {
      return claim.isShared()
          || request.uuid() == null
          || Objects.equals(request.uuid(), claim.uuid());
    }
    return !request.maySucceed() && (request.uuid() == null || refusals.containsKey(name));
  }

  /** Records that a snapshot has replaced the former rows of these seized tables. */
  void markCleared(Set<Namespace> names) {
    claims.changeOwn(names, it -> Optional.of(it.with(Claim.State.FOLLOWED)));
  }

  /**
   * Deletes the claims that are no longer needed.
   *
   * @param ended the collections that the last batch has dropped or renamed
   */
  void tidy(Set<Namespace> ended) {
    List<Namespace> unused = new ArrayList<>();
    for (Namespace name : ended) {
      refusals.remove(name);
      if (PrivateFields.isTemporary(name)) {
        waits.end(name);
        yielded.remove(name);
        unused.add(name);
      } else if (owners().isOwn(name)) {
        dropped.add(name);
      }
    }
    if (dropped.areTooMany(owners())) {
      reread();
      dropped.takeSurplus(owners()).stream()
          .filter(it -> owners().hasNoEarlierUser(it) && !store.hasTable(it))
          .forEach(unused::add);
    }
    claims.changeOwn(unused, it -> Optional.of(it).filter(Claim::isShared));
  }

  Claim ownClaim(Namespace name, @Nullable UUID uuid) {
    Claim.State state = follows.test(name) ? Claim.State.FOLLOWED : Claim.State.LEFT;
    // The duty to remove another source's rows passes with the table.
    return new Claim(
        List.of(self.pipeline()), name, uuid, owners().isSeized(name) ? Claim.State.SEIZED : state);
  }

  private Succession succession() {
    return new Succession(store, owners(), source);
  }

  void reread() {
    claims.reread();
  }

  void warn(String code, Map<Namespace, String> texts) {
    OwnerMessages.byText(texts)
        .forEach((text, names) ->
            Warning.of(
                    code, "pipeline {}: {}: {}", self.pipeline(), OwnerMessages.names(names), text)
                .about(names)
                .risk(Warning.Risk.DELETES)
                .log(Ownership.class));
  }

  /** Why the pipeline does not write a foreign table. */
  String refusal(Namespace name) {
    if (yielded.containsKey(name)) {
      return yielded.get(name);
    }
    Succession.Obstacle obstacle = refusals.get(name);
    return obstacle != null
        ? succession().refusal(name, obstacle)
        : "the table belongs to %s, and passes to this pipeline with its next snapshot"
            .formatted(OwnerMessages.described(owners().othersOf(name)));
  }

  /** Whether the table was refused for a reason that its owner can end. */
  boolean awaitsOwner(Namespace name) {
    return refusals.containsKey(name) && refusals.get(name).dependsOnOwner();
  }

  /** See {@link TableGuard#inherited}. */
  Set<Namespace> inherited() {
    return inherited;
  }

  public Owners owners() {
    return claims.owners();
  }

  public TableGuard guard(OccupiedTables occupied) {
    return new StepGuard(this, occupied);
  }

  OwnerStore store() {
    return store;
  }

  /** See {@link OwnSource#collections}. */
  Optional<Map<Namespace, UUID>> collections() {
    return source.collections();
  }

  boolean hasRowsOfOwnSource(Namespace name) {
    return succession().hasRowsOfOwnSource(name);
  }

  boolean hasWaitedFor(Namespace name) {
    return waits.isOver(name);
  }

  /** Returns another pipeline that has already delivered this rename. */
  Optional<Writer> delivererOf(TableStep.Rename step) {
    return succession().delivererOf(step);
  }

  boolean keepsRows() {
    return self.keepsRows();
  }

  boolean follows(Namespace name) {
    return follows.test(name);
  }

  Set<Namespace> claimed() {
    return claims.followed();
  }

  boolean takesSnapshots() {
    return takesSnapshots;
  }

  /** See {@link StoredClaims#partners}. */
  Set<String> partners() {
    return claims.partners();
  }

  boolean sharesAny() {
    return !partners().isEmpty();
  }
}
