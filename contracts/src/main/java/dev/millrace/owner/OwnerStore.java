package dev.millrace.owner;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores the owners of a target's tables, for one pipeline. One thread at a time calls the methods,
 * and never inside the transaction of a batch. They fail as the target's sink does.
 */
public interface OwnerStore {
  /**
   * All that the target has recorded, of all pipelines.
   *
   * @param claims by the result of {@link #tableOf}
   * @param earlier the pipelines that have state in the target, but are not among the writers
   * @param provisional the tables that were claimed at an upgrade, if the target does not show
   *     which other pipelines of 1.0 write them
   */
  record Records(
      List<Writer> writers,
      Map<String, Claim> claims,
      List<EarlierPipeline> earlier,
      Set<String> provisional) {
    public Records(List<Writer> writers, Map<String, Claim> claims, List<EarlierPipeline> earlier) {
      this(writers, claims, earlier, Set.of());
    }
  }

  /**
   * The replacement of one table's claim.
   *
   * @param before null if the table has no stored claim
   * @param after null to delete the claim
   * @param losers the other pipelines that lose the table
   */
  record Transfer(
      String table, @Nullable Claim before, @Nullable Claim after, List<String> losers) {}

  /** The name of the pipeline that uses this store. */
  String pipeline();

  /**
   * Identifies the table to which this pipeline would write the collection. Two pipelines must get
   * equal texts exactly if they mean the same table. Sends no request.
   */
  default String tableOf(Namespace collection) {
    return collection.toString();
  }

  /** Pipelines with equal texts here get equal results from {@link #tableOf}. Sends no request. */
  default String naming() {
    return "";
  }

  /** What gives a pipeline tables of its own, such as "another `sink.schema`". */
  String otherPlace();

  /** Creates and changes nothing, and also works if no pipeline has ever run. */
  Records read();

  /** Whether the collection's table exists, with any owner or none. */
  boolean hasTable(Namespace collection);

  /** Whether a process that runs another pipeline is connected to the target; empty if unknown. */
  default Optional<Boolean> isConnected(String otherPipeline) {
    return Optional.empty();
  }

  /**
   * Another pipeline's last checkpoint. Empty if the target does not supply it, and the target must
   * then recognize repeated renames itself.
   */
  default Optional<Checkpoint> checkpointOf(String otherPipeline) {
    return Optional.empty();
  }

  /**
   * Stores this pipeline's record. If it is among the losers of any later {@link #replace}, the
   * sink's next batch must fail with {@link OwnerMessages#lost}, and write nothing.
   */
  void register(Writer self);

  /** Replaces the pipeline's record, unless that has another {@link Writer#run}. Needs no fence. */
  void amend(String run, Writer next);

  /** Records the pipeline's stop. */
  default void release(Writer self) {
    amend(self.run(), self.stopped());
  }

  /**
   * Replaces each claim that still equals {@link Transfer#before}. The losers may be idle or
   * stopped, so this also withdraws their commit points and their freshness for those tables.
   *
   * @return false if a claim was different. The other transfers may have been stored or not
   */
  boolean replace(List<Transfer> transfers);
}
