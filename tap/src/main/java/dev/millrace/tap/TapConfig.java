package dev.millrace.tap;

import dev.millrace.settings.Secret;
import dev.millrace.source.Secondaries;
import java.util.Optional;

/**
 * The tap's settings.
 *
 * @param login the database that the user authenticates against
 * @param databaseInNames whether streams are named {@code database_collection} at the target
 * @param describing which streams get a schema with all their fields
 * @param secondaries the reads that go to secondaries
 * @param directUri connects only to the one host in the config; empty unless {@code uri} looks for
 *     the other members
 * @param namesDifferInTapMongodb whether tap-mongodb would ignore the request for {@code
 *     databaseInNames}
 */
public record TapConfig(
    Secret uri,
    Optional<String> login,
    boolean databaseInNames,
    Describing describing,
    Secondaries secondaries,
    Optional<Secret> directUri,
    boolean namesDifferInTapMongodb) {
  public TapConfig(
      Secret uri,
      Optional<String> login,
      boolean databaseInNames,
      Describing describing,
      Secondaries secondaries) {
    this(uri, login, databaseInNames, describing, secondaries, Optional.empty(), false);
  }

  TapConfig connectingTo(Secret other) {
    return new TapConfig(
        other,
        login,
        databaseInNames,
        describing,
        secondaries,
        Optional.empty(),
        namesDifferInTapMongodb);
  }
}
