package dev.millrace.sim;

import dev.millrace.ha.Leadership.Lead;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Failure;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which instance is to run the pipeline, and which ones believe that they are. Where elections are
 * held there is one leader at most; whoever was deposed hears of it later, and leads on until then.
 * Where none are held every instance leads, and the last to come takes the pipeline.
 */
final class SimElections {
  private static final long FOREVER = Long.MAX_VALUE;

  private final World world;
  private final boolean areHeld;
  private final Map<Instance, Won> believed = new HashMap<>();
  private @Nullable Won last;

  SimElections(World world, boolean areHeld) {
    this.world = world;
    this.areHeld = areHeld;
  }

  boolean areHeld() {
    return areHeld;
  }

  /** Whether it is this instance that is to run the pipeline, whoever else believes so. */
  boolean isLeader(Instance instance) {
    Won won = last;
    return won != null && won.instance == instance;
  }

  /** This instance leads from now on, and hears of it as soon as it runs. */
  void elect(Instance instance) {
    depose();
    Won won = new Won(instance);
    last = won;
    if (areHeld) {
      world.trace.say(() -> "  ELECTED " + instance);
      world.baton.spawn("voter", instance.life, won::attend);
    }
  }

  /** Nobody leads: the votes are split. */
  void depose() {
    if (areHeld && !world.kind.outlivesItsWriter()) {
      // Nobody votes so soon after a leader was confirmed: sinks that refuse nobody rely on it.
      world.baton.await(
          "votes", () -> world.instances().stream().noneMatch(Instance::isSending), FOREVER);
    }
    last = null;
  }

  /** Waits until an instance leads, as far as it knows. */
  Lead await(Instance instance) {
    if (!areHeld) {
      return SoloLeadership.LEAD;
    }
    world.baton.await("waiting to lead", () -> isHeldBy(instance), FOREVER);
    return Objects.requireNonNull(believed.get(instance));
  }

  private boolean isHeldBy(Instance instance) {
    Won won = believed.get(instance);
    return won != null && won.held();
  }

  /** One election, as the instance that won it knows of it. */
  private final class Won implements Lead {
    private final Instance instance;
    private boolean lost;

    Won(Instance instance) {
      this.instance = instance;
    }

    /** What the instance hears of the others, while it runs at all. */
    private void attend() {
      if (last != this) {
        return;
      }
      Won before = believed.put(instance, this);
      if (before != null) {
        before.lose();
      }
      world.baton.await("leading", () -> last != this, FOREVER);
      long late = world.random.nextInt(3) == 0 ? 5_000_000_000L : 300_000_000L;
      world.baton.await("deposed", () -> lost, world.random.nextLong(late));
      lose();
    }

    private void lose() {
      if (!lost) {
        world.trace.say(() -> world.who() + " hears that it leads no more");
        lost = true;
      }
    }

    @Override
    public boolean held() {
      return !lost;
    }

    @Override
    public void confirm() {
      if (world.mutant.confirmsLeaders() && !prevails()) {
        throw Failure.fenced("this instance leads no more");
      }
    }

    /** The others say so only of who was elected last; anybody else waits until it hears of it. */
    @Override
    public boolean prevails() {
      world.baton.await("asking who leads", () -> lost || last == this, FOREVER);
      return !lost;
    }

    @Override
    public void leave() {
      throw new UnsupportedOperationException("all instances are of one version");
    }

    @Override
    public void onLoss(Runnable action) {
      throw new UnsupportedOperationException("whoever waits asks whether it is held");
    }
  }
}
