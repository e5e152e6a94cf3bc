package dev.millrace.targets.mongodb.definitions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Names the definitions that only {@link DefinitionPlan.Phase#FINAL} adds. */
final class AwaitingCutover {
  private AwaitingCutover() {}

  /** Omits those that the user has already given the target collection. */
  static List<String> of(Definition wanted, Definition present) {
    List<String> names = new ArrayList<>();
    for (IndexSpec index : wanted.indexes()) {
      Optional<IndexSpec> existing = present.index(index.name());
      if (index.is(IndexSpec.UNIQUE) && existing.filter(it -> it.is(IndexSpec.UNIQUE)).isEmpty()) {
        names.add("`unique` of index " + index.name());
      }
      if (index.ttlSeconds().isPresent() && existing.flatMap(IndexSpec::ttlSeconds).isEmpty()) {
        names.add("TTL of index " + index.name());
      }
    }
    if (wanted.options().containsKey(Definition.CLUSTERED)
        && !present.options().containsKey(Definition.CLUSTERED)) {
      names.add("clustered index");
    }
    if (wanted.ttlSeconds().isPresent() && present.ttlSeconds().isEmpty()) {
      names.add("TTL");
    }
    if (wanted.validatorFingerprint().isPresent()
        && !wanted.validatorFingerprint().equals(present.validatorFingerprint())) {
      names.add("validator");
    }
    if (wanted.isCapped()) {
      names.add("cap");
    }
    return names;
  }
}
