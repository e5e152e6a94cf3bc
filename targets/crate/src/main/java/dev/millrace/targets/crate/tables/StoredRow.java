package dev.millrace.targets.crate.tables;

/**
 * The current state of a stored row, whether or not it is refreshed.
 *
 * @param sequence its {@code _seq_no}
 * @param term its {@code _primary_term}; a conditional write compares both to detect a change
 */
public record StoredRow(String version, long sequence, long term) {}
