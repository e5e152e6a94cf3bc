package dev.millrace.engine.snapshot;

import dev.millrace.engine.pipeline.RestartPolicy;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;

/** Rules of the engine, each made wrong; {@link #NONE} are those that hold. */
public enum EngineFault {
  NONE(new SnapshotRules()),

  NO_DIRTY_SET(
      new SnapshotRules() {
        @Override
        boolean isSuperseded(ChunkWindow window, long changedAt) {
          return false;
        }
      }),

  DIRTY_FROM_THE_READ_ON(
      new SnapshotRules() {
        @Override
        boolean isSuperseded(ChunkWindow window, long changedAt) {
          return ClusterTime.isAfter(changedAt, window.arrivedAt);
        }
      }),

  RENEWALS_NEVER_GIVE_WAY(
      new SnapshotRules() {
        @Override
        boolean isSuperseded(ChunkWindow window, long changedAt) {
          return ClusterTime.isAfter(changedAt, window.openedAt);
        }

        @Override
        boolean isSuperseded(long openedAt, long changedAt) {
          return false;
        }
      }),

  PATCH_DISPLACES_ROW(
      new SnapshotRules() {
        @Override
        boolean standsForRow(Change.OnDocument change) {
          return true;
        }
      }),

  ROW_UNDOES_PATCH(
      new SnapshotRules() {
        @Override
        boolean isOutdated(long openedAt, long patchedAt) {
          return false;
        }
      }),

  NO_GENERATION_FENCE(
      new SnapshotRules() {
        @Override
        boolean isCurrent(ChunkWindow window, CollectionCopy copy) {
          return true;
        }
      }),

  CHUNK_ENDS_OUT_OF_ORDER(
      new SnapshotRules() {
        @Override
        boolean isNext(ChunkWindow window) {
          return true;
        }
      }),

  COMMIT_WHILE_PENDING(
      new SnapshotRules() {
        @Override
        boolean mayCommit(boolean anyPending) {
          return true;
        }

        @Override
        long commitPoint(CopyState current, CopyState durable, long covered) {
          return ClusterTime.isAfter(covered, current.committed()) ? covered : ClusterTime.NONE;
        }
      }),

  COMMIT_BY_TIME(
      new SnapshotRules() {
        @Override
        long commitPoint(CopyState current, CopyState durable, long covered) {
          return super.commitPoint(current, durable, covered + 1);
        }
      }),

  STOPS_WITHOUT_ACCESS(new SnapshotRules()) {
    @Override
    public boolean stopsFor(Failure failure) {
      return failure instanceof Failure.Fatal;
    }
  },

  FORGETS_THAT_IT_RAN(new SnapshotRules()) {
    @Override
    public RestartPolicy restartPolicy(Lead lead) {
      return new RestartPolicy(lead) {
        @Override
        public void ranBefore() {}
      };
    }
  },

  STOPS_WITHOUT_MAJORITY(new SnapshotRules()) {
    @Override
    public boolean stopsFor(Failure failure) {
      return failure.code().equals("MR-SOURCE-WRITE-CONCERN");
    }
  };

  @SuppressWarnings("ImmutableEnumChecker") // rules have no state
  private final SnapshotRules rules;

  EngineFault(SnapshotRules rules) {
    this.rules = rules;
  }

  public SnapshotRules rules() {
    return rules;
  }

  /** Whether the pipeline stops for good, whatever {@code RestartPolicy} says. */
  public boolean stopsFor(Failure failure) {
    return false;
  }

  public RestartPolicy restartPolicy(Lead lead) {
    return new RestartPolicy(lead);
  }
}
