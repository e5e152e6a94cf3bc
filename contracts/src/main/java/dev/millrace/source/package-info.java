/**
 * The interfaces through which the engine reads MongoDB, and the settings that select what it
 * reads.
 *
 * <p>Start at {@code SourceOpener}. It opens a {@code Source}, which is a change stream, and a
 * {@code CopySource}, which reads existing documents for snapshots.
 */
package dev.millrace.source;
