package dev.millrace.model.internal;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Tells which UUIDs of collections can identify a deployment. */
public final class CollectionUuids {
  /** The version that RFC 9562 leaves to applications. Views have version 3. */
  private static final int OF_NAME = 8;

  private CollectionUuids() {}

  /**
   * Whether the server has drawn this collection's UUID, so that only that server and its backups
   * have it. For views and for other products, Millrace makes one from the name.
   */
  public static boolean isUnique(UUID collection) {
    return collection.version() == 4;
  }

  /**
   * Returns a substitute for the UUID of a collection, of which the MongoDB user may see only the
   * name. It stays the same if the collection is replaced.
   */
  public static UUID ofName(String namespace) {
    UUID hash = UUID.nameUUIDFromBytes(namespace.getBytes(StandardCharsets.UTF_8));
    long withVersion = (hash.getMostSignificantBits() & ~0xF000L) | ((long) OF_NAME << 12);
    return new UUID(withVersion, hash.getLeastSignificantBits());
  }

  /** Whether this UUID certainly belongs to a collection, and not to a view or a time series. */
  public static boolean isOfCollection(UUID uuid) {
    return isUnique(uuid) || uuid.version() == OF_NAME;
  }
}
