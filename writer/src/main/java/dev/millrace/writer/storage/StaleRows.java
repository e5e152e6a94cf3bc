package dev.millrace.writer.storage;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the <em>stale</em> rows of a table: those whose documents no longer exist. A snapshot
 * writes every existing document again, so rows that are still older than the snapshot at its end
 * are stale. After a collection is dropped, all rows from before the drop are stale.
 *
 * @param version the {@linkplain TableStorage version} of the snapshot or drop. Rows with a lower
 *     version, or none, are stale. With soft deletes, a stale row gets this version when it is
 *     marked as deleted
 * @param includesVersion whether rows of exactly this version are stale
 * @param spared the keys of rows that must stay despite an old version. Their documents still
 *     exist, but the table has rejected their latest state
 */
public record StaleRows(String version, boolean includesVersion, Set<String> spared) {
  public boolean includes(String key, @Nullable String storedVersion) {
    int order = storedVersion == null ? -1 : storedVersion.compareTo(version);
    return (order < 0 || (order == 0 && includesVersion)) && !spared.contains(key);
  }
}
