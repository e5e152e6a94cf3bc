package dev.millrace.sql.catalog;

import dev.millrace.model.Namespace;
import dev.millrace.sql.state.RelatedTables;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The collection that a table belongs to, even if the collection was dropped.
 *
 * @param parent the collection's main table
 * @param related the child table or history; empty for the main table
 */
public record TableOwner(
    Namespace namespace, String parent, Optional<RelatedTables.Related> related) {
  /** Empty if the table does not exist, or Millrace has no record of it. */
  public static Optional<TableOwner> of(CatalogParts parts, String table) throws SQLException {
    if (!parts.dialect().metadata().exists(parts.connection(), table)) {
      return Optional.empty();
    }
    Optional<RelatedTables.Related> related =
        parts.typed().isPresent()
            ? new RelatedTables(parts.dialect(), parts.connection()).named(table)
            : Optional.empty();
    String parent = related.map(RelatedTables.Related::table).orElse(table);
    return parts.names().ownerOf(parent).map(it -> new TableOwner(it, parent, related));
  }

  public String table() {
    return related.map(RelatedTables.Related::name).orElse(parent);
  }

  public boolean isHistory() {
    return related.isPresent() && related.get().path().equals(RelatedTables.HISTORY);
  }

  public boolean isChildTable() {
    return related.isPresent() && !isHistory();
  }

  /** Returns the array's path and a dot for a child table; otherwise the empty text. */
  public String prefix() {
    return isChildTable() ? related.orElseThrow().path() + "." : "";
  }
}
