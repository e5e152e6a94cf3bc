package dev.millrace.owner;

import dev.millrace.table.TableView;
import java.util.Optional;

/** The view of a target that records the owners of its tables. */
public interface OwnedTables extends TableView, FilledTables {
  /** The result is usable until this view is closed. */
  Optional<OwnerStore> owners();

  /** Returns empty if the view's target records no owners. */
  static Optional<OwnerStore> ownersOf(TableView view) {
    return view instanceof OwnedTables it ? it.owners() : Optional.empty();
  }
}
