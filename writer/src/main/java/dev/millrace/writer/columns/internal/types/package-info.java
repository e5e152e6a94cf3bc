/** The types that users give their columns, for which a target supplies the conversions. */
package dev.millrace.writer.columns.internal.types;
