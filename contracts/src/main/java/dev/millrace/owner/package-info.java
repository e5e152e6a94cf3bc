/**
 * Gives each table one <em>owner</em>: the only pipeline that may change it. A table here is also a
 * MongoDB collection, a search index or a topic.
 *
 * <p>The target stores a {@link dev.millrace.owner.Claim} for each table, and a {@link
 * dev.millrace.owner.Writer} for each pipeline. It supplies only their {@link
 * dev.millrace.owner.OwnerStore storage}. Start reading at {@link dev.millrace.owner.Ownership}.
 */
package dev.millrace.owner;
