package dev.millrace.source.mongo.scan;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The names of which a pipeline's target may have rows. MongoDB hides a collection from a user who
 * has lost the privileges on it, and the engine drops the table of a name that a listing lacks. So
 * {@link ScanCatalog} needs these names to ask whether each has really vanished. Thread-safe.
 */
public final class ScannedNames {
  private final Set<Namespace> names = new HashSet<>();

  /** Adds the names that earlier starts have written. */
  public synchronized void addAll(CopyState stored) {
    stored
        .collections()
        .forEach((name, it) -> {
          if (it.status() != CollectionCopy.Status.NOT_COPYABLE && !it.isFound()) {
            names.add(name);
          }
        });
  }

  synchronized Set<Namespace> all() {
    return Set.copyOf(names);
  }

  /**
   * Takes the result of a listing. The names outside its scope stay, because an operator can add
   * them again.
   */
  synchronized void listed(Predicate<Namespace> scope, Set<Namespace> copyable) {
    names.removeIf(scope);
    names.addAll(copyable);
  }
}
