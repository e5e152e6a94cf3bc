package dev.millrace.views.remembered;

import dev.millrace.model.ClusterTime;
import dev.millrace.source.CopyPlan.Snapshot;
import dev.millrace.views.query.AffectedRowsUnknownException;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import dev.millrace.views.remembered.RememberedView.State;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link RememberedView} current, by parts or by reading it whole, and passes on the rows
 * that differ. It reads nothing while earlier differences wait, so that their delivery ends.
 */
public final class RememberedWork implements ViewWork {
  private final RememberedView rows;
  private final @Nullable Parts parts;
  private final @Nullable Duration interval;
  private final ViewRules rules;
  private final Consumer<String> reportWholeRead;

  /** The events that only a whole read can account for. */
  private KeyChanges forWhole = new KeyChanges();

  /** The time of the oldest event whose rows were read, but not all passed on. */
  private long deliveringSince = KeyChanges.NONE_OPEN;

  /**
   * @param parts null for a view that is always read whole
   * @param interval how often to read without an event; null for never
   * @param reportWholeRead gets the reason why the parts do not suffice
   */
  public RememberedWork(
      RememberedView rows,
      @Nullable Parts parts,
      @Nullable Duration interval,
      ViewRules rules,
      Consumer<String> reportWholeRead) {
    this.rows = rows;
    this.parts = parts;
    this.interval = interval;
    this.rules = rules;
    this.reportWholeRead = reportWholeRead;
  }

  @Override
  public boolean takesChanges() {
    return parts == null ? forWhole.isEmpty() || isWholeDue() : parts.takesKeys();
  }

  @Override
  public boolean isDue() {
    return rows.hasChanges()
        || (parts != null && parts.isDue())
        || isWholeDue()
        || (!forWhole.isEmpty() && !ClusterTime.isAfter(forWhole.since, rows.covers()));
  }

  private boolean isWholeDue() {
    return forWhole.isEmpty()
        ? interval != null && rows.needsChanges() && rows.hasPausedFor(interval)
        : rows.hasPausedFor(rules.shortestPause()) || (parts != null && parts.endsPause());
  }

  @Override
  public Result step(KeyChanges changes, long streamTime) {
    State state = rows.requireReadsAfter(streamTime);
    if (state == State.CURRENT) {
      add(changes);
      long openBefore = KeyChanges.earlier(changes.since, openSince());
      forgetCoveredEvents();
      if (!rows.hasChanges()) {
        state = read(streamTime);
      }
      deliveringSince = openBefore;
    }
    if (state != State.CURRENT) {
      // The snapshot will read the view after all these events.
      forgetAllEvents();
    }
    List<RowChange> changed = rows.takeChanges();
    deliveringSince = rows.hasChanges() ? deliveringSince : KeyChanges.NONE_OPEN;
    // A page of a snapshot can still be on its way with an older state. The engine skips its row
    // only if this change has a later time.
    return new Result(changed, rows.servedAt() + 1, neededSnapshot(state));
  }

  private Snapshot neededSnapshot(State state) {
    if (state == State.OUTDATED) {
      return Snapshot.NEW;
    }
    return rows.isContinued() ? Snapshot.NONE : rules.snapshotOfRememberedView();
  }

  private void add(KeyChanges changes) {
    if (!ClusterTime.isAfter(changes.until, rows.covers())) {
      return;
    }
    changes.since = ClusterTime.later(changes.since, rows.covers() + 1);
    boolean awaitsWhole = ClusterTime.isAfter(forWhole.until, rows.covers());
    if (parts != null
        && changes.affectsAllBecause == null
        && !(awaitsWhole && parts.needsEveryChange())) {
      parts.add(changes);
    } else {
      needWhole(
          changes.since, changes.until, Objects.requireNonNullElse(changes.affectsAllBecause, ""));
    }
  }

  private void needWhole(long since, long until, String reason) {
    forWhole.noteEvent(since);
    forWhole.noteEvent(until);
    if (parts != null) {
      reportWholeRead.accept(reason);
    }
  }

  /** A snapshot may have read the view meanwhile. */
  private void forgetCoveredEvents() {
    if (ClusterTime.isAfter(forWhole.until, rows.covers())) {
      forWhole.since = ClusterTime.later(forWhole.since, rows.covers() + 1);
    } else {
      forWhole = new KeyChanges();
    }
  }

  private void forgetAllEvents() {
    forWhole = new KeyChanges();
    Optional.ofNullable(parts).ifPresent(Parts::clear);
  }

  private State read(long streamTime) {
    if (isWholeDue()) {
      forgetAllEvents();
      return rows.readAgain();
    }
    if (parts != null && parts.isDue()) {
      try {
        rows.update(parts::step);
      } catch (AffectedRowsUnknownException e) {
        needWhole(parts.openSince(), streamTime, e.reason());
        parts.clear();
      }
    }
    return State.CURRENT;
  }

  @Override
  public long openSince() {
    long ofParts = parts == null ? KeyChanges.NONE_OPEN : parts.openSince();
    return KeyChanges.earlier(KeyChanges.earlier(forWhole.since, deliveringSince), ofParts);
  }
}
