package dev.millrace.sim;

import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.engine.snapshot.EngineFault;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Row;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The faults that the simulator must find: each replaces one thing that the engine is given. {@link
 * #NONE} is how things are; every method here says so unless a mutant has it otherwise.
 */
enum Mutant {
  NONE("none"),
  NO_DIRTY_SET("no dirty set", EngineFault.NO_DIRTY_SET),
  DIRTY_FROM_THE_READ_ON("dirty noted from the read on", EngineFault.DIRTY_FROM_THE_READ_ON),
  RENEWALS_NEVER_GIVE_WAY(
      "what is told again never gives way", EngineFault.RENEWALS_NEVER_GIVE_WAY),
  PATCH_DISPLACES_ROW("a patch displaces the row", EngineFault.PATCH_DISPLACES_ROW),
  ROW_UNDOES_PATCH("an outdated row undoes a patch", EngineFault.ROW_UNDOES_PATCH),
  NO_GENERATION_FENCE("no generation fence", EngineFault.NO_GENERATION_FENCE),
  COMMIT_WHILE_PENDING("commit while pending", EngineFault.COMMIT_WHILE_PENDING),
  CHUNK_ENDS_OUT_OF_ORDER("chunk end saved out of order", EngineFault.CHUNK_ENDS_OUT_OF_ORDER),
  COMMIT_BY_TIME("D5 by time", EngineFault.COMMIT_BY_TIME),
  STOPS_WITHOUT_ACCESS("stops when its access is taken away", EngineFault.STOPS_WITHOUT_ACCESS),
  FORGETS_THAT_IT_RAN(
      "a new process takes every start for the first", EngineFault.FORGETS_THAT_IT_RAN),
  STOPS_WITHOUT_MAJORITY("stops while no majority answers", EngineFault.STOPS_WITHOUT_MAJORITY),

  SIDE_AHEAD_OF_POSITION("a side connection writes rows that are newer than the position"),
  SIDE_ON_ANY_SERVER("a side connection writes to another server than its batch"),
  SIDE_WITHOUT_BATCH("a side transaction begins after its batch has ended"),
  SIDE_WITHOUT_LOCK("the fence does not wait for side transactions"),
  BATCH_BEFORE_SIDE("a batch commits before its side transactions"),

  SPLICE_WITHOUT_FRONTIER("splice without the frontier") {
    @Override
    Outcome read(Chunk chunk, Function<Chunk, Outcome> answer, World world) {
      Outcome outcome = answer.apply(chunk);
      return outcome instanceof Outcome.Rows rows ? withReadAt(rows, ClusterTime.NONE) : outcome;
    }
  },

  INCLUSIVE_FRONTIER("inclusive frontier") {
    @Override
    long frontierOfHighWater(long time) {
      return time + 1;
    }
  },

  NO_LOWER_BOUND("no lower bound on the read") {
    @Override
    Outcome read(Chunk chunk, Function<Chunk, Outcome> answer, World world) {
      long oldest = Math.min(chunk.at(), world.mongo.oldestSnapshot());
      long at = chunk.at() - world.random.nextLong(chunk.at() - oldest + 1);
      return answer.apply(
          new Chunk(
              chunk.namespace(), chunk.uuid(), chunk.span(), at, chunk.exact(), chunk.rows()));
    }
  },

  PROGRESS_BEFORE_ACKS("progress saved before acks") {
    @Override
    boolean acknowledgesEarly() {
      return true;
    }
  },

  START_SAVED_LATE("start position saved after the window opened") {
    @Override
    boolean losesStart(boolean first) {
      return first;
    }
  },

  COMMIT_INSIDE_TRANSACTION("commit inside a transaction") {
    @Override
    long frontierOfEvents(long last) {
      return last + 1;
    }
  },

  TYPE_BRACKETED_RANGES("type-bracketed ranges") {
    @Override
    Outcome read(Chunk chunk, Function<Chunk, Outcome> answer, World world) {
      Outcome outcome = answer.apply(chunk);
      return outcome instanceof Outcome.Rows rows
          ? bracketed(chunk, rows, world.mongo.keys)
          : outcome;
    }
  },

  NO_FENCE_AT_THE_CHECKPOINT("no fence at the checkpoint") {
    @Override
    boolean checksTermOfCheckpoint() {
      return false;
    }
  },

  UNCONFIRMED_SAVE("a position counts as saved without a majority") {
    @Override
    boolean waitsForMajority() {
      return false;
    }
  },

  LATE_SAVE("a position that was given up replaces a later one") {
    @Override
    boolean followsItsWrite() {
      return false;
    }
  },

  NO_FENCE_AT_THE_SINK("no fence at the sink") {
    @Override
    boolean checksTermOfParcel() {
      return false;
    }
  },

  UNCONFIRMED("a parcel sent without asking who leads") {
    @Override
    boolean confirmsLeaders() {
      return false;
    }
  },

  NO_UUID("chunk read without the collection's UUID") {
    @Override
    Outcome read(Chunk chunk, Function<Chunk, Outcome> answer, World world) {
      UUID named = world.mongo.current().uuid(chunk.namespace());
      if (named == null) {
        return new Outcome.Rows(List.of(), 0, null, true, chunk.at(), 0);
      }
      return answer.apply(
          new Chunk(
              chunk.namespace(), named, chunk.span(), chunk.at(), chunk.exact(), chunk.rows()));
    }
  },

  TIME_ONCE_PER_TERM("Z taken once per term") {
    @Override
    long now(Instance instance, SimMongo mongo) {
      Long remembered = instance.rememberedTime;
      if (remembered == null) {
        remembered = mongo.majorityWrite();
        instance.rememberedTime = remembered;
      }
      return remembered;
    }
  },

  FIRST_ANSWER_EMPTY("the first batch of aggregate taken for an empty one") {
    @Override
    long frontierOfFirstAnswer(Position at) {
      return Tokens.time(at) + (at.isHighWater() ? 0 : 1);
    }
  },

  NULL_LOOKUP_IGNORED("a null lookup ignored") {
    @Override
    boolean deliversNullLookups() {
      return false;
    }
  },

  POSITION_INSIDE_AN_EVENT("a position between the parts of a large event") {
    @Override
    @Nullable Position positionInside(Op event) {
      return event.token();
    }
  },

  DELIVERED_AGAIN("what was delivered comes again after opening by time") {
    @Override
    boolean leavesOutDelivered() {
      return false;
    }
  },

  POSITION_BEFORE_TERM("position read before the term") {
    @Override
    Begun begin(World world, SimStore store) {
      Optional<Checkpoint> before = store.checkpoint();
      world.baton.await(
          "between position and term", () -> false, world.random.nextLong(1_000_000_000L));
      return new Begun(store.raise().term(), before);
    }
  },

  SUSPENSION_FORGOTTEN("a start does not know of a suspended collection") {
    @Override
    boolean forgetsSuspended() {
      return true;
    }
  },

  RESUMED_WITHOUT_SNAPSHOT("a suspended collection goes on without a new snapshot") {
    @Override
    boolean tellsOfSuspended() {
      return false;
    }

    @Override
    boolean staysSuspended() {
      return false;
    }
  },

  COMMIT_WHILE_SUSPENDED("commit while a collection is suspended") {
    @Override
    boolean commitsWhileSuspended() {
      return true;
    }

    @Override
    boolean keepsCommitPoint() {
      return true;
    }
  },

  LATE_WITHDRAWAL("a commit point holds until the engine withdraws it") {
    @Override
    boolean keepsCommitPoint() {
      return true;
    }
  },

  HALF_TRANSACTIONS("a parcel ends inside a transaction") {
    @Override
    boolean endsParcelsAnywhere() {
      return true;
    }
  },

  STATE_AND_SEQUENCE_APART("state and sequence from two reads") {
    @Override
    long lastSequence(World world, SimSinkServer sink) {
      world.baton.await("between state and sequence", () -> false, 300_000_000L);
      return sink.sequence();
    }
  };

  private final String words;
  private final EngineFault inTheEngine;

  Mutant(String words) {
    this(words, EngineFault.NONE);
  }

  Mutant(String words, EngineFault inTheEngine) {
    this.words = words;
    this.inTheEngine = inTheEngine;
  }

  /** Which rule of the engine is otherwise. */
  EngineFault inTheEngine() {
    return inTheEngine;
  }

  /** As the list of faults has it. */
  String words() {
    return words;
  }

  boolean needsPatches() {
    return this == PATCH_DISPLACES_ROW || this == ROW_UNDOES_PATCH;
  }

  /** Where it shows, if not everywhere. */
  @Nullable SinkKind onlyOn() {
    return switch (this) {
      // Where rows and position are one, nothing is delivered that the position does not cover.
      case TIME_ONCE_PER_TERM -> SinkKind.LOG_WITHOUT_DUPLICATES;
      case POSITION_BEFORE_TERM -> SinkKind.VERSIONED_TABLE;
      // Others refuse such a parcel, or what they have of it already.
      case UNCONFIRMED -> SinkKind.LOG;
      case STATE_AND_SEQUENCE_APART -> SinkKind.LOG_WITH_STATE;
      case HALF_TRANSACTIONS,
          SUSPENSION_FORGOTTEN,
          RESUMED_WITHOUT_SNAPSHOT,
          COMMIT_WHILE_SUSPENDED,
          LATE_WITHDRAWAL ->
          SinkKind.TABLE_WITH_STATE;
      default -> isOfSideConnections() ? SinkKind.VERSIONED_TABLE_WITH_STATE : null;
    };
  }

  boolean isOfSideConnections() {
    return EnumSet.range(SIDE_AHEAD_OF_POSITION, BATCH_BEFORE_SIDE).contains(this);
  }

  long now(Instance instance, SimMongo mongo) {
    return mongo.majorityWrite();
  }

  Outcome read(Chunk chunk, Function<Chunk, Outcome> answer, World world) {
    return answer.apply(chunk);
  }

  /** What a batch says that ends with the first part of this event: it is not out yet. */
  @Nullable Position positionInside(Op event) {
    return null;
  }

  boolean leavesOutDelivered() {
    return true;
  }

  /** A high-water token says that all before its time is out. */
  long frontierOfHighWater(long time) {
    return time;
  }

  /** The last event says that all before its time is out. */
  long frontierOfEvents(long last) {
    return last;
  }

  /** The first answer is empty by request and says nothing. */
  long frontierOfFirstAnswer(Position at) {
    return ClusterTime.NONE;
  }

  boolean deliversNullLookups() {
    return true;
  }

  boolean acknowledgesEarly() {
    return false;
  }

  /** Whether a save only seems to succeed. */
  boolean losesStart(boolean first) {
    return false;
  }

  boolean checksTermOfCheckpoint() {
    return true;
  }

  boolean waitsForMajority() {
    return true;
  }

  /** Whether a position is only stored behind the write that its writer knew as the last. */
  boolean followsItsWrite() {
    return true;
  }

  boolean checksTermOfParcel() {
    return true;
  }

  boolean confirmsLeaders() {
    return true;
  }

  boolean endsParcelsAnywhere() {
    return false;
  }

  /** Whether a start no longer knows which collections were left out. */
  boolean forgetsSuspended() {
    return false;
  }

  /** Whether the engine hears of collections that are left out. */
  boolean tellsOfSuspended() {
    return true;
  }

  /** Whether a collection is left out until its copy begins, also where its table accepts rows. */
  boolean staysSuspended() {
    return true;
  }

  boolean commitsWhileSuspended() {
    return false;
  }

  /** Whether a transaction that makes the tables incomplete leaves the commit point as it is. */
  boolean keepsCommitPoint() {
    return false;
  }

  Begun begin(World world, SimStore store) {
    return store.raise();
  }

  long lastSequence(World world, SimSinkServer sink) {
    return sink.sequence();
  }

  private static Outcome withReadAt(Outcome.Rows rows, long readAt) {
    return new Outcome.Rows(
        rows.rows(), rows.count(), rows.last(), rows.complete(), readAt, rows.bytes());
  }

  /** What a plain comparison with the bound finds: nothing of another type. */
  private static Outcome bracketed(Chunk chunk, Outcome.Rows found, Keys keys) {
    BsonValue bound = chunk.span().after() != null ? chunk.span().after() : chunk.span().from();
    if (bound == null) {
      return found;
    }
    int first = keys.number(bound, 0);
    List<Row> rows = new ArrayList<>();
    for (Row row : found.rows()) {
      if (keys.sameBracket(first, keys.number(row.id()))) {
        rows.add(row);
      }
    }
    if (rows.size() == found.count()) {
      return found;
    }
    BsonValue last = rows.isEmpty() ? null : rows.getLast().document().toDocument().get("_id");
    return new Outcome.Rows(rows, rows.size(), last, true, found.readAt(), 0);
  }
}
