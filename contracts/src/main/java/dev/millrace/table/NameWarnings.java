package dev.millrace.table;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Warnings about tables and columns that have other names than a reader of the settings expects.
 */
public final class NameWarnings {
  public static final String KEPT = "MR-NAMES-KEPT";
  public static final String SHARED = "MR-NAME-SHARED";

  /** The advice for targets in which {@code tables upgrade} applies the configured names. */
  public static final String UPGRADE =
      "To rename them, stop the pipeline, run `millrace tables upgrade`, and change your queries";

  private static final int SHOWN = 10;

  private NameWarnings() {}

  /**
   * Warns of existing tables that keep their old names. Returns nothing for an empty map.
   *
   * @param names maps each table's present name to the name that the settings would give it
   * @param remedy a sentence without its full stop, such as {@link #UPGRADE}
   */
  public static Optional<Finding> tablesKept(Map<String, String> names, String remedy) {
    return kept(Phrase.of("existing tables"), "`sink.table`", names, remedy);
  }

  /**
   * Warns of existing columns that keep their old names. Returns nothing for an empty map.
   *
   * @param names maps the present name of each column or child table to the name that the settings
   *     would give it
   */
  public static Optional<Finding> columnsKept(String table, Map<String, String> names) {
    return kept(
        Phrase.of("the fields of table {table}", table),
        "`snake_case`, `rename` or `key`",
        names,
        UPGRADE);
  }

  private static Optional<Finding> kept(
      Phrase what, String settings, Map<String, String> names, String remedy) {
    if (names.isEmpty()) {
      return Optional.empty();
    }
    String shown =
        new TreeMap<>(names)
            .entrySet().stream()
                .limit(SHOWN)
                .map(it -> "%s instead of %s".formatted(it.getKey(), it.getValue()))
                .collect(Collectors.joining(", "));
    String more = names.size() > SHOWN ? ", and %d more".formatted(names.size() - SHOWN) : "";
    return Optional.of(
        Warning.of(
                KEPT,
                "{} keep their names, although {} asks for others: {name}{}",
                what,
                settings,
                shown,
                more)
            .advice("{}", remedy)
            .finding());
  }

  /**
   * Warns once of each table whose name is also configured for a collection of another database.
   *
   * @param configured the name that a collection's table gets if no other collection has that name
   * @param remedy as for {@link #tablesKept}
   */
  public static List<Finding> shared(
      Map<Namespace, String> tables, Function<Namespace, String> configured, String remedy) {
    Map<String, Namespace> owners = new HashMap<>();
    tables.forEach((collection, table) -> owners.put(table, collection));
    List<Finding> findings = new ArrayList<>();
    for (Namespace collection : new TreeMap<>(tables).keySet()) {
      String name = configured.apply(collection);
      Namespace owner = owners.get(name);
      if (owner != null && !owner.database().equals(collection.database())) {
        owners.remove(name);
        findings.add(shared(name, owner, remedy));
      }
    }
    return findings;
  }

  /**
   * Builds the warning about a shared table name. It omits the other databases, so that many
   * tenants cause one warning.
   */
  public static Finding shared(String table, Namespace owner, String remedy) {
    return Warning.of(SHARED, "table {table} has only the documents of {collection}", table, owner)
        .advice(
            "Collections of other databases ask for the same name, so their tables begin with the database's name. To name all tables alike, set `sink.table: \"{}\"`. Existing tables keep their names. {}",
            "{database}_{collection}",
            remedy)
        .finding();
  }

  /**
   * Warns of tables that keep an old name, and of collections whose configured table names collide.
   * A table gets only one of these warnings.
   *
   * @param configured the name that a collection's table gets if no other collection has it
   */
  public static List<Finding> ofTables(
      Map<Namespace, String> tables, Function<Namespace, String> configured, String remedy) {
    Set<String> taken = Set.copyOf(tables.values());
    Map<String, String> kept = new HashMap<>();
    tables.forEach((collection, table) -> kept.put(table, configured.apply(collection)));
    kept.values().removeIf(taken::contains);
    List<Finding> findings = new ArrayList<>(shared(tables, configured, remedy));
    tablesKept(kept, remedy).ifPresent(findings::add);
    return findings;
  }
}
