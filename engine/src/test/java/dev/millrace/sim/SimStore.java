package dev.millrace.sim;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/** Where terms and checkpoints are kept: in the simulated deployment itself, or elsewhere. */
final class SimStore {
  private final World world;
  private final boolean inTheSource;
  private final List<Late> onTheWay = new ArrayList<>();

  /** How often anything was written: each write of a position follows one that it knows. */
  private long writes;

  /** How often it refused access. */
  private int refusals;

  private Term term = Term.NONE;
  private @Nullable Checkpoint checkpoint;

  /**
   * A write that was given up, and may still come.
   *
   * @param isInTime its condition, asked when it does
   */
  private record Late(String what, BooleanSupplier isInTime, Runnable write) {}

  SimStore(World world, boolean inTheSource) {
    this.world = world;
    this.inTheSource = inTheSource;
  }

  int refusals() {
    return refusals;
  }

  private void logIn() {
    refusals += world.chaos.refuses(Chaos.Server.STORE) ? 1 : 0;
    world.chaos.logIn(Chaos.Server.STORE);
  }

  private boolean hasMajority() {
    return !inTheSource || world.mongo.hasMajority();
  }

  Term term() {
    return term;
  }

  Optional<Checkpoint> checkpoint() {
    Checkpoint stored = checkpoint;
    return stored == null ? Optional.empty() : Optional.of(Checkpoint.of(stored.toDocument()));
  }

  /** Somebody dropped it, with all that it knew. */
  void lose() {
    term = Term.NONE;
    checkpoint = null;
  }

  CheckpointStore open(Instance instance) {
    return new Connection(instance);
  }

  private Optional<BsonTimestamp> written() {
    writes++;
    return inTheSource
        ? Optional.of(new BsonTimestamp(world.mongo.majorityWrite()))
        : Optional.empty();
  }

  /** Raises the term, and says what was there. */
  CheckpointStore.Begun raise() {
    term = term.next();
    written();
    return new CheckpointStore.Begun(term, checkpoint());
  }

  /**
   * A write that was given up comes, and changes nothing where it is too late for it.
   *
   * @return false when there is none
   */
  boolean lateArrival() {
    if (onTheWay.isEmpty() || !hasMajority()) {
      return false;
    }
    Late late = onTheWay.remove(world.random.nextInt(onTheWay.size()));
    boolean isInTime = late.isInTime().getAsBoolean();
    world.trace.say(() -> "  late, " + late.what() + (isInTime ? "" : ": refused"));
    if (isInTime) {
      late.write().run();
    }
    return true;
  }

  void loseLateWrites() {
    onTheWay.clear();
  }

  private Optional<BsonTimestamp> write(Checkpoint next) {
    if (world.mutant.losesStart(checkpoint == null)) {
      return Optional.empty();
    }
    world.auditor.replaces(checkpoint, next);
    checkpoint = next;
    Optional<BsonTimestamp> when = written();
    world.auditor.durable(next, "store");
    return when;
  }

  private boolean isOfThisTerm(Checkpoint next) {
    return next.term().equals(term) || !world.mutant.checksTermOfCheckpoint();
  }

  private MillraceException lost(Term mine) {
    world.trace.say(() -> world.who() + " is told that term " + mine + " is over");
    return Failure.fenced("term " + term + " has begun", term);
  }

  private final class Connection implements CheckpointStore {
    private final Instance instance;
    private boolean closed;

    Connection(Instance instance) {
      this.instance = instance;
    }

    @Override
    public Begun begin(Holder holder) {
      world.baton.pause("begin");
      Term before = term;
      failBefore(
          "begin",
          new Late("a term of " + instance, () -> term.equals(before), SimStore.this::raise));
      Begun begun = world.mutant.begin(world, SimStore.this);
      world.trace.say(() -> world.who() + " begins term " + begun.term());
      world.baton.pause("begun");
      failAfter("begin");
      return begun;
    }

    @Override
    public Begun resume(Term mine) {
      world.baton.pause("resume");
      failBefore("resume", null);
      if (!mine.equals(term)) {
        throw lost(mine);
      }
      writes++;
      Begun begun = new Begun(mine, checkpoint());
      world.trace.say(() -> world.who() + " resumes term " + mine);
      world.baton.pause("resumed");
      return begun;
    }

    @Override
    public Optional<BsonTimestamp> save(Checkpoint next) {
      if (closed) {
        // Nothing is sent, and so nothing comes late.
        throw failed("save on a closed connection");
      }
      if (!hasMajority() && !world.mutant.waitsForMajority()) {
        return Optional.of(new BsonTimestamp(world.mongo.now()));
      }
      long before = writes;
      world.baton.pause("save");
      failBefore(
          "save",
          new Late(
              "a checkpoint of " + instance,
              () -> isOfThisTerm(next) && (writes == before || !world.mutant.followsItsWrite()),
              () -> write(next)));
      if (!isOfThisTerm(next)) {
        throw lost(next.term());
      }
      world.trace.say(() -> world.who() + " saves");
      Optional<BsonTimestamp> when = write(next);
      world.baton.pause("saved");
      failAfter("save");
      return when;
    }

    private void failBefore(String what, @Nullable Late late) {
      logIn();
      boolean isConfirmed = !inTheSource || world.mongo.awaitMajority(world.baton);
      if (closed || !isConfirmed || world.chaos.storeFails()) {
        if (late != null && world.chaos.storeIsLate()) {
          onTheWay.add(late);
        }
        throw isConfirmed ? failed(what + " did not happen") : SimMongo.noMajority();
      }
    }

    private void failAfter(String what) {
      if (world.chaos.storeFails()) {
        throw failed(what + " happened, and nobody was told");
      }
    }

    private MillraceException failed(String what) {
      world.trace.say(() -> world.who() + " fault of the store: " + what);
      return Failure.transientFailure("MR-STORE", what, null);
    }

    @Override
    public Optional<Stored> read() {
      world.baton.pause("read state");
      logIn();
      return term.equals(Term.NONE)
          ? Optional.empty()
          : Optional.of(new Stored(term, checkpoint(), Optional.empty()));
    }

    @Override
    public void release(Term mine) {}

    @Override
    public void close() {
      closed = true;
    }

    @Override
    public String toString() {
      return "store of " + instance;
    }
  }
}
