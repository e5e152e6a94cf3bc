package dev.millrace.source.mongo.scan;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.CollectionUuids;
import dev.millrace.model.internal.DeploymentId;
import dev.millrace.model.internal.DeploymentId.Sameness;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.RawBsonDocument;

/**
 * Checks that the source's address still leads to the same MongoDB server. A scan deletes the
 * target's rows whose documents the server lacks. If another server took over the address, the scan
 * would delete valid rows. Thread-safe.
 */
public final class SameServer {
  private final ScannedServer server;
  private final MongoSourceOptions options;

  /**
   * The UUIDs of the collections at the previous check. They are used only for a server without a
   * unique id.
   */
  private Set<UUID> lastCollections = Set.of();

  private boolean hadData;
  private boolean hasLostData;

  /**
   * @param server the server as it was when the pipeline started
   */
  public SameServer(ScannedServer server, MongoSourceOptions options) {
    this.server = server;
    this.options = options;
  }

  /**
   * Throws if the target's rows may come from another server than this one. The server is accepted
   * if it has the id that the checkpoint stores, or a collection with a stored UUID. If the server
   * ids cannot be compared, a collection with a stored name is enough. Any server is accepted if
   * snapshots are on and the checkpoint lists no replicated collection.
   */
  public void refuseOther(MongoClient client, Checkpoint stored) {
    Sameness byId = server.comparedWith(stored.deployment(), client);
    Map<Namespace, CollectionCopy> replicated = new HashMap<>(stored.copy().collections());
    replicated
        .values()
        .removeIf(it -> !it.isPending() && it.status() != CollectionCopy.Status.DONE);
    if (byId == Sameness.SAME || (replicated.isEmpty() && stored.copy().active())) {
      return;
    }
    Map<Namespace, UUID> existing = new ScanCatalog(client, options, false).existing();
    boolean hasStoredName = replicated.keySet().stream().anyMatch(existing::containsKey);
    Set<UUID> uuids = new HashSet<>(existing.values());
    boolean hasStoredUuid =
        replicated.values().stream()
            .map(CollectionCopy::uuid)
            .anyMatch(
                uuid -> uuid != null && CollectionUuids.isUnique(uuid) && uuids.contains(uuid));
    if (!hasStoredUuid && (byId == Sameness.OTHER || !hasStoredName)) {
      throw Failure.fatal(
          "MR-POSITION-FOREIGN",
          byId == Sameness.OTHER
              ? "a scan would DELETE the rows of the target, because they are from another MongoDB server than the one that the URI connects to, or its user and all its collections were created again"
              : "a scan would DELETE all rows of the target, because the server has none of their collections, and may be another one than before");
    }
  }

  /**
   * Whether the server's id has changed since the pipeline started. For a server without a unique
   * id, this is also true if all its data has vanished. The caller then restarts the pipeline, and
   * {@code refuseOther} decides whether it may continue.
   */
  public boolean mayHaveChanged(MongoClient client, ScannedServer now) {
    return !now.id().equals(server.id())
        || (!DeploymentId.parse(server.id()).isUnique() && hasLostData(client));
  }

  /**
   * Whether the server had data at one check, and none at the next. The result then stays true,
   * even if new documents arrive. The reason is that another thread may be about to remove rows,
   * and its check must fail too.
   */
  private synchronized boolean hasLostData(MongoClient client) {
    Map<Namespace, UUID> existing = new ScanCatalog(client, options, false).existing();
    boolean hasData =
        existing.values().stream()
                .filter(CollectionUuids::isUnique)
                .anyMatch(lastCollections::contains)
            || existing.keySet().stream()
                .filter(options.scope()::includes)
                .anyMatch(name -> mayHaveDocuments(client, name));
    hasLostData |= hadData && !hasData;
    hadData = hasData;
    lastCollections = Set.copyOf(existing.values());
    return hasLostData;
  }

  private static boolean mayHaveDocuments(MongoClient client, Namespace name) {
    try {
      return client
              .getDatabase(name.database())
              .getCollection(name.collection(), RawBsonDocument.class)
              .find()
              .projection(new BsonDocument("_id", new BsonInt32(1)))
              .first()
          != null;
    } catch (MongoCommandException unreadable) {
      // The scan of this collection reports the error, and deletes none of its rows.
      return true;
    }
  }
}
