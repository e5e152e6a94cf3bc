/**
 * The types that users give their columns, and the parsers for their values. A target supplies the
 * conversions.
 */
package dev.millrace.writer.columns.internal.types;
