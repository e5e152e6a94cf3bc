package dev.millrace.targets.crate.tables;

/**
 * The current state of a stored row, whether or not it is refreshed.
 *
 * @param sequence its {@code _seq_no}. A conditional write compares this and {@code _primary_term}
 */
public record StoredRow(String version, long sequence, long term) {}
