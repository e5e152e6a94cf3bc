/**
 * Stores resume positions in the offsets of Kafka Connect.
 *
 * <p>The <em>catch-all task</em> follows all collections that no other task has.
 *
 * <p>A task cannot list its connector's offsets, so it looks them up by collection name: {@link
 * dev.millrace.connect.offsets.Pointer} leads to a {@link dev.millrace.connect.offsets.Run}, and
 * {@link dev.millrace.connect.offsets.Resumption} merges all runs that had collections of this
 * task.
 */
package dev.millrace.connect.offsets;
