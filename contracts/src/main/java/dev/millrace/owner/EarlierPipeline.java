package dev.millrace.owner;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline that is known only by its checkpoint, usually because its release recorded no owners.
 *
 * @param tables the tables that it has written, by {@link OwnerStore#tableOf}
 * @param reached the cluster time of its resume position
 */
public record EarlierPipeline(Writer writer, Map<String, Use> tables, long reached) {
  /**
   * @param since the cluster time at which the pipeline's last snapshot of the table began
   */
  public record Use(Namespace collection, @Nullable UUID uuid, boolean isLeft, long since) {}

  /** Returns a pipeline with the tables that its checkpoint lists. */
  public static EarlierPipeline of(
      String pipeline, Checkpoint stored, boolean hasStopped, Function<Namespace, String> tableOf) {
    Map<String, Use> tables = new HashMap<>();
    stored
        .copy()
        .collections()
        .forEach((name, it) -> {
          if (!it.isFound() && it.status() != CollectionCopy.Status.NOT_COPYABLE) {
            boolean isLeft = it.status() == CollectionCopy.Status.LEFT;
            tables.put(
                tableOf.apply(name), new Use(name, it.uuid(), isLeft, it.generation().since()));
          }
        });
    Writer writer =
        new Writer(
            pipeline,
            stored.deployment(),
            "",
            RowRules.in(stored),
            !stored.copy().keptBy().isEmpty(),
            hasStopped ? "" : Run.UNKNOWN);
    return new EarlierPipeline(writer, tables, stored.position().clusterTime());
  }

  /**
   * Returns those of the target's collections that a pipeline without snapshots follows, because
   * its checkpoint lists none.
   */
  public static List<Namespace> streamedAmong(Collection<Namespace> present, Checkpoint stored) {
    // A checkpoint without a mark has only a position, and its pipeline may have written nothing.
    return stored.copy().active() || stored.mark().isEmpty()
        ? List.of()
        : present.stream().filter(StoredScope.of(stored).included()).toList();
  }

  /** Returns this pipeline with further tables, of which its checkpoint has no record. */
  public EarlierPipeline alsoWriting(
      Collection<Namespace> collections, Function<Namespace, String> tableOf) {
    Map<String, Use> all = new HashMap<>(tables);
    collections.forEach(
        it -> all.putIfAbsent(tableOf.apply(it), new Use(it, null, false, ClusterTime.NONE)));
    return new EarlierPipeline(writer, all, reached);
  }

  /**
   * Whether the pipeline's stored state shows that it still writes this table, and that the table's
   * collection exists in its source.
   */
  public boolean replicates(String table) {
    Use use = tables.get(table);
    return use != null && !use.isLeft() && use.uuid() != null;
  }

  /**
   * The {@link Succession} for a target without claims. Nothing there shows whether two pipelines
   * run side by side, so they must have equal rules for the collection.
   *
   * @param next a pipeline that {@link #replicates} the table
   */
  public boolean yieldsTo(EarlierPipeline next, String table) {
    Use use = tables.get(table);
    return use != null
        && new OwnSource(next.writer, () -> Optional.of(next.uuids())).isReadBy(writer, this::uuids)
        && !Succession.areViewAndCollection(use.uuid(), next.use(table).uuid())
        && (next.writer.keepsRows() || !writer.keepsRows())
        && (use.isLeft()
            || (writer.run().isEmpty()
                && writer.rules().agreeWith(next.writer.rules(), use.collection())));
  }

  /** Derives the claim of a table from the pipelines that have written it. */
  static Claim claimOf(String table, List<EarlierPipeline> users) {
    EarlierPipeline latest =
        Collections.max(
            users,
            Comparator.comparing((EarlierPipeline it) -> !it.use(table).isLeft())
                .thenComparing(it -> it.use(table).since(), Long::compareUnsigned));
    Use use = latest.use(table);
    List<String> owners =
        users.stream()
            .filter(it -> it.equals(latest) || it.hasWrittenAfter(table, use.since()))
            .map(it -> it.writer().pipeline())
            .toList();
    return new Claim(
        owners,
        use.collection(),
        use.uuid(),
        use.isLeft() ? Claim.State.LEFT : Claim.State.FOLLOWED);
  }

  /**
   * A renamed pipeline leaves the checkpoint of its old name behind. That one has written nothing
   * since the new one began its snapshot, so the two do not share the table.
   */
  private boolean hasWrittenAfter(String table, long time) {
    return !use(table).isLeft() && ClusterTime.seconds(reached) > ClusterTime.seconds(time);
  }

  private Map<Namespace, UUID> uuids() {
    Map<Namespace, UUID> uuids = new HashMap<>();
    tables.values().forEach(it -> uuids.compute(it.collection(), (name, none) -> it.uuid()));
    return uuids;
  }

  private Use use(String table) {
    return Objects.requireNonNull(tables.get(table));
  }
}
