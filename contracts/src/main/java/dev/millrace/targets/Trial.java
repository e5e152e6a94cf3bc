package dev.millrace.targets;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sample writes with which {@code millrace check} tests a target. The target rolls them back.
 *
 * @param stored the state in the checkpoint store
 * @param documents one of each collection, as a snapshot would read it
 */
public record Trial(String pipeline, Optional<Stored> stored, List<Change.Read> documents) {
  /** An arbitrary position: no stream is opened at it. */
  private static final Position ANY_POSITION = Position.of("8200000001000000012B0229296E04");

  /** The trial ends after this many errors, because each requires a new sink. */
  private static final int MAX_ERRORS = 5;

  public Trial {
    documents = List.copyOf(documents);
  }

  /**
   * Fences the target and writes each document in a batch of its own.
   *
   * @param within opens a sink, passes it to the callback that it receives, and rolls back all
   *     writes; called again after an error, for the remaining documents
   * @return the problems; empty if all documents were written
   */
  public List<Finding> run(Consumer<Consumer<Sink>> within) {
    List<Finding> errors = new ArrayList<>();
    Deque<Change.Read> left = new ArrayDeque<>(documents);
    boolean again = true;
    while (again && errors.size() < MAX_ERRORS) {
      int before = left.size();
      try {
        within.accept(sink -> write(sink, left, errors));
        again = false;
      } catch (MillraceException e) {
        errors.add(Finding.fault(e.failure()));
        // Continue with the remaining documents, which may reveal further problems. Stop if the
        // error came before any document was tried.
        again = left.size() < before && !left.isEmpty();
      }
    }
    return errors;
  }

  private void write(Sink sink, Deque<Change.Read> left, List<Finding> errors) {
    Term term = stored.map(Stored::term).orElse(Term.NONE).next();
    Checkpoint checkpoint =
        sink.fence(term, stored.flatMap(Stored::checkpoint))
            .map(it -> it.in(term))
            .orElseGet(() -> Checkpoint.initial(ANY_POSITION, term));
    while (!left.isEmpty()) {
      Parcel batch = sink.newParcel();
      batch.add(left.removeFirst());
      checkpoint = batch.send(checkpoint).await();
    }
    sink.parts()
        .suspended()
        .forEach((name, reason) ->
            errors.add(
                Warning.of(
                        "MR-CHECK-WRITE",
                        "documents of {collection} cannot be written: {}",
                        name,
                        Phrase.about(name, reason.toString()))
                    .finding(Finding.Level.FAULT)));
  }
}
