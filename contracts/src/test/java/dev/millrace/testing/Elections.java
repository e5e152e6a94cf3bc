package dev.millrace.testing;

import dev.millrace.ha.Leadership;
import dev.millrace.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A leadership that a test gives and takes. */
public final class Elections implements Leadership {
  private final BlockingQueue<Term> wins = new LinkedBlockingQueue<>();

  /** This instance leads from now on, until {@link Term#lose}. */
  public Term win() {
    Term term = new Term();
    wins.add(term);
    return term;
  }

  /** Lets a further supervisor find this leadership. */
  public void stillLeads(Term term) {
    wins.add(term);
  }

  @Override
  public Lead await() throws InterruptedException {
    return wins.take();
  }

  @Override
  public String waitingFor() {
    return "the test";
  }

  @Override
  public void close() {}

  public static final class Term implements Lead {
    private final List<Runnable> actions = new ArrayList<>();
    private boolean lost;

    /** Asked for each parcel, before it is sent. */
    public volatile Runnable beforeConfirm = () -> {};

    public void lose() {
      List<Runnable> told;
      synchronized (this) {
        lost = true;
        told = List.copyOf(actions);
      }
      told.forEach(Runnable::run);
    }

    @Override
    public synchronized boolean held() {
      return !lost;
    }

    @Override
    public void confirm() {
      beforeConfirm.run();
      if (!held()) {
        throw Failure.fenced("lost");
      }
    }

    @Override
    public boolean prevails() {
      return held();
    }

    @Override
    public void leave() {
      lose();
    }

    @Override
    public void onLoss(Runnable action) {
      boolean now;
      synchronized (this) {
        actions.add(action);
        now = lost;
      }
      if (now) {
        action.run();
      }
    }
  }
}
