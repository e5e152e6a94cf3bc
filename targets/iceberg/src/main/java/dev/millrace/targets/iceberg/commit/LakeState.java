package dev.millrace.targets.iceberg.commit;

import dev.millrace.checkpoint.CheckpointStore.Holder;
import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.checkpoint.internal.StoredHolder;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import dev.millrace.targets.iceberg.catalog.Lake;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The row of a pipeline's state table.
 *
 * @param writer a random id of the sink that fenced last; a retry keeps the term, but not this id
 * @param checkpoint as JSON; empty before the first. Readers see all changes up to it
 * @param pending a commit that is decided, but that some tables may still lack
 */
public record LakeState(
    long term,
    @Nullable StoredHolder owner,
    String writer,
    String checkpoint,
    Contents contents,
    @Nullable PendingCommit pending) {
  static final LakeState EMPTY = new LakeState(0, null, "", "", Contents.EMPTY, null);

  public static ValueTable<LakeState> in(Lake lake) {
    return new ValueTable<>(lake, "state", LakeState.class, EMPTY);
  }

  public Optional<Holder> holder() {
    return Optional.ofNullable(owner).map(StoredHolder::parse);
  }

  public Optional<Checkpoint> parsedCheckpoint() {
    return checkpoint.isEmpty() ? Optional.empty() : Optional.of(Checkpoint.ofJson(checkpoint));
  }

  /** Returns this state, if no other term has begun. */
  public LakeState requireTerm(Term expected) {
    if (term != expected.number()) {
      throw Failure.fenced(
          term > expected.number()
              ? "another instance has taken over the Iceberg tables in term %d; this instance has term %s"
                  .formatted(term, expected)
              : "another program dropped or rolled back the pipeline's state table in Iceberg. Run `millrace restart`",
          new Term(term));
    }
    return this;
  }

  /** Returns this state, if the commit with this mark is decided in it. */
  public LakeState requireCommit(String mark) {
    Continuity.require(
        pending == null ? parsedCheckpoint() : Optional.of(Checkpoint.ofJson(pending.checkpoint())),
        mark,
        "the Iceberg catalog");
    return this;
  }

  public LakeState ownedBy(long nextTerm, @Nullable Holder next) {
    StoredHolder stored = next == null ? null : StoredHolder.of(next);
    return new LakeState(nextTerm, stored, writer, checkpoint, contents, pending);
  }

  LakeState fencedBy(Term next, String nextWriter) {
    return new LakeState(
            Math.max(term, next.number()), owner, nextWriter, checkpoint, contents, pending)
        .requireTerm(next);
  }

  /** Sink and checkpoint store both write the checkpoint, and neither may move it back. */
  public LakeState advancedTo(Checkpoint next) {
    return parsedCheckpoint().filter(it -> !Continuity.mayReplace(next, it)).isPresent()
        ? this
        : new LakeState(term, owner, writer, next.toJson(), contents, pending);
  }

  public LakeState with(Contents nextContents, @Nullable PendingCommit nextPending) {
    return new LakeState(term, owner, writer, checkpoint, nextContents, nextPending);
  }
}
