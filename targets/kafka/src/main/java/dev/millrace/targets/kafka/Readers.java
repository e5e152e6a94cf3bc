package dev.millrace.targets.kafka;

import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/** Opens a reader when one is needed, which is rare. For one thread, but for {@link #end}. */
final class Readers {
  private final Clients clients;
  private final Admin admin;
  private volatile Optional<TopicReader> open = Optional.empty();
  private volatile boolean ended;

  Readers(Clients clients, Admin admin) {
    this.clients = clients;
    this.admin = admin;
  }

  /** What is done with a reader. */
  interface Use<T> {
    T apply(TopicReader reader) throws ExecutionException, InterruptedException;
  }

  <T> T with(Use<T> use) throws ExecutionException, InterruptedException {
    try (TopicReader reader = new TopicReader(clients, admin)) {
      open = Optional.of(reader);
      if (ended) {
        reader.wakeUp();
      }
      return use.apply(reader);
    } finally {
      open = Optional.empty();
    }
  }

  /** As {@link TopicReader#takeProgress}, for the reader that is open. */
  boolean takeProgress() {
    return open.filter(TopicReader::takeProgress).isPresent();
  }

  /** Has whoever reads fail at once; any thread. */
  void end() {
    ended = true;
    open.ifPresent(TopicReader::wakeUp);
  }
}
