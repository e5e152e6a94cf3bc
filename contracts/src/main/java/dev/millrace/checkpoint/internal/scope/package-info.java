/**
 * Reads what a checkpoint records about the replicated collections and the rules for their
 * documents. These texts decide about snapshots, owners and private fields.
 *
 * <p>Start at {@code StoredScope} for the format. {@code RowRules} tells whether the rules of one
 * collection have changed.
 */
package dev.millrace.checkpoint.internal.scope;
