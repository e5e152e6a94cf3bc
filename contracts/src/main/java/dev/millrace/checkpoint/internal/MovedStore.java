package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * A position in the target, of a pipeline that may have kept it in a file or in the source before.
 * If that earlier store has the pipeline, it stays current, because an earlier version of Millrace
 * or another configuration may still use it. Both stores count the same terms, so such a process
 * and this one fence each other. Otherwise the earlier store is only read, once.
 */
public final class MovedStore implements CheckpointStore, AuditStore {
  private final AdoptingStore target;
  private final CheckpointStore earlier;
  private final Supplier<Optional<Stored>> firstRead;
  private final Predicate<MillraceException> isDenial;

  /** Whether the earlier store has the pipeline; null until it was read. */
  private volatile @Nullable Boolean isPaired;

  /**
   * @param firstRead reads the earlier store. At a start, that is the first request to its server
   * @param isDenial whether an error of the earlier store means that the user may not read it
   */
  public MovedStore(
      AdoptingStore target,
      CheckpointStore earlier,
      Supplier<Optional<Stored>> firstRead,
      Predicate<MillraceException> isDenial) {
    this.target = target;
    this.earlier = earlier;
    this.firstRead = firstRead;
    this.isDenial = isDenial;
  }

  /** Returns the earlier store, if it has the pipeline. */
  private Optional<CheckpointStore> paired() {
    if (isPaired == null) {
      boolean found = findsPipeline();
      isPaired = found;
      if (!found) {
        earlier.close();
      }
    }
    return Boolean.TRUE.equals(isPaired) ? Optional.of(earlier) : Optional.empty();
  }

  private boolean findsPipeline() {
    try {
      // A removed pipeline leaves its term, and another program's token has none.
      return firstRead
          .get()
          .filter(it ->
              it.holder().isPresent()
                  || it.checkpoint().filter(one -> !one.term().equals(Term.NONE)).isPresent())
          .isPresent();
    } catch (MillraceException e) {
      // A new pipeline needs no right to the earlier store.
      if (!isDenial.test(e) || target.wasWrittenWithAnotherStore()) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public Begun begin(Holder holder) {
    Optional<Stored> before = paired().flatMap(CheckpointStore::read);
    if (before.isEmpty()) {
      return target.begin(holder);
    }
    Begun begun = target.beginAfter(before.get(), holder);
    Term reached;
    do {
      reached = earlier.begin(holder).term();
    } while (reached.compareTo(begun.term()) < 0);
    if (!reached.equals(begun.term())) {
      throw Failure.transientFailure(
          "MR-STATE-RACE", "another instance took over the pipeline at the same time", null);
    }
    return begun;
  }

  /** Two stores compare the terms in a separate request, because no operation covers both. */
  @Override
  public Begun beginAfterTerm(Term seen, Holder holder) {
    if (paired().isEmpty()) {
      return target.beginAfterTerm(seen, holder);
    }
    StoredStops.requireTerm(seen, read().map(Stored::term).orElse(Term.NONE));
    return begin(holder);
  }

  @Override
  public boolean keepsStops() {
    return target.keepsStops();
  }

  /** Does not contact the target, unless the earlier store denies access. */
  @Override
  public CheckpointStore keeperOfHolder() {
    return paired().orElse(target);
  }

  @Override
  public Begun resume(Term term) {
    paired().ifPresent(it -> it.resume(term));
    return target.resume(term);
  }

  /** The target comes first, so that only a restore makes its checkpoint the older one. */
  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    Optional<CheckpointStore> second = paired();
    target.save(checkpoint);
    return second.flatMap(it -> it.save(checkpoint));
  }

  @Override
  public Optional<Stored> read() {
    return paired().flatMap(CheckpointStore::read).map(target::readAfter).or(target::read);
  }

  @Override
  public boolean hasCostlySaves() {
    return target.hasCostlySaves();
  }

  @Override
  public Optional<Boolean> isOwnerConnected() {
    return target.isOwnerConnected();
  }

  @Override
  public void rehearse() {
    target.rehearse();
    paired().ifPresent(CheckpointStore::rehearse);
  }

  @Override
  public void deleteCheckpoint(Term term) {
    paired().ifPresent(it -> it.deleteCheckpoint(term));
    target.deleteCheckpoint(term);
  }

  /** Either store can be unreachable, and the other one should still learn of the end. */
  @Override
  public void release(Term term) {
    try {
      paired().ifPresent(it -> it.release(term));
    } finally {
      target.release(term);
    }
  }

  @Override
  public Optional<AuditStore> audit() {
    return Optional.of(this);
  }

  /** If both stores have a text, that of the store with the newer term counts. */
  @Override
  public Map<Namespace, String> readAudit() {
    Map<Namespace, String> texts = new HashMap<>();
    Stream.concat(paired().stream(), Stream.of(target))
        .sorted(Comparator.comparing(it -> it.read().map(Stored::term).orElse(Term.NONE)))
        .flatMap(it -> it.audit().stream())
        .forEach(it -> texts.putAll(it.readAudit()));
    return texts;
  }

  @Override
  public void saveAudit(Term term, Namespace collection, @Nullable String text) {
    Optional<CheckpointStore> second = paired();
    // A command also saves under a term that only the earlier store has, such as that of a stop.
    if (second.isEmpty()
        || target.read().filter(it -> it.term().compareTo(term) >= 0).isPresent()) {
      target.audit().ifPresent(it -> it.saveAudit(term, collection, text));
    }
    second.flatMap(CheckpointStore::audit).ifPresent(it -> it.saveAudit(term, collection, text));
  }

  @Override
  public void close() {
    try (earlier) {
      target.close();
    }
  }
}
