package dev.millrace.internal.time;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Divides the time of a pipeline's delivering thread among the {@link Activity activities}. That
 * thread waits deep inside the source, so the code that waits finds the clock through the thread.
 * It is read for each batch and each wait, never for each change. Thread-safe.
 */
public final class ActivityClock {
  private static final ThreadLocal<@Nullable ActivityClock> OF_THREAD = new ThreadLocal<>();

  private final LongSupplier nanoClock;
  private final Map<Activity, Long> totalNanos = new EnumMap<>(Activity.class);
  private RecentTimes<Activity> recent;

  /** The thread of an earlier start can outlive its pipeline, and must not count. */
  private @Nullable Thread measured;

  private Activity current = Activity.CONVERTING;
  private long sinceNanos;

  public ActivityClock(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.recent = new RecentTimes<>(nanoClock);
  }

  /** Runs the work on this thread. All its time that is not in {@link #during} is converting. */
  public void measure(Runnable work) {
    begin();
    OF_THREAD.set(this);
    try {
      work.run();
    } finally {
      OF_THREAD.remove();
      end();
    }
  }

  private synchronized void begin() {
    measured = Thread.currentThread();
    recent = new RecentTimes<>(nanoClock);
    current = Activity.CONVERTING;
    sinceNanos = nanoClock.getAsLong();
  }

  private synchronized void end() {
    if (Thread.currentThread().equals(measured)) {
      book();
      measured = null;
    }
  }

  /** A wait that may be interrupted. */
  public interface Wait<E extends Exception> {
    void run() throws E;
  }

  /** Counts the wait for this activity. On a thread that is not measured, it only runs. */
  public static <E extends Exception> void during(Activity activity, Wait<E> wait) throws E {
    Activity before = enter(activity);
    try {
      wait.run();
    } finally {
      enter(before);
    }
  }

  /** As {@link #during}, for a call with a result. */
  public static <T> T call(Activity activity, Supplier<T> call) {
    Activity before = enter(activity);
    try {
      return call.get();
    } finally {
      enter(before);
    }
  }

  private static Activity enter(Activity next) {
    ActivityClock clock = OF_THREAD.get();
    return clock == null ? next : clock.switchTo(next);
  }

  private synchronized Activity switchTo(Activity next) {
    Activity before = current;
    if (Thread.currentThread().equals(measured)) {
      book();
      current = next;
    }
    return before;
  }

  private void book() {
    if (measured != null) {
      long now = nanoClock.getAsLong();
      totalNanos.merge(current, now - sinceNanos, Long::sum);
      recent.add(current, now - sinceNanos);
      sinceNanos = now;
    }
  }

  /** The time in this activity over all starts, including a wait that has not ended. */
  public synchronized double totalSeconds(Activity activity) {
    book();
    return totalNanos.getOrDefault(activity, 0L) / 1e9;
  }

  /** The fractions of the last 15 to 30 s; empty while the pipeline does not run. */
  public synchronized Map<Activity, Double> recentShares() {
    book();
    return measured == null ? Map.of() : recent.shares();
  }
}
