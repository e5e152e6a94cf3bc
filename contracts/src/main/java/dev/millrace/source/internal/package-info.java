/**
 * Limits how fast snapshots and comparisons read the source.
 *
 * <p>Start at {@code ScanLimiter}, which keeps several sources within one limit. {@code ScanBudget}
 * decides when the next read may begin, and how large it may be.
 */
package dev.millrace.source.internal;
