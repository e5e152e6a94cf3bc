package dev.millrace.sql.state;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Owners;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.TableName;
import dev.millrace.table.internal.rules.DefaultNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides how a pipeline with several databases names its tables if {@code sink.table} is not set.
 * {@code millrace_table_naming} records that the names begin with the database. Without a record,
 * the existing tables decide. So the pipelines of earlier releases need none, and a lost one does
 * no harm.
 *
 * <p>Every method works inside the open transaction.
 */
public final class NamingChoice {
  static final String NAME = "millrace_table_naming";

  private final Database database;
  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable own;
  private final TableName configured;
  private final String pipeline;

  public NamingChoice(
      Database database, Connection connection, TableName configured, String pipeline) {
    this.database = database;
    this.dialect = database.dialect();
    this.connection = connection;
    this.own = new OwnTable(dialect, connection, NAME);
    this.configured = configured;
    this.pipeline = pipeline;
  }

  /** Returns the configured or the stored template; empty if there is neither. */
  Optional<TableName> known() throws SQLException {
    if (!configured.isUndecided()) {
      return Optional.of(configured);
    }
    return own.exists()
        ? own.texts("SELECT template FROM %s WHERE pipeline = ?", pipeline).stream()
            .findFirst()
            .flatMap(TableName::parse)
        : Optional.empty();
  }

  /**
   * Returns the template that the pipeline has, or that its next start would choose.
   *
   * @param collections some of the pipeline's, besides those that its records list
   */
  public TableName read(Set<Namespace> collections) throws SQLException {
    Optional<TableName> known = known();
    return known.isPresent() ? known.get() : derive(collections::contains, () -> collections);
  }

  /**
   * As {@link #read}, and stores the choice. Call it under the lock of {@link StateTable#create}.
   *
   * @param listing asks the source for the pipeline's collections. It is used only if the database
   *     has tables that no record explains
   */
  public TableName decide(Predicate<Namespace> isReplicated, Supplier<Set<Namespace>> listing)
      throws SQLException {
    Optional<TableName> known = known();
    if (known.isPresent()) {
      return known.get();
    }
    TableName chosen = derive(isReplicated, listing);
    if (chosen.equals(TableName.WITH_DATABASE)
        && own.createIfAllowed("pipeline TEXT NOT NULL PRIMARY KEY, template TEXT NOT NULL")) {
      own.update(
          "INSERT INTO %s VALUES (?, ?) ON CONFLICT (pipeline) DO UPDATE SET template = excluded.template",
          pipeline, chosen.template());
    }
    return chosen;
  }

  private TableName derive(Predicate<Namespace> isReplicated, Supplier<Set<Namespace>> listing)
      throws SQLException {
    Set<Namespace> started =
        new StateTable(dialect, pipeline)
            .read(connection)
            .flatMap(Stored::checkpoint)
            .map(it -> it.copy().collections().keySet())
            .orElse(Set.of());
    Owners owners = new SqlOwnerStore(database, configured, pipeline).owners(connection);
    List<Map.Entry<Namespace, String>> recorded =
        new ArrayList<>(new TableNames(dialect, connection, configured).knownIfAny().entrySet());
    // The table of a dropped collection counts too, because a restore should bring back its name.
    new FormerTables(dialect, connection)
        .all()
        .forEach(
            (collection, former) -> former.forEach(it -> recorded.add(Map.entry(collection, it))));
    Predicate<Namespace> isOwn = isReplicated.or(started::contains).or(owners::isOwn);
    List<Map.Entry<Namespace, String>> tables =
        new ArrayList<>(recorded.stream().filter(it -> isOwn.test(it.getKey())).toList());
    if (tables.isEmpty()) {
      Set<String> unrecorded = unrecorded(recorded.stream().map(Map.Entry::getValue).toList());
      if (!unrecorded.isEmpty()) {
        tables.addAll(tablesOf(started, unrecorded));
        tables.addAll(tablesOf(listing.get(), unrecorded));
      }
    }
    return DefaultNames.given(
        tables,
        (template, collection, table) ->
            dialect.isSameName(table, dialect.fitting(template.of(collection))));
  }

  /** Finds the tables that a user has prepared, and those whose records were lost. */
  private Set<String> unrecorded(List<String> recorded) throws SQLException {
    Set<String> found =
        dialect.isSameName("a", "A")
            ? new TreeSet<>(String.CASE_INSENSITIVE_ORDER)
            : new TreeSet<>();
    Set<String> candidates =
        new HashSet<>(dialect.metadata().tablesWithColumn(connection, "document"));
    recorded.forEach(candidates::remove);
    candidates.removeAll(RecordTables.NAMES);
    for (String table : candidates) {
      if (dialect.metadata().optionalColumns(connection, table).isPresent()) {
        found.add(table);
      }
    }
    return found;
  }

  /** Matches the collections with the tables that have any name which Millrace could have given. */
  private List<Map.Entry<Namespace, String>> tablesOf(
      Set<Namespace> collections, Set<String> tables) {
    return collections.stream()
        .flatMap(collection ->
            Stream.of(
                    TableName.WITH_DATABASE.of(collection),
                    TableName.OF_COLLECTION.of(collection),
                    collection.toString())
                .map(dialect::fitting)
                .filter(tables::contains)
                .limit(1)
                .map(it -> Map.entry(collection, it)))
        .toList();
  }
}
