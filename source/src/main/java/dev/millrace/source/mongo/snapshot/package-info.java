/**
 * Lists collections, splits them into ranges of ids, and reads their existing documents for
 * snapshots.
 *
 * <p>Start at {@code MongoSnapshotSource}. The engine decides what to read, and merges the result
 * with the change stream.
 */
package dev.millrace.source.mongo.snapshot;
