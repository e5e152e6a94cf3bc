package dev.millrace.model.internal;

import java.util.UUID;

/** Tells which UUIDs of collections can identify a deployment. */
public final class CollectionUuids {
  private CollectionUuids() {}

  /**
   * Whether the server has drawn this collection's UUID, so that only that server and its backups
   * have it. For views and for other products, Millrace makes one from the name.
   */
  public static boolean isUnique(UUID collection) {
    return collection.version() == 4;
  }
}
