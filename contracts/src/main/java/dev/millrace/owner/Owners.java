package dev.millrace.owner;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.DeploymentId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Who owns which table, as one pipeline has read it. A table without a stored claim belongs to the
 * {@link EarlierPipeline}s that have written it.
 */
public final class Owners {
  private final OwnerStore store;
  private final Map<String, Claim> stored;
  private final Map<String, Claim> claims = new HashMap<>();
  private final Map<String, Writer> writers = new HashMap<>();
  private final Map<String, List<EarlierPipeline>> earlierUsers = new HashMap<>();
  private final Set<String> unregistered;
  private final Set<String> provisional;

  private Owners(OwnerStore store, OwnerStore.Records records, Optional<Checkpoint> own) {
    this.store = store;
    this.provisional = records.provisional();
    this.stored = new HashMap<>(records.claims());
    records.writers().forEach(it -> writers.put(it.pipeline(), it));
    boolean isRegistered = writers.containsKey(store.pipeline());
    Map<String, EarlierPipeline> earlier = new TreeMap<>();
    records.earlier().forEach(it -> earlier.put(it.writer().pipeline(), it));
    if (!isRegistered && own.isPresent()) {
      earlier.put(store.pipeline(), upgrading(own.get(), records));
    }
    unregistered = earlier.keySet();
    earlier.forEach((name, it) -> {
      writers.put(name, it.writer());
      it.tables()
          .keySet()
          .forEach(table -> earlierUsers.computeIfAbsent(table, any -> new ArrayList<>()).add(it));
    });
    earlierUsers.forEach(
        (table, users) -> claims.put(table, EarlierPipeline.claimOf(table, users)));
    claims.putAll(stored);
    EarlierPipeline self = earlier.get(store.pipeline());
    if (self != null && own.isPresent()) {
      self.tables()
          .forEach((table, use) -> {
            if (!use.isLeft() && provisional.contains(table)) {
              claims.computeIfPresent(table, (any, it) -> it.joinedBy(store.pipeline()));
            }
          });
    }
  }

  /** Describes this pipeline at its first start with owners. */
  private EarlierPipeline upgrading(Checkpoint own, OwnerStore.Records records) {
    List<Namespace> written = new ArrayList<>();
    List<Namespace> present = new ArrayList<>();
    records.claims().values().forEach(it -> present.add(it.collection()));
    for (EarlierPipeline each : records.earlier()) {
      List<Namespace> into = each.writer().pipeline().equals(store.pipeline()) ? written : present;
      each.tables()
          .forEach((table, use) -> {
            if (store.tableOf(use.collection()).equals(table)) {
              into.add(use.collection());
            }
          });
    }
    written.addAll(EarlierPipeline.streamedAmong(present, own));
    return EarlierPipeline.of(store.pipeline(), own, true, store::tableOf)
        .alsoWriting(written, store::tableOf);
  }

  public static Owners read(OwnerStore store) {
    return of(store, store.read());
  }

  /** Interprets records that the caller has read in a transaction of its own. */
  public static Owners of(OwnerStore store, OwnerStore.Records records) {
    return new Owners(store, records, Optional.empty());
  }

  /**
   * @param own the pipeline's checkpoint, which the target may not store itself
   */
  public static Owners read(OwnerStore store, Optional<Checkpoint> own) {
    return new Owners(store, store.read(), own);
  }

  public Optional<Claim> claimOf(Namespace collection) {
    return Optional.ofNullable(claims.get(store.tableOf(collection)));
  }

  /** Whether the table is this pipeline's, alone or shared. */
  public boolean isOwn(Namespace collection) {
    return claimOf(collection).filter(it -> it.includes(store.pipeline())).isPresent();
  }

  /**
   * Whether the pipeline has stored a claim for the collection with this UUID. What only its
   * checkpoint implies does not count, because that also lists the collections that wait.
   */
  public boolean hasClaimed(Namespace collection, @Nullable UUID uuid) {
    return uuid != null
        && isRegistered(self())
        && isOwn(collection)
        && claimOf(collection).filter(it -> uuid.equals(it.uuid())).isPresent();
  }

  /** Whether the table belongs only to other pipelines. */
  public boolean isForeign(Namespace collection) {
    return claimOf(collection).filter(it -> !it.includes(store.pipeline())).isPresent();
  }

