package dev.millrace.sim;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.sim.SimSinkServer.Request;
import dev.millrace.table.internal.EarlyRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Transactions on side connections, which commit snapshot rows before their batch: PostgreSQL. */
final class SimSideWrites {
  private final World world;

  /** Transactions that hold their lock on the state, and whose COMMIT is in the network. */
  private final List<Commit> underWay = new ArrayList<>();

  private int fences;

  private record Commit(Item.Row row, Request batch) {}

  SimSideWrites(World world) {
    this.world = world;
  }

  /**
   * Writes some rows of a batch, and returns what its own transaction must still write.
   *
   * @param stored the checkpoint of the sink's previous batch
   * @param isConnected whether the sink is still open
   */
  Request write(Request batch, Checkpoint stored, BooleanSupplier isConnected) {
    world.sink.check(batch.through().term());
    // A fence ends the batch's transaction, because it needs the same lock.
    int begunAt = fences;
    BooleanSupplier isBatchOpen = () -> fences == begunAt && isConnected.getAsBoolean();
    EarlyRows early = new EarlyRows(stored, batch.through());
    List<Item> left = new ArrayList<>();
    for (Item item : batch.items()) {
      if (!(item instanceof Item.Row row
          && mayBeEarly(row, early)
          && wrote(new Commit(row, batch), isBatchOpen))) {
        left.add(item);
      }
    }
    return new Request(
        left, batch.through(), batch.expected(), batch.from(), batch.after(), batch.resumed());
  }

  private boolean mayBeEarly(Item.Row row, EarlyRows early) {
    return row.isCopied()
        && !row.isRenewed()
        && !world.chaos.isUnwritable(row.namespace())
        && !world.sink.suspended().containsKey(row.namespace())
        && early.continuesSnapshot(row.namespace())
        && (early.covers(row.version().time()) || is(Mutant.SIDE_AHEAD_OF_POSITION));
  }

  private boolean wrote(Commit commit, BooleanSupplier isBatchOpen) {
    // Sometimes long enough for another leader to take over and deliver.
    world.baton.await("side begins", () -> false, fails() ? 2_000_000_000L : 1);
    if (fails()) {
      // A pooler has chosen another server, with the same term and checkpoint.
      return is(Mutant.SIDE_ON_ANY_SERVER);
    }
    if (!isBatchOpen.getAsBoolean() && !is(Mutant.SIDE_WITHOUT_BATCH)) {
      return false;
    }
    underWay.add(commit);
    if (is(Mutant.BATCH_BEFORE_SIDE)) {
      return true;
    }
    world.baton.pause("side commits");
    if (fails() || !underWay.remove(commit)) {
      throw Failure.transientFailure("MR-SINK", "a side connection was lost", null);
    }
    apply(commit);
    world.baton.pause("side has committed");
    return true;
  }

  /** A fence waits for the side transactions, or ends them. */
  void fence() {
    fences++;
    while (!underWay.isEmpty() && !is(Mutant.SIDE_WITHOUT_LOCK)) {
      lateArrival();
    }
  }

  /** A COMMIT arrives, or is lost. */
  void lateArrival() {
    if (!underWay.isEmpty()) {
      Commit commit = underWay.remove(world.random.nextInt(underWay.size()));
      if (world.random.nextInt(3) > 0) {
        apply(commit);
      }
    }
  }

  private void apply(Commit commit) {
    world.trace.say(() -> "  on a side connection:");
    world.sink.write(commit.row(), commit.batch());
    world.auditor.early(commit.row());
  }

  private boolean fails() {
    return world.chaos.isOn() && world.random.nextInt(6) == 0;
  }

  private boolean is(Mutant mutant) {
    return world.mutant == mutant;
  }
}
