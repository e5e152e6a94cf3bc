package dev.millrace.embedded;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import java.util.Optional;
import org.bson.BsonTimestamp;

/**
 * The checkpoint store for a program that stores positions together with its own data. A position
 * includes the term, so nothing else must be stored. Two instances that start at the same time may
 * get the same term.
 */
final class HandlerPositions implements CheckpointStore {
  private final HandlerThread handler;

  HandlerPositions(HandlerThread handler) {
    this.handler = handler;
  }

  @Override
  public Begun begin(Holder holder) {
    Optional<Checkpoint> last = handler.last();
    return new Begun(last.map(Checkpoint::term).orElse(Term.NONE).next(), last);
  }

  @Override
  public Begun resume(Term term) {
    Optional<Checkpoint> last = handler.last();
    last.map(Checkpoint::term)
        .filter(other -> other.compareTo(term) > 0)
        .ifPresent(other -> {
          throw Failure.fenced(
              "the last position was stored by another instance, which started later", other);
        });
    return new Begun(term, last);
  }

  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    handler.store(checkpoint);
    return Optional.empty();
  }

  @Override
  public Optional<Stored> read() {
    return handler.last().map(it -> new Stored(it.term(), Optional.of(it), Optional.empty()));
  }

  @Override
  public void release(Term term) {}

  @Override
  public void close() {}
}
