/**
 * Helpers for targets with tables, which are not part of the API.
 *
 * <p>Start at {@code ExactValue}, {@code NullValue} and {@code FlattenedObject} for special values
 * of cells, or at {@code EarlyRows} for the snapshot rows that may be committed ahead of their
 * batch.
 */
package dev.millrace.table.internal;
