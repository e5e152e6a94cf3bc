package dev.millrace.sql.catalog;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.SqlConstraints;
import dev.millrace.sql.state.RelatedTables;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the foreign keys, which users can add at any time, and remembers the last result. */
public final class ForeignKeyCatalog {
  private final CatalogParts parts;
  private Optional<ForeignKeys> last = Optional.empty();

  ForeignKeyCatalog(CatalogParts parts) {
    this.parts = parts;
  }

  /**
   * Returns the cached keys. They may be outdated, which is safe for ordering writes: a wrong order
   * only causes an error.
   */
  public ForeignKeys known() throws SQLException {
    return last.isPresent() ? last.get() : read();
  }

  public ForeignKeys read() throws SQLException {
    return read(Set.of());
  }

  /**
   * @param expected collections that may take over tables which a user has prepared
   */
  public ForeignKeys read(Set<Namespace> expected) throws SQLException {
    List<SqlConstraints.ForeignKey> keys =
        parts.dialect().constraints().foreignKeys(parts.connection());
    last = Optional.of(new ForeignKeys(keys, keys.isEmpty() ? Map.of() : owners(expected)));
    return last.get();
  }

  private Map<String, Namespace> owners(Set<Namespace> expected) throws SQLException {
    Map<String, Namespace> owners = new HashMap<>();
    expected.forEach(it -> owners.put(parts.names().configured(it), it));
    parts.names().known().forEach((collection, table) -> owners.put(table, collection));
    if (parts.typed().isPresent()) {
      for (RelatedTables.Related each :
          new RelatedTables(parts.dialect(), parts.connection()).all()) {
        Optional.ofNullable(owners.get(each.table())).ifPresent(it -> owners.put(each.name(), it));
      }
    }
    return owners;
  }
}
