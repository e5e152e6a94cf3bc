package dev.millrace.testing;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.KeyRange;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/** Makes successive checkpoints of a pipeline whose configuration names all its collections. */
public final class ChangingCheckpoints {
  private final Random random = new Random(1);
  private final Map<Namespace, CollectionCopy> collections = new TreeMap<>();
  private final Changes source;
  private final Term term;
  private String scope = "";
  private long revision;

  public ChangingCheckpoints(Changes source, Term term, int count) {
    this.source = source;
    this.term = term;
    resize(count);
  }

  /** The position and the commit point advance. */
  public Checkpoint next() {
    Position position =
        source
            .insert(new Namespace("shop", "orders"), BsonDocument.parse("{_id: 1}"))
            .event()
            .position();
    CopyState copy =
        new CopyState(
            true, ++revision, true, collections, 1, source.time(), true, CopyState.Edits.NONE);
    return Checkpoint.initial(position, term, "a deployment", scope).with(copy);
  }

  /** A collection that sorts before all others is created, gets its snapshot, and is dropped. */
  public List<Supplier<Checkpoint>> smallChanges() {
    Namespace name = new Namespace("shop", "added");
    CollectionCopy pending = CollectionCopy.pending(uuid(), source.generation(), false);
    List<KeyRange> half = List.of(KeyRange.ALL.through(new BsonInt32(5), false));
    return List.of(
        this::next,
        () -> with(name, pending),
        () -> with(name, pending.withRanges(half, 5)),
        () -> with(name, pending.done()),
        this::next,
        () -> {
          collections.remove(name);
          return next();
        });
  }

  private Checkpoint with(Namespace name, CollectionCopy copy) {
    collections.put(name, copy);
    return next();
  }

  /** Adds or removes random collections, and changes one. */
  public Checkpoint shuffled(int count) {
    resize(count);
    return count == 0
        ? next()
        : with(
            any(), copied().withStatus(CollectionCopy.Status.NOT_COPYABLE, Reason.other("$why")));
  }

  private void resize(int count) {
    while (collections.size() > count) {
      collections.remove(any());
    }
    while (collections.size() < count) {
      collections.put(new Namespace("shop", "c.\"ü'%" + random.nextInt(100_000)), copied());
    }
    scope = "$" + collections.keySet();
  }

  private Namespace any() {
    return List.copyOf(collections.keySet()).get(random.nextInt(collections.size()));
  }

  private CollectionCopy copied() {
    return CollectionCopy.empty(uuid(), source.generation());
  }

  private UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }
}
