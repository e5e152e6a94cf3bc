/**
 * Deletes Millrace's own records of a pipeline. {@link dev.millrace.removal.internal.Removal} has
 * the rule, and each target supplies its {@link dev.millrace.removal.internal.TargetRecords}.
 */
package dev.millrace.removal.internal;
