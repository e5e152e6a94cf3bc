package dev.millrace.engine;

import java.time.Instant;

/**
 * The changes of one collection that the target has stored.
 *
 * @param changes inserts, updates, replacements and deletes, without the documents of snapshots
 * @param last when the target stored the last one
 */
public record CollectionActivity(long changes, Instant last) {}
