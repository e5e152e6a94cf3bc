package dev.millrace.sim;

import dev.millrace.engine.CopyRequest;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.bson.BsonValue;

/**
 * One run: writers, faults, crashes and operators while Millrace copies, and then an end in peace.
 */
final class Simulation {
  private static final long PEACE_NANOS = 400_000_000_000L;
  private static final int MOST_WAITING = 3;

  /** What came of a run. */
  record Result(long steps, int commits, long rowsCopied) {}

  private final World world;
  private final SplittableRandom random;
  private final Writers writers;

  /** Those that live on, and are not to run the pipeline. */
  private final List<Running> others = new ArrayList<>();

  private final double crashes;
  private final double takeOvers;
  private final double standstills;
  private final double stepDowns;
  private final double operators;
  private final double outages;
  private int losses;
  private int writesLeft;
  private Running running;

  private Simulation(World world) {
    this.world = world;
    this.random = world.random;
    this.writers = new Writers(world.mongo, random);
    this.crashes = oneOf(0, .02, .06);
    this.takeOvers = oneOf(0, .02, .08);
    this.standstills = oneOf(0, .02, .08);
    this.stepDowns = oneOf(0, 0, .03);
    this.operators = oneOf(0, 0, .05);
    this.outages = oneOf(0, 0, .1);
    // What a sink has of a collection that no state ever told of cannot be found after a loss.
    boolean mayLose = world.kind.keepsCheckpoint && random.nextInt(4) == 0;
    this.losses = mayLose ? 1 + random.nextInt(2) : 0;
    this.writesLeft = 10 + random.nextInt(50);
    writers.before();
    this.running = new Running(world, world.newInstance());
  }

  private double oneOf(double... values) {
    return values[random.nextInt(values.length)];
  }

  /**
   * Runs one seed.
   *
   * @throws Violation where something was not as it must be
   */
  static Result run(long seed, SinkKind kind, Mutant mutant, Trace trace) {
    return run(seed, kind, mutant, trace, world -> {});
  }

  /** The same in a world that {@code setUp} has changed. */
  static Result run(long seed, SinkKind kind, Mutant mutant, Trace trace, Consumer<World> setUp) {
    World world = new World(seed, kind, mutant, trace);
    setUp.accept(world);
    Simulation simulation = new Simulation(world);
    world.trace.say(
        () -> "seed " + seed + ", " + kind + ", " + mutant.words() + ", " + world.variations);
    world.baton.spawn("world", null, simulation::happen);
    simulation.running.start();
    world.baton.run();
    return new Result(world.baton.steps(), world.auditor.commits(), world.rowsCopied);
  }

  private void happen() {
    world.elections.elect(running.instance);
    while (writesLeft > 0) {
      turn();
      seeThatOneLeads();
      if (random.nextInt(6) == 0) {
        world.baton.await("waiting", () -> false, random.nextLong(300_000_000L));
      } else {
        world.baton.pause("turn");
      }
    }
    world.chaos.off();
    world.mongo.hasMajority(true);
    end();
    world.baton.end();
  }

  private void turn() {
    SimMongo mongo = world.mongo;
    if (random.nextDouble() < outages) {
      beginOrEndOutage();
    }
    if (world.emptiesTables && random.nextInt(12) == 0) {
      stopAndEmptyTable();
    }
    if (world.rejectsOften && random.nextInt(6) == 0) {
      breakOrRepairTable();
    }
    double choice = random.nextDouble();
    if (choice < .35) {
      writers.write();
      writesLeft--;
    } else if (choice < .4) {
      mongo.noop();
    } else if (choice < .65) {
      mongo.majorityTo(mongo.majority() + random.nextLong(mongo.now() - mongo.majority() + 1));
    } else if (choice < .7) {
      lateArrival();
    } else if (choice < .73) {
      mongo.forgetSnapshotsBefore(mongo.majority() - random.nextInt(8));
    } else if (choice < .75) {
      world.baton.shuffleWeights();
    } else if (choice < .76) {
      Namespace namespace = World.NAMES.get(random.nextInt(World.NAMES.size()));
      world.chaos.unreadable(namespace, random.nextInt(3) == 0);
    } else if (choice < .77 && losses > 0) {
      losses--;
      mongo.forgetBefore(mongo.majority());
    } else if (choice < .78 && world.kind.suspends()) {
      Namespace namespace = World.NAMES.get(random.nextInt(World.NAMES.size()));
      world.chaos.unwritable(namespace, random.nextInt(3) == 0);
    } else {
      disturb(random.nextDouble());
    }
  }

