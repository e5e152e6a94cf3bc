package dev.millrace.sql;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.owner.internal.Owners;
import dev.millrace.sql.catalog.AdoptedTables;
import dev.millrace.sql.catalog.TableInventory;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.TableNames;
import dev.millrace.table.TableOptions;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds rows that a pipeline did not write, and that its snapshot would delete. */
public final class ExistingRows {
  private static final int SHOWN = 10;

  private ExistingRows() {}

  /** Warns if a pipeline has not written to the database yet and finds rows there. */
  public static Optional<Finding> check(Database database, TableOptions config, String pipeline) {
    Dialect dialect = database.dialect();
    Optional<String> found =
        database.read(
            "looking for existing rows in",
            connection -> {
              boolean wrote =
                  new StateTable(dialect, pipeline)
                      .read(connection)
                      .flatMap(state -> state.checkpoint())
                      .isPresent();
              if (wrote) {
                return Optional.<String>empty();
              }
              // No snapshot deletes rows in the tables of other pipelines.
              Owners owners =
                  new SqlOwnerStore(database, config.name(), pipeline).owners(connection);
              List<String> unowned = new ArrayList<>(dialect.metadata().tableNames(connection));
              new TableNames(dialect, connection, config.name())
                  .knownIfAny()
                  .forEach((name, table) -> {
                    if (owners.isForeign(name)) {
                      unowned.remove(table);
                    }
                  });
              return of(
                  config,
                  inventory(database, connection, config).filled(unowned),
                  "do not start the pipeline before you choose");
            });
    return found.map(text ->
        Warning.of(dialect.code(AdoptedTables.OVERWRITE_CODE), "{}", text)
            .risk(Warning.Risk.DELETES)
            .finding());
  }

  /**
   * Finds the collections whose tables contain rows of another program or pipeline. Implements
   * {@link dev.millrace.targets.TargetDefaults#foreignRows}.
   *
   * @param recorded the collections that this pipeline's checkpoint already lists
   * @return for each collection found, a text such as {@code table users}
   */
  public static Map<Namespace, String> tablesFilledByOthers(
      Database database,
      TableOptions config,
      String pipeline,
      Set<Namespace> collections,
      Set<Namespace> recorded) {
    return database.read(
        "looking for existing rows in",
        connection -> {
          Owners owners = new SqlOwnerStore(database, config.name(), pipeline).owners(connection);
          Set<Namespace> owned = new HashSet<>(recorded);
          if ((config.keepsRows() || config.softDeletes())
              && new StateTable(database.dialect(), pipeline)
                  .readHead(connection, false)
                  .isPresent()) {
            // The checkpoint forgets a dropped collection, whose kept rows are still its own.
            collections.stream().filter(owners::isOwn).forEach(owned::add);
          }
          owned.removeIf(it -> !owners.othersOf(it).isEmpty());
          return inventory(database, connection, config).tablesFilledByOthers(collections, owned);
        });
  }

  /**
   * Returns the warning for these tables, if there are any.
   *
   * @param advice completes the sentence "To keep them, … other table names"
   */
  static Optional<String> of(TableOptions config, Set<String> filled, String advice) {
    List<String> names = List.copyOf(filled);
    int more = names.size() - SHOWN;
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "These tables already contain rows that this pipeline did not write: %s%s. If a collection belongs to such a table, a snapshot %s every row whose document does not exist in the pipeline's source. To keep them, %s other table names with `sink.table`"
                .formatted(
                    String.join(", ", names.subList(0, Math.min(SHOWN, names.size()))),
                    more > 0 ? " and %d more".formatted(more) : "",
                    AdoptedTables.effect(config),
                    advice));
  }

  private static TableInventory inventory(
      Database database, Connection connection, TableOptions config) {
    return new TableInventory(
        database.dialect(),
        connection,
        new TableNames(database.dialect(), connection, config.name()));
  }
}
