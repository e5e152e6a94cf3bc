package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.CheckpointStore.Holder;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/**
 * The two texts in which a checkpoint store keeps a {@link Holder}. A stop has the form of an owner
 * without an address, so a release that knows no stops sees an owner that does not answer, and
 * starts the pipeline. Iceberg stores this record as JSON, with the names of its components.
 */
public record StoredHolder(String instance, String address) {
  private static final String STOP_PREFIX = "stopped on request at ";

  public static StoredHolder of(Holder holder) {
    return switch (holder) {
      case Owner owner -> new StoredHolder(owner.instance(), owner.address());
      case StoredStop stop -> new StoredHolder(STOP_PREFIX + stop.time(), "");
    };
  }

  public Holder parse() {
    try {
      return instance.startsWith(STOP_PREFIX)
          ? new StoredStop(Instant.parse(instance.substring(STOP_PREFIX.length())))
          : new Owner(instance, address);
    } catch (DateTimeParseException e) {
      return new Owner(instance, address);
    }
  }
}