  private void stopAndEmptyTable() {
    world.mongo.majorityTo(world.mongo.now());
    // Sometimes long enough for the snapshots to end.
    world.baton.await("waiting", () -> false, random.nextLong(1_500_000_000L));
    others.forEach(old -> world.baton.kill(old.instance.life));
    others.clear();
    world.baton.kill(running.instance.life);
    // A checkpoint from before cannot know of the empty table, but would be compared with it.
    world.store.loseLateWrites();
    world.sink.empty(random.nextBoolean() ? World.A : World.B);
    if (random.nextBoolean()) {
      writers.write();
    }
    running = successor();
    world.elections.elect(running.instance);
  }

  private void breakOrRepairTable() {
    world.chaos.unwritable(random.nextBoolean() ? World.A : World.B, random.nextBoolean());
    world.mongo.majorityTo(world.mongo.now());
    // Long enough for snapshots and pauses to end.
    world.baton.await("waiting", () -> false, random.nextLong(3_000_000_000L));
  }

  /** Rights are taken away and given back; so are members of the replica set. */
  private void beginOrEndOutage() {
    List<Chaos.Server> servers = List.of(Chaos.Server.values());
    int which = random.nextInt(servers.size() + 1);
    if (which == servers.size()) {
      world.mongo.hasMajority(!world.mongo.hasMajority());
    } else {
      Chaos.Server server = servers.get(which);
      world.chaos.toggleAccess(server);
      world.trace.say(() ->
          "  " + server + (world.chaos.refuses(server) ? " REFUSES ACCESS" : " grants access"));
    }
    if (random.nextInt(3) == 0) {
      // Long enough for what waits to give up.
      world.baton.await("outage", () -> false, random.nextLong(30_000_000_000L));
    }
  }

  private void disturb(double choice) {
    if (choice < crashes) {
      crash();
    } else if (choice < crashes + takeOvers) {
      takeOver();
    } else if (choice < crashes + takeOvers + stepDowns) {
      world.mongo.stepDown();
    } else if (choice < crashes + takeOvers + stepDowns + operators) {
      running.request(anyRequest());
    } else if (choice < crashes + takeOvers + stepDowns + operators + standstills) {
      standStill();
    } else if (!others.isEmpty() && random.nextInt(40) == 0) {
      Running old = others.remove(random.nextInt(others.size()));
      world.baton.kill(old.instance.life);
    }
  }

  private void lateArrival() {
    if (random.nextInt(3) == 0) {
      world.store.lateArrival();
    } else {
      world.sink.lateArrival();
    }
  }

  /** As a machine that sleeps: it does not know what went on meanwhile when it wakes. */
  private void standStill() {
    world.trace.say(() -> "  " + running.instance + " STANDS STILL");
    world.baton.standStill(running.instance.life, random.nextLong(3_000_000_000L));
    if (random.nextBoolean()) {
      takeOver();
    }
  }

  private void crash() {
    world.trace.say(() -> "  CRASH of " + running.instance);
    world.baton.kill(running.instance.life);
    running = successor();
    world.elections.elect(running.instance);
  }

  /** Another instance takes the pipeline while this one lives on. */
  private void takeOver() {
    if (!world.elections.areHeld() && !world.kind.outlivesItsWriter()) {
      crash();
      return;
    }
    if (world.elections.areHeld() && random.nextInt(3) == 0) {
      world.elections.depose();
    } else {
      replace();
    }
  }

