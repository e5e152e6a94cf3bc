package dev.millrace.source.mongo.internal.scan;

import com.mongodb.client.MongoClient;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.internal.scan.ScannedServer.Identity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Guards against another server at the same address. A scan removes the rows that the server lacks,
 * which is right only if they came from it. Thread-safe.
 */
public final class SameServer {
  private final ScannedServer server;
  private final MongoSourceOptions options;
  private final AtomicBoolean hadCollections = new AtomicBoolean();

  /**
   * @param server the one that a start has found
   */
  public SameServer(ScannedServer server, MongoSourceOptions options) {
    this.server = server;
    this.options = options;
  }

  /** Throws if the checkpoint's rows may be from another server. */
  public void refuseOther(MongoClient client, Checkpoint stored) {
    Identity identity = server.comparedWith(stored.deployment(), client);
    Map<Namespace, CollectionCopy> copied = new HashMap<>(stored.copy().collections());
    copied.values().removeIf(it -> !it.isPending() && it.status() != CollectionCopy.Status.DONE);
    if (identity == Identity.SAME || (copied.isEmpty() && stored.copy().active())) {
      return;
    }
    Map<Namespace, UUID> existing = new ScanCatalog(client, options, false).existing();
    boolean hasName = copied.keySet().stream().anyMatch(existing::containsKey);
    Set<UUID> uuids = new HashSet<>(existing.values());
    // Only a random UUID is the server's own; others are made from names.
    boolean hasUuid =
        copied.values().stream()
            .map(CollectionCopy::uuid)
            .anyMatch(uuid -> uuid != null && uuid.version() == 4 && uuids.contains(uuid));
    if (!hasUuid && (identity == Identity.OTHER || !hasName)) {
      throw Failure.fatal(
          "MR-POSITION-FOREIGN",
          identity == Identity.OTHER
              ? "a scan would DELETE the rows of the target, because they are from another MongoDB server than the one that the URI connects to"
              : "a scan would DELETE all rows of the target, because the server has none of their collections, and may be another one than before");
    }
  }

  /** Whether the id has changed since the start or, without one, all collections have vanished. */
  public boolean mayHaveChanged(MongoClient client, ScannedServer now) {
    if (!now.id().isEmpty() || !server.id().isEmpty()) {
      return !now.id().equals(server.id());
    }
    boolean hasCollections = !new ScanCatalog(client, options, false).existing().isEmpty();
    return hadCollections.getAndSet(hasCollections) && !hasCollections;
  }
}
