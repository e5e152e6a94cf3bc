package dev.millrace.targets.iceberg.storage;

import org.apache.hadoop.conf.Configuration;

/**
 * Carries the shared clients to each {@link TableFileIO}. Glue's catalog passes on no other object.
 */
public final class StorageConfiguration extends Configuration {
  private final StorageClients storage;

  public StorageConfiguration(StorageClients storage) {
    super(false);
    this.storage = storage;
  }

  StorageClients storage() {
    return storage;
  }
}
