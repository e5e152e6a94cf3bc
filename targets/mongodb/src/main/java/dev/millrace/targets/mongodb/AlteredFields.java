package dev.millrace.targets.mongodb;

import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import dev.millrace.targets.mongodb.client.DocumentRules;

/**
 * The masking, filters and projections by which the target's documents differ from the source's.
 *
 * @param deployment whether the rules name collections with their database
 */
public record AlteredFields(PrivateFields privateFields, Subset subset, boolean deployment) {
  static final AlteredFields NONE = new AlteredFields(PrivateFields.NONE, Subset.ALL, false);

  DocumentRules rules() {
    return new DocumentRules(privateFields, subset, deployment);
  }
}
