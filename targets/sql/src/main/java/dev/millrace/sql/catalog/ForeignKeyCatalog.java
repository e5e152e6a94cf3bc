package dev.millrace.sql.catalog;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.SqlConstraints;
import dev.millrace.sql.database.SqlConstraints.ForeignKey;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.table.ChildTables;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the foreign keys, which users can add at any time, and remembers the last result. Warns of
 * keys that change replicated rows.
 */
public final class ForeignKeyCatalog {
  /** A new key that cascades causes no error, so only reading the keys again finds it. */
  private static final Duration MAX_AGE = Duration.ofMinutes(5);

  private final CatalogParts parts;
  private Optional<ForeignKeys> last = Optional.empty();
  private long readAtNanos;

  ForeignKeyCatalog(CatalogParts parts) {
    this.parts = parts;
  }

  /**
   * Returns the cached keys. They may be outdated, which is safe for ordering writes: a wrong order
   * only causes an error.
   */
  public ForeignKeys known() throws SQLException {
    return last.isPresent() && System.nanoTime() - readAtNanos < MAX_AGE.toNanos()
        ? last.get()
        : read();
  }

  public ForeignKeys read() throws SQLException {
    return read(Set.of());
  }

  /**
   * @param expected collections that may take over tables which a user has prepared
   */
  public ForeignKeys read(Set<Namespace> expected) throws SQLException {
    last = Optional.of(review(expected));
    readAtNanos = System.nanoTime();
    return last.get();
  }

  /** Reads the keys and warns, without caching them. */
  public ForeignKeys review(Set<Namespace> expected) throws SQLException {
    SqlConstraints constraints = parts.dialect().constraints();
    List<ForeignKey> keys = constraints.foreignKeys(parts.connection());
    Map<String, Namespace> owners = keys.isEmpty() ? Map.of() : owners(expected);
    for (ForeignKey key : keys) {
      Namespace child = owners.get(key.table());
      Namespace parent = owners.get(key.referenced());
      // Millrace itself deletes the rows of a child table together with their parent.
      if (child != null && parent != null && !(child.equals(parent) && isOfChildTable(key))) {
        for (String action : effectiveActions(key)) {
          parts.warnings().add(constraints.cascadeWarning(key, action, child));
        }
      }
    }
    return new ForeignKeys(keys, owners);
  }

  private static boolean isOfChildTable(ForeignKey key) {
    return !key.table().equals(key.referenced())
        && key.columns().equals(List.of(ChildTables.PARENT));
  }

  /** Leaves out actions that never run: a soft delete is an update, and an id never changes. */
  private List<String> effectiveActions(ForeignKey key) {
    List<String> actions = new ArrayList<>();
    if (key.cascades() && !parts.config().softDeletes()) {
      actions.add("ON DELETE " + key.onDelete());
    }
    if (!key.onUpdate().isEmpty() && !Set.of("id", "_id").containsAll(key.referencedColumns())) {
      actions.add("ON UPDATE " + key.onUpdate());
    }
    return actions;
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
