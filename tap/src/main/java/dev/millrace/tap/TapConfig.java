package dev.millrace.tap;

import dev.millrace.settings.Secret;
import dev.millrace.source.Secondaries;
import java.util.Optional;

/**
 * The tap's settings.
 *
 * @param login the database that the user authenticates against
 * @param databaseInNames whether streams are named {@code database_collection} at the target
 * @param everyField whether schemas describe all fields, also those with plain JSON types
 * @param secondaries the reads that go to secondaries
 */
public record TapConfig(
    Secret uri,
    Optional<String> login,
    boolean databaseInNames,
    boolean everyField,
    Secondaries secondaries) {}
