package dev.millrace.table;

import java.util.Optional;

/**
 * A column or child table that the settings ask for, but that does not exist.
 *
 * @param name a description for messages, such as {@code column price}
 * @param advice what the user must do; empty if the next write of a row restores it
 */
public record MissingPart(String name, Optional<String> advice) {}
