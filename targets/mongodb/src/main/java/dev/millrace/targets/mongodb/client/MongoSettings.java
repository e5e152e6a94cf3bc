package dev.millrace.targets.mongodb.client;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of {@code MongoTarget}, which describes each one, for its subpackages. They cannot
 * use that record, because it depends on them.
 */
public record MongoSettings(
    Secret uri,
    Secret source,
    Map<String, String> namespaces,
    String database,
    DefinitionScope definitions,
    MisfitPolicy misfits,
    DocumentRules altered,
    Optional<String> wayBackOf) {
  /** The value of {@code sink.type}. */
  public static final String TYPE = "mongodb";

  /** The collection that has one state document for each pipeline. */
  public Namespace states() {
    return statesIn(database);
  }

  public static Namespace statesIn(String ownDatabase) {
    return new Namespace(ownDatabase, "state");
  }
}
