package dev.millrace.model;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;

/**
 * The snapshot progress in a {@link Checkpoint}. It is written together with the position, so a
 * stored position always shows which snapshots were still pending.
 *
 * @param active whether the pipeline takes snapshots; if not, all other fields are empty
 * @param revision increases whenever this state changes; of two states at the same position, the
 *     one with the higher revision is newer
 * @param listed whether the followed collections were listed; false again when they have changed,
 *     or after changes were lost
 * @param collections the progress of each known collection
 * @param barrier the earliest cluster time that a {@link CommitPoint} may have: that of the latest
 *     snapshot read, listing, or event that began or ended a snapshot. 0 if there never was a
 *     snapshot
 * @param committed the last commit point; 0 before the first
 * @param consistent whether the last commit point is still valid
 * @param edits an operator's changes to the running pipeline
 * @param keptBy the settings of the last start that keep rows whose documents no longer exist, such
 *     as {@code on_drop: keep}. They are stored so that a command that lacks the configuration file
 *     can respect them
 */
public record CopyState(
    boolean active,
    long revision,
    boolean listed,
    Map<Namespace, CollectionCopy> collections,
    long barrier,
    long committed,
    boolean consistent,
    Edits edits,
    Set<String> keptBy) {

  /**
   * The smallest nonzero {@code barrier}. It delays no commit point. Like any nonzero barrier, it
   * records that the target may have rows of collections that this state does not list.
   */
  private static final long EARLIEST = 1;

  /** The state of a pipeline that takes no snapshots. */
  public static final CopyState NONE =
      new CopyState(false, 0, false, Map.of(), 0, 0, false, Edits.NONE);

  /** The state of a new pipeline, which needs snapshots of all its collections. */
  public static final CopyState NEW =
      new CopyState(true, 0, false, Map.of(), 0, 0, false, Edits.NONE);

  public CopyState {
    collections = SnapshotProgressMap.of(collections);
    keptBy = Set.copyOf(keptBy);
  }

  /**
   * Creates a state with an empty {@code keptBy}: no setting keeps the rows of deleted documents.
   */
  public CopyState(
      boolean active,
      long revision,
      boolean listed,
      Map<Namespace, CollectionCopy> collections,
      long barrier,
      long committed,
      boolean consistent,
      Edits edits) {
    this(active, revision, listed, collections, barrier, committed, consistent, edits, Set.of());
  }

  /**
   * An operator's changes to a running pipeline, which apply on top of the configuration.
   *
   * @param added names or patterns that are followed in addition to the configured ones
   * @param removed names that are no longer followed
   * @param paused the collections whose snapshots are paused; {@code *} for all
   */
  public record Edits(
      NavigableSet<String> added, NavigableSet<String> removed, NavigableSet<String> paused) {
    public static final Edits NONE = new Edits(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());

    public Edits {
      added = Collections.unmodifiableNavigableSet(new TreeSet<>(added));
      removed = Collections.unmodifiableNavigableSet(new TreeSet<>(removed));
      paused = Collections.unmodifiableNavigableSet(new TreeSet<>(paused));
    }

    public boolean pauses(Namespace name) {
      return !paused.isEmpty()
          && (paused.contains("*")
              || paused.contains(name.collection())
              || paused.contains(name.toString()));
    }

    public boolean isEmpty() {
      return added.isEmpty() && removed.isEmpty() && paused.isEmpty();
    }
  }

  /**
   * As {@link #NEW}, for a target that already has rows.
   *
   * @param found the collections of those rows, as far as they are known
   */
  public static CopyState over(Set<Namespace> found) {
    if (found.isEmpty()) {
      return NEW;
    }
    Map<Namespace, CollectionCopy> left = new TreeMap<>();
    found.forEach(name -> left.put(name, CollectionCopy.found()));
    return new CopyState(true, 0, false, left, EARLIEST, 0, false, Edits.NONE);
  }

  /**
   * The earliest cluster time at which the collection's latest snapshot reads, that is, the {@code
   * since} of its {@code Generation}; 0 if it has none.
   */
  public long since(Namespace name) {
    CollectionCopy copy = collections.get(name);
    return copy == null ? ClusterTime.NONE : copy.generation().since();
  }

  /** Returns the state after changes were lost: all collections need a new snapshot. */
  public CopyState lost() {
    Map<Namespace, CollectionCopy> restarted = new TreeMap<>();
    collections.forEach((name, copy) -> {
      if (copy.isFound()) {
        // Keep the entry: nothing else records that the target has rows of this collection.
        restarted.put(name, copy);
      } else if (copy.status() != CollectionCopy.Status.NOT_COPYABLE
          && copy.status() != CollectionCopy.Status.LEFT) {
        restarted.put(name, copy.again());
      }
    });
    long marked = ClusterTime.later(barrier, EARLIEST);
    return new CopyState(
        true, revision + 1, false, restarted, marked, committed, consistent, edits, keptBy);
  }

  /**
   * Schedules new snapshots of these collections, because the target has lost their rows. It
   * affects only collections whose snapshot is pending or complete.
   */
  public CopyState again(Set<Namespace> names) {
    Map<Namespace, CollectionCopy> changed = new TreeMap<>(collections);
    changed.replaceAll((name, copy) ->
        names.contains(name) && (copy.isPending() || copy.status() == CollectionCopy.Status.DONE)
            ? copy.refilled()
            : copy);
    return new CopyState(
        active, revision + 1, listed, changed, barrier, committed, consistent, edits, keptBy);
  }

  /** Returns this state with these collections added or replaced. */
  public CopyState updating(Map<Namespace, CollectionCopy> changes) {
    Map<Namespace, CollectionCopy> changed = new TreeMap<>(collections);
    changed.putAll(changes);
    return changed.equals(collections)
        ? this
        : new CopyState(
            active, revision + 1, listed, changed, barrier, committed, consistent, edits, keptBy);
  }

  /** Returns this state with another {@link #keptBy}. */
  public CopyState keeping(Set<String> settings) {
    return settings.equals(keptBy)
        ? this
        : new CopyState(
            active,
            revision + 1,
            listed,
            collections,
            barrier,
            committed,
            consistent,
            edits,
            settings);
  }

  /** Returns a state that requires a new listing, because the followed collections have changed. */
  public CopyState unlisted() {
    return new CopyState(
        active, revision + 1, false, collections, barrier, committed, consistent, edits, keptBy);
  }

  /** Returns this state with other collections, and the same revision. */
  public CopyState with(Map<Namespace, CollectionCopy> others) {
    return new CopyState(
        active, revision, listed, others, barrier, committed, consistent, edits, keptBy);
  }

  public boolean isAnyPending() {
    return active && (!listed || SnapshotProgressMap.of(collections).isAnyPending());
  }

  /**
   * Whether a followed collection is suspended, so that the target lacks changes although the
   * position has passed them.
   *
   * @param suspended the collections whose changes the target skips
   */
  public boolean isMissingAny(Set<Namespace> suspended) {
    return suspended.stream()
        .map(collections::get)
        .anyMatch(it -> it == null || it.isPending() || it.status() == CollectionCopy.Status.DONE);
  }

  BsonDocument toDocument() {

    BsonDocument document =
        new BsonDocument("revision", new BsonInt64(revision))
            .append("listed", BsonBoolean.valueOf(listed))
            .append("barrier", new BsonTimestamp(barrier))
            .append("committed", new BsonTimestamp(committed))
            .append("consistent", BsonBoolean.valueOf(consistent))
            .append("collections", SnapshotProgressMap.of(collections).toDocument());
    if (!edits.isEmpty()) {
      document.append(
          "edits",
          new BsonDocument("added", texts(edits.added()))
              .append("removed", texts(edits.removed()))
              .append("paused", texts(edits.paused())));
    }
    if (!keptBy.isEmpty()) {
      document.append("kept_by", texts(new TreeSet<>(keptBy)));
    }
    return document;
  }

  static CopyState of(BsonDocument document) {

    BsonDocument edits = document.getDocument("edits", new BsonDocument());
    return new CopyState(
        true,
        document.getNumber("revision").longValue(),
        document.getBoolean("listed").getValue(),
        SnapshotProgressMap.ofDocument(document.getDocument("collections")),
        document.getTimestamp("barrier").getValue(),
        document.getTimestamp("committed").getValue(),
        document.getBoolean("consistent").getValue(),
        new Edits(texts(edits, "added"), texts(edits, "removed"), texts(edits, "paused")),
        texts(document, "kept_by"));
  }

  private static BsonArray texts(NavigableSet<String> texts) {
    BsonArray array = new BsonArray();
    texts.forEach(text -> array.add(new BsonString(text)));
    return array;
  }

  private static NavigableSet<String> texts(BsonDocument document, String name) {
    NavigableSet<String> texts = new TreeSet<>();
    document.getArray(name, new BsonArray()).forEach(text -> texts.add(text.asString().getValue()));
    return texts;
  }
}