  /** Whether this pipeline shares the table with another. */
  public boolean isShared(Namespace collection) {
    return isOwn(collection) && !othersOf(collection).isEmpty();
  }

  /** Whether the table still has the rows of the source from which it was taken. */
  boolean isSeized(Namespace collection) {
    return claimOf(collection).filter(it -> it.state() == Claim.State.SEIZED).isPresent();
  }

  /** The other pipelines that own or share the table. */
  public List<Writer> othersOf(Namespace collection) {
    return claimOf(collection).map(this::othersIn).orElse(List.of());
  }

  List<Writer> othersIn(Claim claim) {
    return claim.othersThan(store.pipeline()).stream()
        .map(this::writer)
        .filter(it -> !isDormant(it, claim))
        .toList();
  }

  /**
   * Whether a pipeline that shares the table does not count until it starts again. It has not run
   * since the upgrade, and nothing shows that it has rows of its own there. It may be a job that
   * ran once, which must not keep drops from the table for ever.
   */
  private boolean isDormant(Writer other, Claim claim) {
    return !isRegistered(other)
        && claim.othersThan(other.pipeline()).stream()
            .map(this::writer)
            .filter(it -> isRegistered(it) || it.pipeline().equals(store.pipeline()))
            .anyMatch(it -> !hasRowsBeyond(other, it, claim.collection()));
  }

  static boolean hasRowsBeyond(Writer other, Writer active, Namespace name) {
    if (other.deployment().isEmpty()) {
      // Its checkpoint is not in the target. Until its own upgrade, the table is treated as 1.0
      // treated it.
      return false;
    }
    DeploymentId its = DeploymentId.parse(other.deployment());
    DeploymentId own = DeploymentId.parse(active.deployment());
    boolean hasStopped = other.run().isEmpty();
    boolean hasSameSource =
        switch (its.comparedWith(own)) {
          case SAME -> true;
          case OTHER -> false;
          case UNKNOWN -> hasStopped && namesSetOf(its, own);
        };
    boolean hasAllRows =
        active.rules().agreeWith(other.rules(), name)
            || active.rules().fingerprintOf(name).selection().isEmpty();
    return !hasSameSource || !hasAllRows || (other.keepsRows() && !active.keepsRows());
  }

  /** A checkpoint of 1.0 can have only the set's name, to which a writer's record adds its user. */
  private static boolean namesSetOf(DeploymentId name, DeploymentId other) {
    return name instanceof DeploymentId.SetName set
        && (set.equals(other)
            || (other instanceof DeploymentId.OfUserInSet it && it.setName().equals(set.name())));
  }

  /** Whether the upgrade of another pipeline can make the table a shared one. */
  boolean mayGetPartner(Namespace collection) {
    return provisional.contains(store.tableOf(collection))
        || claimOf(collection).filter(Claim::isShared).isPresent();
  }

  /** False for a pipeline that last ran with a release without owners. */
  boolean isRegistered(Writer pipeline) {
    return !unregistered.contains(pipeline.pipeline());
  }

  /** The UUIDs that a pipeline has recorded. That of a shared table can be from another source. */
  Map<Namespace, UUID> uuidsOf(Writer owner) {
    Map<Namespace, UUID> uuids = new HashMap<>();
    for (Claim it : claims.values()) {
      if (it.uuid() != null
          && !it.includes(store.pipeline())
          && othersIn(it).equals(List.of(owner))) {
        uuids.put(it.collection(), it.uuid());
      }
    }
    return uuids;
  }

  /** Whether the table would be free without its stored claim. */
  boolean hasNoEarlierUser(Namespace collection) {
    return !earlierUsers.containsKey(store.tableOf(collection));
  }

  /** The other pipelines that have used the target, even if they have no table. */
  List<Writer> neighbours() {
    return writers.values().stream().filter(it -> !it.pipeline().equals(store.pipeline())).toList();
  }

  /** The last checkpoints of the other pipelines, as far as the target has them. */
  public List<Checkpoint> checkpointsOfNeighbours() {
    return neighbours().stream().flatMap(it -> store.checkpointOf(it.pipeline()).stream()).toList();
  }

  /**
   * Takes a foreign table whose rows the caller knows to equal its collection. Returns false if an
   * owner is known to run, or another pipeline was faster.
   */
  public boolean takeEqualTable(Namespace collection, @Nullable UUID uuid) {
    Claim claim = new Claim(List.of(store.pipeline()), collection, uuid, Claim.State.FOLLOWED);
    return othersOf(collection).stream().noneMatch(Writer::isKnownToRun)
        && store.replace(transfersTo(Map.of(store.tableOf(collection), Optional.of(claim))));
  }

