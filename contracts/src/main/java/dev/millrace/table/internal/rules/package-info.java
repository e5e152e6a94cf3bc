/**
 * Rules that several targets with tables must apply in the same way.
 *
 * <p>Start at {@code DropAction} for what happens to the rows of a dropped collection, or at {@code
 * ChangeClock} for the values of the column {@code changed_at}.
 */
package dev.millrace.table.internal.rules;
