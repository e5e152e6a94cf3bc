package dev.millrace.writer;

import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.writer.batch.StoredSuspensions;
import dev.millrace.writer.storage.Records;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps track of the suspended collections in a storage without transactions. A new snapshot can
 * repair the table of such a collection.
 *
 * <p>The superclass ends a suspension when that snapshot begins. That is unsafe here, because the
 * checkpoint is saved later and elsewhere: a crash in between would leave no record that the table
 * needs a snapshot. So this class keeps the suspension stored until the snapshot is complete, and a
 * restart begins the snapshot again.
 */
final class RecordedSuspensions extends StoredSuspensions<Records, RuntimeException> {
  /** Millrace's own records in the target, which include the suspensions. */
  private final Records records;

  /** The suspended collections whose snapshot has begun, and whose changes are written again. */
  private final Set<Namespace> inSnapshot = ConcurrentHashMap.newKeySet();

  RecordedSuspensions(Records records) {
    this.records = records;
  }

  @Override
  protected void store(Records destination, Namespace collection, @Nullable Suspension suspension) {
    destination.writeSuspension(collection, suspension);
  }

  @Override
  public boolean skips(Namespace collection) {
    return contains(collection) && !inSnapshot.contains(collection);
  }

  /**
   * Lets changes be written again, if the snapshot's cluster time, {@code since}, is late enough to
   * cover the skipped changes.
   */
  @Override
  protected void beginSnapshot(Namespace collection, long since) {
    if (contains(collection) && isRepairedBySnapshot(collection, since)) {
      inSnapshot.add(collection);
    }
  }

  @Override
  protected void endSnapshot(Namespace collection) {
    end(collection);
    inSnapshot.remove(collection);
  }

  /** Transfers a suspension to the collection's new name. */
  @Override
  protected void move(Namespace from, Namespace to) {
    renamed(from, to);
    storeAtOnce(to);
  }

  /**
   * Stores a collection's new suspension now instead of at the end of the batch, so that a crash
   * during the batch cannot lose it.
   */
  void storeAtOnce(Namespace collection) {
    inSnapshot.remove(collection);
    saveIn(records);
    committed();
  }

  @Override
  public void committed() {
    super.committed();
    inSnapshot.removeIf(it -> !contains(it));
  }

  /** Returns why each collection is suspended, except if its snapshot has already begun. */
  @Override
  public Map<Namespace, Reason> reasons() {
    Map<Namespace, Reason> reasons = super.reasons();
    reasons.keySet().removeAll(inSnapshot);
    return reasons;
  }
}