  /** The collections that this pipeline follows and has claimed tables for. */
  public Set<Namespace> followed() {
    return own().values().stream()
        .filter(it -> it.state() != Claim.State.LEFT)
        .map(Claim::collection)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns the progress in which each lost table needs a new snapshot. That wins the table back,
   * or suspends its collection.
   */
  public CopyState withoutForeignTables(CopyState progress) {
    CopyState next =
        progress.again(
            progress.collections().keySet().stream()
                .filter(this::isForeign)
                .collect(Collectors.toSet()));
    return next.collections().equals(progress.collections()) ? progress : next;
  }

  /** The claims of other pipelines on tables that this one would use for the same collections. */
  public List<Claim> foreign() {
    return claims.entrySet().stream()
        .filter(it -> store.tableOf(it.getValue().collection()).equals(it.getKey()))
        .map(Map.Entry::getValue)
        .filter(it -> !it.includes(store.pipeline()))
        .toList();
  }

  /** The claims that include this pipeline, by table. */
  Map<String, Claim> own() {
    Map<String, Claim> own = new TreeMap<>(claims);
    own.values().removeIf(it -> !it.includes(store.pipeline()));
    return own;
  }

  /** This pipeline as the target has recorded it. */
  public Writer self() {
    return writer(store.pipeline());
  }

  /** The collections that another pipeline has claimed, and still includes. */
  List<Namespace> followedBy(Writer other) {
    return claims.values().stream()
        .filter(it -> it.includes(other.pipeline()) && it.state() != Claim.State.LEFT)
        .map(Claim::collection)
        .toList();
  }

  /** Whether another pipeline writes the collection to a table other than this pipeline's. */
  boolean hasOtherTableFor(Writer other, Namespace collection) {
    String table = store.tableOf(collection);
    return claims.entrySet().stream()
        .filter(it -> !it.getKey().equals(table))
        .map(Map.Entry::getValue)
        .anyMatch(it ->
            it.includes(other.pipeline())
                && it.collection().equals(collection)
                && it.state() != Claim.State.LEFT);
  }

  /** Whether another pipeline with private fields can have the {@link FirstClaim} on a table. */
  public boolean hasPrivateNeighbour() {
    return neighbours().stream().anyMatch(it -> !it.details().collections().isEmpty());
  }

  Writer writer(String pipeline) {
    return writers.getOrDefault(pipeline, Writer.named(pipeline));
  }

  /** Whether any table has this pipeline among its owners. */
  public boolean hasOwn() {
    return claims.values().stream().anyMatch(it -> it.includes(store.pipeline()));
  }

  /** Whether {@code millrace remove} has deleted this pipeline's records since its last run. */
  public boolean wasRemoved() {
    return writer(store.pipeline()).details().isRemoved();
  }

  /** Whether any table has another pipeline among its owners. */
  public boolean hasOthers() {
    return claims.values().stream().anyMatch(it -> !it.othersThan(store.pipeline()).isEmpty());
  }

  /** Returns the transfers that store these claims, by table. An empty claim deletes the record. */
  List<OwnerStore.Transfer> transfersTo(Map<String, Optional<Claim>> next) {
    List<OwnerStore.Transfer> transfers = new ArrayList<>();
    // Pipelines that claim the same tables at once must lock them in the same order.
    new TreeMap<>(next)
        .forEach((table, after) -> {
          Claim before = stored.get(table);
          if (!after.equals(Optional.ofNullable(before))) {
            List<String> losers =
                new ArrayList<>(
                    before != null
                        ? before.pipelines()
                        : earlierUsers.getOrDefault(table, List.of()).stream()
                            .map(it -> it.writer().pipeline())
                            .toList());
            losers.remove(store.pipeline());
            after.ifPresent(it -> losers.removeAll(it.pipelines()));
            transfers.add(new OwnerStore.Transfer(table, before, after.orElse(null), losers));
          }
        });
    return transfers;
  }

  /** Notes a transfer that the target has stored. */
  void apply(OwnerStore.Transfer transfer) {
    stored.compute(transfer.table(), (table, before) -> transfer.after());
    claims.compute(transfer.table(), (table, before) -> transfer.after());
  }
}
