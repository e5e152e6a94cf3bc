/**
 * What all targets with tables share: the conversion of documents to rows and columns, and the
 * interfaces for comparing tables with the source.
 *
 * <p>Start at {@code TableParcel}, a batch that converts changes to {@code TableStep}s for the
 * target to apply. {@code FieldRules} maps fields to columns, and {@code TableView} reads tables
 * for a comparison.
 */
package dev.millrace.table;
