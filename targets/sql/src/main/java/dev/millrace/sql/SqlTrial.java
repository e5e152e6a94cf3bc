package dev.millrace.sql;

import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.TrialDatabase;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.DeclaredTables;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Trial;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TrialSamples;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes what a start would write, for {@code millrace check}, and reports the columns. */
public final class SqlTrial {
  private final TableOptions config;
  private final Function<RawValue, String> key;
  private final Trial trial;
  private final TrialSamples samples;
  private final Set<Finding> findings = new LinkedHashSet<>();

  /**
   * @param key converts an {@code _id} to the key of its row, as in the sink
   */
  public SqlTrial(TableOptions config, Function<RawValue, String> key, Trial trial) {
    this.config = config;
    this.key = key;
    this.trial = trial;
    this.samples = new TrialSamples(config.columns().declared());
  }

  /**
   * Passes a sink to {@code use}, and then rolls back everything that it wrote.
   *
   * @param prepare see {@link TrialDatabase#in}
   */
  public void run(Database database, Database.Work<?> prepare, Consumer<Sink> use) {
    if (config.columns().allowsColumns()) {
      samples.read(withoutTables(database));
    }
    TrialDatabase.in(
        database,
        prepare,
        within -> {
          Map<String, List<FieldColumn>> before = columns(within);
          try (SqlSink sink =
              new SqlSink(within, config.with(samples), key, SinkContext.of(trial.pipeline()))) {
            use.accept(sink);
            Set<Namespace> collections =
                trial.documents().stream().map(Change.Read::namespace).collect(Collectors.toSet());
            report(within, before, collections);
            // Reading the foreign keys again also warns of those between tables that a user has
            // prepared.
            sink.parents(collections);
            findings.addAll(sink.columnWarnings());
            findings.addAll(sink.rowSecurityFindings(collections));
            findings.addAll(
                RecordedNames.unexpected(within, config, trial.pipeline(), collections::contains)
                    .findings());
          }
          return true;
        });
  }

  private List<Namespace> withoutTables(Database database) {
    Set<Namespace> known =
        database.read(
            "reading the names of tables in",
            connection -> {
              TableNames names = new TableNames(database.dialect(), connection, config.name());
              return names.knownIfAny().keySet();
            });
    return trial.documents().stream()
        .map(Change.Read::namespace)
        .filter(it -> !known.contains(it))
        .toList();
  }

  private static Map<String, List<FieldColumn>> columns(Database database) {
    return database.read(
        "reading the columns of tables in",
        connection -> new ColumnCatalog(database.dialect(), connection).all());
  }

  private void report(
      Database database, Map<String, List<FieldColumn>> before, Set<Namespace> collections) {
    Map<String, List<FieldColumn>> added = columns(database);
    added.forEach((table, columns) -> columns.removeAll(before.getOrDefault(table, List.of())));
    added.values().removeIf(List::isEmpty);
    database.read(
        "reading the columns of tables in",
        connection -> {
          Map<Namespace, String> tables =
              new TableNames(database.dialect(), connection, config.name()).knownIfAny();
          tables.keySet().retainAll(collections);
          DeclaredTables users =
              new DeclaredTables(database.dialect(), connection, trial.pipeline());
          if (users.layout().hasColumns()) {
            tables.values().forEach(it -> added.putIfAbsent(it, List.of()));
          }
          for (Map.Entry<String, List<FieldColumn>> each : added.entrySet()) {
            findings.addAll(
                new ColumnFindings(users)
                    .of(each.getKey(), tables.containsValue(each.getKey()), each.getValue()));
          }
          return true;
        });
  }

  /** The columns that tables would get, and the problems of columns and policies. */
  public List<Finding> findings() {
    return List.copyOf(findings);
  }
}