  private void replace() {
    world.trace.say(() -> "  TAKE-OVER from " + running.instance);
    Running next = successor();
    others.add(running);
    running = next;
    world.elections.elect(running.instance);
  }

  /** One of those that wait to lead, or another process. */
  private Running successor() {
    if (world.elections.areHeld() && random.nextInt(MOST_WAITING) < others.size()) {
      return others.remove(random.nextInt(others.size()));
    }
    Running next = new Running(world, world.newInstance());
    next.start();
    return next;
  }

  /** Where one stopped a person starts another; where the votes were split they are cast again. */
  private void seeThatOneLeads() {
    boolean isSplit = !world.elections.isLeader(running.instance);
    if (running.isFinished() || (isSplit && random.nextInt(20) == 0)) {
      replace();
    } else if (isSplit && random.nextInt(20) == 0) {
      world.elections.elect(running.instance);
    }
  }

  private CopyRequest anyRequest() {
    List<String> names = List.of(World.NAMES.get(random.nextInt(World.NAMES.size())).toString());
    return switch (random.nextInt(10)) {
      case 0, 1 -> new CopyRequest.Add(names);
      case 2 -> new CopyRequest.Remove(names);
      case 3 -> new CopyRequest.Again(random.nextBoolean() ? names : List.of(), world.isArchive());
      case 4 -> new CopyRequest.Pause(random.nextBoolean() ? names : List.of());
      case 5 -> new CopyRequest.Resume(random.nextBoolean() ? names : List.of());
      case 6 -> new CopyRequest.Reload();
      default -> anyRenewal();
    };
  }

  private CopyRequest anyRenewal() {
    List<BsonValue> ids = new ArrayList<>();
    for (int key = 0; key < world.mongo.keys.count(); key++) {
      if (random.nextBoolean()) {
        ids.add(world.mongo.keys.anySpelling(key, random));
      }
    }
    return new CopyRequest.Renew(World.NAMES.get(random.nextInt(World.NAMES.size())), ids);
  }

  /** Nothing goes wrong any more: the sink must come to be as the source, and be said to be. */
  private void end() {
    world.trace.say(() -> "  PEACE");
    long until = world.baton.nanos() + PEACE_NANOS;
    long resumeAt = 0;
    for (int turn = 0; !isSettled(turn); turn++) {
      if (world.baton.nanos() > until) {
        throw new Violation("no end: " + whyNot() + "; " + running.view());
      }
      if (world.baton.nanos() >= resumeAt) {
        running.request(new CopyRequest.Resume(List.of()));
        resumeAt = world.baton.nanos() + 5_000_000_000L;
      }
      if (turn == 20) {
        others.forEach(old -> world.baton.kill(old.instance.life));
        others.clear();
      }
      if (turn % 10 == 0) {
        world.mongo.noop();
      }
      seeThatOneLeads();
      lateArrival();
      world.mongo.majorityTo(world.mongo.now());
      world.baton.await("waiting", () -> false, 100_000_000L);
    }
  }

  private boolean isSettled(int turn) {
    Long published = world.auditor.published();
    return turn > 20 && published != null && published >= lastChange() && difference().isEmpty();
  }

  private String difference() {
    String difference = world.auditor.difference();
    return difference == null ? "" : difference;
  }

  private long lastChange() {
    List<Op> oplog = world.mongo.oplog();
    for (int n = oplog.size() - 1; n >= 0; n--) {
      if (world.isFollowed(oplog.get(n))) {
        return oplog.get(n).time();
      }
    }
    return 0;
  }

  private String whyNot() {
    Long published = world.auditor.published();
    return (published == null ? "no commit point holds" : "committed " + Trace.time(published))
        + " of "
        + Trace.time(lastChange())
        + "; "
        + difference();
  }
}
