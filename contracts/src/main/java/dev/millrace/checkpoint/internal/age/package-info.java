/**
 * Computes up to which time each table has all changes, and so how old its data is.
 *
 * <p>Start at {@code TableTime}, which derives that time for one table from a checkpoint. {@code
 * Freshness} has the times of all tables.
 */
package dev.millrace.checkpoint.internal.age;
