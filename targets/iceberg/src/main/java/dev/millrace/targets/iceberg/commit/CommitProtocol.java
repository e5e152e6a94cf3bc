package dev.millrace.targets.iceberg.commit;

import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.table.TableException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Commits to several tables exactly once, although a catalog commits one table at a time. It uses
 * the <em>state table</em>, an extra Iceberg table whose row is the pipeline's {@code LakeState}.
 *
 * <p>A commit has three steps: (1) store the {@link PendingCommit} in the state table, (2) apply it
 * to each table, and (3) advance the checkpoint. After step 1 the commit is <em>decided</em>: if
 * the process crashes, any instance can repeat steps 2 and 3.
 *
 * <p>Each time the pipeline starts, it stores a new random writer id in the state table. That
 * <em>fences</em> all earlier writers: their step 1 fails from then on.
 */
public final class CommitProtocol {
  private final Lake lake;
  private final ValueTable<LakeState> state;
  private final TableCommitter committer;
  private String writerId = "";

  /** This writer's term. */
  private Term term = Term.NONE;

  /**
   * The {@linkplain dev.millrace.table.DataMark mark} of the last completed commit. If the state
   * table later has an older mark, the catalog has lost commits.
   */
  private String mark = "";

  /**
   * The dead letters as of the last commit. If one of them is later missing from the state table, a
   * user has discarded it, and a commit must not add it again.
   */
  private List<Contents.Rejected> knownDeadLetters = List.of();

  private List<PendingCommit.Rename> lastRenames = List.of();

  public CommitProtocol(Lake lake, TableCommitter committer) {
    this.lake = lake;
    this.state = LakeState.in(lake);
    this.committer = committer;
  }

  /**
   * Fences all earlier writers, and completes the commit that one of them has left pending. That
   * commit stays pending if a table rejects it while snapshots of MongoDB collections are turned
   * off ({@code snapshot: never}).
   */
  public LakeState fence(Term next) {
    lake.forgetTables();
    term = next;
    mark = "";
    writerId = IcebergNames.randomId();
    LakeState fenced = state.update(it -> it.fencedBy(term, writerId));
    try {
      return complete(fenced, UnaryOperator.identity());
    } catch (MillraceException e) {
      if (!e.failure().code().equals(TableException.CODE)) {
        throw e;
      }
      return fenced;
    }
  }

  /**
   * Completes the commit that {@link #fence} had to leave pending because a table rejected it. That
   * becomes possible when the user turns snapshots on, because a snapshot can repair that table.
   *
   * @param snapshots the snapshot progress, which also shows whether snapshots are now on
   */
  public Contents completePending(CopyState snapshots) {
    return complete(read(), it -> it.with(snapshots)).contents();
  }

  /**
   * Runs the three steps, and returns the pipeline's new list of tables and dead letters. If a
   * table has rejected its part, the result lists that table's collection as suspended.
   */
  public Contents commit(PendingCommit commit) {
    LakeState decided =
        state.update(it -> {
          requireWriter(it);
          PendingCommit pending = commit.without(discarded(knownDeadLetters, it.contents()));
          return pending.touchesTables()
              ? it.with(it.contents(), pending)
              : completed(it, pending.contents(), Checkpoint.ofJson(pending.checkpoint()));
        });
    return complete(decided, UnaryOperator.identity()).contents();
  }

  /**
   * Runs steps 2 and 3 if the state has a pending commit, and returns the resulting state.
   *
   * @param adjustCheckpoint changes the checkpoint that step 2 sees, but not the one that step 3
   *     stores. Step 2 may suspend a collection only if its checkpoint has snapshots turned on
   */
  private LakeState complete(LakeState decided, UnaryOperator<Checkpoint> adjustCheckpoint) {
    LakeState result = decided;
    PendingCommit pending = decided.pending();
    if (pending != null) {
      lastRenames = pending.renames();
      Checkpoint checkpoint = Checkpoint.ofJson(pending.checkpoint());
      Contents applied =
          new CommitSteps(
                  lake,
                  committer,
                  pending,
                  decided.parsedCheckpoint(),
                  adjustCheckpoint.apply(checkpoint),
                  this::read)
              .apply();
      result =
          state.update(it -> {
            PendingCommit stored = requireWriter(it).pending();
            return stored == null
                ? it.requireCommit(checkpoint.mark())
                : completed(
                    it,
                    applied.without(discarded(applied.deadLetters(), stored.contents())),
                    checkpoint);
          });
    }
    knownDeadLetters = result.contents().deadLetters();
    mark = result.parsedCheckpoint().map(Checkpoint::mark).orElse("");
    return result;
  }

  /**
   * Returns the state after step 3, with the new checkpoint and no pending commit. If a collection
   * needs a snapshot, {@code checkedAgainst} records that the tables are not consistent with the
   * source.
   */
  private static LakeState completed(LakeState state, Contents contents, Checkpoint checkpoint) {
    return state.with(contents.checkedAgainst(checkpoint.copy()), null).advancedTo(checkpoint);
  }

  private static Set<Contents.Rejected> discarded(List<Contents.Rejected> known, Contents stored) {
    Set<Contents.Rejected> discarded = new HashSet<>(known);
    stored.deadLetters().forEach(discarded::remove);
    return discarded;
  }

  /**
   * Updates what the state table says about a table, without changing that table's rows. Call it
   * only while no commit is pending.
   */
  public void replace(Contents.Entry table) {
    state.update(it ->
        requireWriter(it)
            .with(it.contents().withTable(table.collection(), Optional.of(table)), it.pending()));
  }

  /** Whether the last commit has tried to rename the table of this name. */
  public boolean hasTriedToRename(String table) {
    return lastRenames.stream().anyMatch(it -> it.from().equals(table));
  }

  /** Reads the state, and fails if another writer has taken over or commits are lost. */
  public LakeState read() {
    return requireWriter(state.read());
  }

  private LakeState requireWriter(LakeState found) {
    if (!found.requireTerm(term).writer().equals(writerId)) {
      throw IcebergFailures.retry(
          "another start of this pipeline has taken over the Iceberg tables");
    }
    Continuity.require(found.parsedCheckpoint(), mark, "the Iceberg catalog");
    return found;
  }
}
