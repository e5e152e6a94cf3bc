package dev.millrace.verify;

import dev.millrace.internal.log.LogContext;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lends views of one target to threads, each view to one at a time. Thread-safe. */
final class TableViews implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableViews.class);

  private final TableView first;
  private final BlockingQueue<TableView> idle = new LinkedBlockingQueue<>();
  private final List<TableView> further = new ArrayList<>();
  private boolean closed;

  /**
   * @param first the caller closes it
   */
  TableViews(TableView first) {
    this.first = first;
    idle.add(first);
  }

  /** Opens further views in the background. A target may refuse them, or make them wait. */
  void growTo(int count) {
    Thread.ofPlatform()
        .daemon()
        .name("millrace-verify-connect")
        .start(
            LogContext.inherited(() -> {
              try {
                for (int i = 1; i < count; i++) {
                  first.another().ifPresent(this::add);
                }
              } catch (RuntimeException e) {
                LOG.debug("the comparison continues with fewer connections", e);
              }
            }));
  }

  private void add(TableView view) {
    synchronized (this) {
      if (closed) {
        view.close();
        return;
      }
      further.add(view);
    }
    // A view may connect only at its first use.
    view.collections();
    idle.add(view);
  }

  /** Waits for a view. */
  <T> T with(Function<TableView, T> work) {
    TableView view;
    try {
      view = idle.take();
    } catch (InterruptedException e) {
      throw Workers.interrupted(e);
    }
    try {
      return work.apply(view);
    } finally {
      idle.add(view);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    further.forEach(TableView::close);
  }
}
