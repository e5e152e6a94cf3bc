package dev.millrace.targets.crate.tables;

/**
 * The version of a stored row and CrateDB's change counters for it, as a query returned them.
 *
 * @param sequence its {@code _seq_no}
 * @param term its {@code _primary_term}; a conditional write compares both to detect a change
 */
public record StoredRow(String version, long sequence, long term) {}
