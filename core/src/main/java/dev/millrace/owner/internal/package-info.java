/**
 * Gives each table one <em>owner</em>: the only pipeline that may change it. A table here is also a
 * MongoDB collection, a search index or a topic.
 *
 * <p>The target stores a {@link dev.millrace.owner.internal.Claim} for each table, and a {@link
 * dev.millrace.owner.internal.Writer} for each pipeline. It supplies only their {@link
 * dev.millrace.owner.internal.OwnerStore storage}. Start reading at {@link
 * dev.millrace.owner.internal.Ownership}.
 */
package dev.millrace.owner.internal;
