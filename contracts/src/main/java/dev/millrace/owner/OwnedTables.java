package dev.millrace.owner;

import dev.millrace.table.TableView;

/** The view of a target that records the owners of its tables. */
public interface OwnedTables extends TableView, FilledTables {
  /** The result is usable until this view is closed. */
  OwnerStore owners();
}
