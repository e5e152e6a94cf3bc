package dev.millrace.targets.mongodb.definitions;

import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.DocumentRules;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.bson.BsonArray;

/**
 * Checks what a view reads, before a pipeline copies it by default. On a collection that the
 * pipeline does not copy, the view would give wrong answers. And its stages could contain hidden
 * values under the names that an omitted view has given their fields.
 *
 * @param inSource the definitions in the view's database
 * @param followed the collections and views that the pipeline copies
 * @param isSelected whether the pipeline copies a collection of this name as soon as it exists
 */
record ViewInputs(
    Map<Namespace, Definition> inSource,
    Set<Namespace> followed,
    Predicate<Namespace> isSelected,
    DocumentRules altered) {
  /** Returns the collections that the view reads, also through other views. */
  Set<Namespace> collections(Definition view) {
    Set<Namespace> all = new TreeSet<>();
    for (Namespace name : Translation.inputsOf(view)) {
      all.addAll(viewNamed(name).map(this::collections).orElse(Set.of(name)));
    }
    return all;
  }

  /** Returns why the target must not get the view; empty if it may. */
  Optional<String> obstacle(Definition view) {
    BsonArray stages = view.options().getArray("pipeline", new BsonArray());
    if (!stages.isEmpty()
        && (altered.mayReveal(stages)
            || collections(view).stream()
                .flatMap(altered::namesOf)
                .anyMatch(it -> altered.mayAffect(it, stages)))) {
      return Optional.of(Translation.ALTERED);
    }
    return Translation.inputsOf(view).stream()
        .filter(it -> !isCopied(it))
        .findFirst()
        .map("it reads %s, which the pipeline does not copy"::formatted);
  }

  private Optional<Definition> viewNamed(Namespace name) {
    return Optional.ofNullable(inSource.get(name)).filter(it -> it.kind() == Definition.Kind.VIEW);
  }

  /** A missing collection is empty for a view, in source and target. */
  private boolean isCopied(Namespace name) {
    Definition it = inSource.get(name);
    return switch (it == null ? Definition.Kind.COLLECTION : it.kind()) {
      case COLLECTION -> followed.contains(name) || isSelected.test(name);
      case VIEW -> followed.contains(name) && viewNamed(name).flatMap(this::obstacle).isEmpty();
      case TIME_SERIES -> false;
    };
  }
}
