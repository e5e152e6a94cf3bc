/** Reads and writes the {@code millrace_…} tables, in which Millrace keeps its own records. */
package dev.millrace.sql.state;
