package dev.millrace.writer.storage.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Serves a plugin whose own {@code Records} have no place for owners. Its claims last for one
 * connection, so only the catalog shows it the tables of other pipelines.
 */
public final class UnstoredOwners implements OwnerRecords {
  private final Map<String, Entry> byId = new HashMap<>();

  @Override
  public List<Entry> readAll() {
    return List.copyOf(byId.values());
  }

  @Override
  public void write(List<Entry> entries) {
    entries.forEach(it -> byId.put(it.id(), it));
  }

  @Override
  public void delete(String id) {
    byId.remove(id);
  }

  @Override
  public void watch(LongConsumer watcher) {}

  @Override
  public void withdrawCommitPoint(String pipeline, String reason) {}
}
