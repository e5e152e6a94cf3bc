package dev.millrace.targets.kafka.client;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/**
 * Opens a topic reader for each use, because reads are rare. Other threads may call only {@link
 * #shutDown} and {@code takeProgress}.
 */
public final class TopicReaders {
  private final Clients clients;
  private final Admin admin;
  private volatile Optional<TopicReader> open = Optional.empty();
  private volatile boolean isShutDown;

  public TopicReaders(Clients clients, Admin admin) {
    this.clients = clients;
    this.admin = admin;
  }

  public interface ReadAction<T> {
    T apply(TopicReader reader) throws ExecutionException, InterruptedException;
  }

  public <T> T with(ReadAction<T> action) throws ExecutionException, InterruptedException {
    try (TopicReader reader = new TopicReader(clients, admin)) {
      open = Optional.of(reader);
      if (isShutDown) {
        reader.wakeUp();
      }
      return action.apply(reader);
    } finally {
      open = Optional.empty();
    }
  }

  /** Whether the open reader, if any, has received records since the last call. */
  public boolean takeProgress() {
    return open.filter(TopicReader::takeProgress).isPresent();
  }

  /** Makes the current read and all later ones fail immediately. Thread-safe. */
  public void shutDown() {
    isShutDown = true;
    open.ifPresent(TopicReader::wakeUp);
  }
}
