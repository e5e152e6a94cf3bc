package dev.millrace.engine.pipeline;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes resources in reverse order, even if some of them fail to close. Thread-safe. */
final class ResourceStack implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ResourceStack.class);

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private boolean closed;

  /**
   * @throws IllegalStateException if this stack is closed; it then closes the resource too
   */
  <T extends AutoCloseable> T keep(T resource) {
    synchronized (this) {
      if (!closed) {
        open.push(resource);
        return resource;
      }
    }
    quietly(resource);
    throw new IllegalStateException("opened after the pipeline was closed");
  }

  @Override
  public void close() {
    Deque<AutoCloseable> all;
    synchronized (this) {
      closed = true;
      all = new ArrayDeque<>(open);
      open.clear();
    }
    all.forEach(ResourceStack::quietly);
  }

  private static void quietly(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception e) {
      // The error is harmless: no stored data depends on a clean close.
      LOG.debug("error while closing a connection", e);
    }
  }
}
