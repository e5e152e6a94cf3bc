package dev.millrace.views.remembered;

import com.mongodb.client.MongoClient;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.views.plan.View;
import dev.millrace.views.query.ResolvedViews;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@link RememberedView}s of one start, and the connection that reads them. Thread-safe. */
public final class RememberedViews implements AutoCloseable {
  /** A {@code $group} or a {@code $sort} answers only after it has read all its documents. */
  private static final Duration LONGEST_READ = Duration.ofHours(2);

  /** How long a restart waits for running queries, to keep the copies of their views. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  /** A frozen copy, with the snapshot time that its start found, and that start's positions. */
  private record Kept(RememberedView rows, long snapshotTime, Position first, Position last) {
    /** Whether the checkpoint shows that the table has only rows of this copy. */
    boolean fits(CollectionCopy snapshot, Position resumed) {
      long since = snapshot.generation().since();
      return snapshot.status() == CollectionCopy.Status.DONE
          && (rows.isContinued() || ClusterTime.isAfter(since, snapshotTime))
          && !ClusterTime.isAfter(since, rows.servedAt())
          && resumed.compareTo(first) >= 0
          && resumed.compareTo(last) <= 0;
    }
  }

  private final Map<Namespace, Kept> kept = new HashMap<>();
  private final ResolvedViews views;
  private final ViewRules rules;
  private final boolean isFollowed;
  private final Map<Namespace, RememberedView> opened = new HashMap<>();
  private @Nullable MongoClient client;
  private boolean isClosed;

  /**
   * @param isFollowed whether a {@code ViewSource} keeps them current, and takes the changed rows
   */
  public RememberedViews(ResolvedViews views, ViewRules rules, boolean isFollowed) {
    this.views = views;
    this.rules = rules;
    this.isFollowed = isFollowed;
  }

  public synchronized RememberedView of(View view) {
    if (isClosed) {
      throw MongoFailures.closed("reading view " + view.name(), null);
    }
    MongoClient patient =
        client != null
            ? client
            : MongoClients.connect(views.options().uri(), LONGEST_READ.plusMinutes(1));
    client = patient;
    return opened.computeIfAbsent(
        view.name(),
        name ->
            new RememberedView(
                view, new WholeRead(view, views, patient, LONGEST_READ, rules), rules, isFollowed));
  }

  /** Sets the current copies aside, so that they outlast {@link #close}. */
  public synchronized void keepForRestart(CopyState atStart, Position first, Position last) {
    if (isClosed) {
      return;
    }
    isClosed = true;
    long deadline = System.nanoTime() + LONGEST_WAIT.toNanos();
    opened.forEach((name, rows) -> {
      if (rows.freeze(deadline - System.nanoTime())) {
        kept.put(name, new Kept(rows, atStart.since(name), first, last));
      }
    });
    opened.keySet().removeAll(kept.keySet());
  }

  /** Passes on each kept copy that fits the checkpoint of the next start. */
  public synchronized void passTo(RememberedViews next, CopyState stored, Position resumed) {
    kept.forEach((name, it) -> {
      RememberedView successor = next.opened.get(name);
      CollectionCopy snapshot = stored.collections().get(name);
      if (successor != null && snapshot != null && it.fits(snapshot, resumed)) {
        successor.continueFrom(it.rows(), resumed);
      }
    });
  }

  /** Closes the copies that were set aside, and that no start has taken. */
  public synchronized void discardKept() {
    kept.values().forEach(it -> it.rows().close());
    kept.clear();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    Optional.ofNullable(client).ifPresent(MongoClient::close);
    opened.values().forEach(RememberedView::close);
  }
}
