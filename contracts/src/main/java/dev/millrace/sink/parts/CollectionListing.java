package dev.millrace.sink.parts;

import dev.millrace.model.Namespace;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lists the collections of which the target may have rows. A sink has this part if it stores the
 * present state of each document, rather than a log of changes. Both methods are called after
 * {@code fence}.
 */
public interface CollectionListing {
  /**
   * Includes the collections whose rows are other writers'. Called if no snapshot progress is
   * stored. The snapshots of these collections then remove rows whose documents no longer exist.
   */
  Set<Namespace> collections();

  /**
   * As {@link #collections}, without those that Millrace has certainly never written. {@code copy
   * --overwrite} removes their rows if the source lacks the collection.
   */
  Set<Namespace> writtenCollections();

  /** Returns the listing of a target in which Millrace may have written each listed collection. */
  static CollectionListing of(Supplier<Set<Namespace>> all) {
    return new CollectionListing() {
      @Override
      public Set<Namespace> collections() {
        return all.get();
      }

      @Override
      public Set<Namespace> writtenCollections() {
        return all.get();
      }
    };
  }
}
