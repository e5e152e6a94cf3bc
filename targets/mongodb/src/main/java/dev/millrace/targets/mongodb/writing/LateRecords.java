package dev.millrace.targets.mongodb.writing;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.state.StateDocument;
import dev.millrace.targets.mongodb.state.WrittenCollections;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;

/**
 * Adds to the list of written collections those that no batch's transaction could record.
 *
 * @param written the stored list of the collections that the pipeline has written to
 * @param state the pipeline's state in the target, which shows whether this instance may write
 * @param suspensions the collections whose changes are skipped after an error
 */
public record LateRecords(
    TargetClient target,
    TargetCollections collections,
    WrittenCollections written,
    StateDocument state,
    Suspensions suspensions) {

  /**
   * Adds to {@link WrittenCollections} the collections that have received documents but are not
   * listed there. Earlier versions of Millrace did not list a collection after its rename to
   * another database.
   */
  public void recordDelivered(CopyState snapshots) {
    snapshots
        .collections()
        .forEach((source, it) -> {
          if (it.status() == CollectionCopy.Status.DONE
              && it.hasDelivered()
              && !suspensions.contains(source)) {
            recordIfMissing(source);
          }
        });
  }

  /** Records the target collection, if there is one, as the pipeline's own. */
  void recordIfMissing(Namespace source) {
    if (!written.has(source)) {
      Namespace targetName = collections.nameOf(source);
      collections
          .listedIfAllowed(targetName.database())
          .map(listed -> listed.get(targetName))
          .ifPresent(uuid -> record(source, uuid));
    }
  }

  /**
   * Stores that the pipeline writes this source collection to the target collection with this UUID.
   */
  void record(Namespace source, BsonBinary uuid) {
    Map<Namespace, Optional<BsonBinary>> entry = Map.of(source, Optional.of(uuid));
    target.inTransaction(
        "writing to",
        session -> {
          state.requireWriter(session);
          written.save(session, entry);
          return true;
        });
    written.committed(entry);
  }
}
