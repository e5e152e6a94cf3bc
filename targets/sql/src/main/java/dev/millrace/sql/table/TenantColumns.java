package dev.millrace.sql.table;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.NamesakeTables;
import dev.millrace.sql.state.NamesakeTables.Namesake;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.ColumnPlan;
import dev.millrace.writer.columns.ColumnPlanner;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldPaths;
import dev.millrace.writer.columns.NamesakeColumns;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the new columns of a pipeline with several databases follow their {@linkplain
 * NamesakeColumns namesakes}. A pipeline with one database runs no statement for that.
 *
 * <p>Every method works inside the open transaction.
 */
public final class TenantColumns {
  private static final Logger LOG = LoggerFactory.getLogger(TenantColumns.class);

  private final Connection connection;
  private final NamesakeTables tables;
  private final ColumnOptions options;
  private final ColumnPlanner planner;
  private final UntypedColumns untyped;

  /** The collections with an untyped column whose namesake has just got a type. */
  private final Set<Namespace> awaitingTypes = new TreeSet<>();

  /**
   * The fields that have a type in no tenant, each with a collection that has its column. The next
   * tenant with a null there then needs no search through all others.
   */
  private final Map<SharedField, Namespace> alwaysNull = new HashMap<>();

  private record SharedField(String collection, String path) {
    SharedField(TableColumns table, String field) {
      this(table.namespace().collection(), table.path(field));
    }
  }

  /** Creates the planned columns. */
  @FunctionalInterface
  interface Creation {
    void run(ColumnPlan plan, NamesakeColumns namesakes) throws SQLException;
  }

  TenantColumns(
      Dialect dialect,
      Connection connection,
      ColumnOptions options,
      ColumnPlanner planner,
      UntypedColumns untyped) {
    this.connection = connection;
    this.tables = new NamesakeTables(dialect, connection);
    this.options = options;
    this.planner = planner;
    this.untyped = untyped;
  }

  /**
   * Runs work that chooses and records columns. The tables of a batch otherwise take turns, so two
   * tenants would each find no namesake, and choose differently.
   */
  public void choosing(StatementQueue.Task work) throws SQLException {
    if (options.declared().hasSeveralDatabases()) {
      StatementQueue.of(connection).alone(work);
    } else {
      work.run();
    }
  }

  /**
   * Adapts a plan to the namesakes, and passes it on.
   *
   * @param rows those that the plan was made for. Empty if it is for rows that are copied from
   *     another table, whose types then stay
   */
  void add(TableColumns table, ColumnPlan plan, List<List<Cell>> rows, Creation creation)
      throws SQLException {
    choosing(() -> {
      Set<String> typed = new HashSet<>(plan.fields().keySet());
      typed.removeAll(plan.untyped());
      NamesakeColumns namesakes = read(table, plan.fields().keySet(), typed);
      creation.run(
          rows.isEmpty() ? plan : namesakes.applyTo(plan, table, planner.examined(table, rows)),
          namesakes);
    });
  }

  /**
   * Gives untyped columns the types of their first values, or of their namesakes.
   *
   * @param rows as for {@link #add}
   */
  void settle(
      TableColumns table, Map<FieldColumn, Optional<ColumnType>> types, List<List<Cell>> rows)
      throws SQLException {
    choosing(() -> {
      List<String> fields = types.keySet().stream().map(FieldColumn::field).toList();
      NamesakeColumns namesakes = read(table, fields, fields);
      untyped.settle(
          table,
          rows.isEmpty()
              ? types
              : namesakes.applyToFirstTypes(types, planner.examined(table, rows)));
    });
  }

  /** Returns the collections for whose tables {@link #takeTypes} is due, and forgets them. */
  public List<Namespace> takeAwaitingTypes() {
    List<Namespace> taken = List.copyOf(awaitingTypes);
    awaitingTypes.clear();
    return taken;
  }

  /**
   * Gives the columns whose fields were always null the types of their namesakes. Close the table
   * first. A column that cannot change now stays untyped, so that its first values try again.
   */
  void takeTypes(TableColumns table) throws SQLException {
    List<FieldColumn> columns = table.present().stream().filter(FieldColumn::isUntyped).toList();
    choosing(() -> {
      NamesakeColumns namesakes =
          read(table, columns.stream().map(FieldColumn::field).toList(), List.of());
      for (FieldColumn column : columns) {
        Optional<ColumnType> type =
            namesakes.typeOf(column.field(), planner.examined(table, List.of()));
        if (type.isPresent() && !untyped.offer(table, column, type.get())) {
          LOG.info(
              "column {} of table {} has no values and stays text, because a view or another session uses it. In other databases its type is {}, so a query over all of them must cast it",
              column.name(),
              table.name(),
              type.get().word());
        }
      }
    });
  }

  /**
   * @param typed those of the fields that are about to get a type
   */
  private NamesakeColumns read(
      TableColumns table, Collection<String> fields, Collection<String> typed) throws SQLException {
    if (fields.isEmpty() || !options.declared().hasSeveralDatabases()) {
      return NamesakeColumns.NONE;
    }
    typed.forEach(it -> alwaysNull.remove(new SharedField(table, it)));
    List<Namesake> others =
        tables.of(table).stream()
            .filter(it -> options.declared().replicates(it.collection(), CopyState.Edits.NONE))
            .toList();
    if (others.isEmpty()) {
      return NamesakeColumns.NONE;
    }
    // The oldest tables usually have all fields, which saves reading those of a thousand tenants.
    List<Namesake> oldest = others.stream().limit(NamesakeColumns.CONSIDERED).toList();
    List<Namesake> younger = others.subList(oldest.size(), others.size());
    Set<Namespace> withNulls =
        fields.stream()
            .map(it -> alwaysNull.get(new SharedField(table, it)))
            .filter(Objects::nonNull)
            .collect(Collectors.toSet());
    List<Namesake> likely =
        Stream.concat(
                oldest.stream(), younger.stream().filter(it -> withNulls.contains(it.collection())))
            .toList();
    Map<String, List<FieldColumn>> byTable = new HashMap<>(tables.columnsOf(likely));
    NamesakeColumns found = namesakes(table, likely, byTable, typed);
    List<String> undecided =
        fields.stream()
            .filter(it ->
                !found.decidesName(it)
                    || !(found.decidesType(it)
                        || alwaysNull.containsKey(new SharedField(table, it))))
            .toList();
    if (undecided.isEmpty()) {
      return found;
    }
    // A namesake can store an object around the field as a map.
    Set<String> wanted = new HashSet<>(undecided);
    undecided.forEach(it -> wanted.addAll(FieldPaths.parents(it)));
    tables.columnsOf(younger, wanted).forEach(byTable::putIfAbsent);
    NamesakeColumns ofFields = namesakes(table, others, byTable, typed);
    undecided.stream()
        .filter(it -> !ofFields.decidesType(it) && !typed.contains(it))
        .forEach(it -> alwaysNull.put(new SharedField(table, it), table.namespace()));
    if (fields.stream().allMatch(ofFields::decidesName)) {
      return ofFields;
    }
    // This is the first tenant with the field, whose column must avoid the names of all others.
    byTable.putAll(tables.columnsOf(younger));
    return namesakes(table, others, byTable, typed);
  }

  private NamesakeColumns namesakes(
      TableColumns table,
      List<Namesake> others,
      Map<String, List<FieldColumn>> byTable,
      Collection<String> typed) {
    List<NamesakeColumns.Table> found = new ArrayList<>();
    for (Namesake other : others) {
      List<FieldColumn> columns = byTable.getOrDefault(other.table(), List.of());
      if (columns.stream().anyMatch(it -> it.isUntyped() && typed.contains(it.field()))) {
        awaitingTypes.add(other.collection());
      }
      found.add(
          new NamesakeColumns.Table(
              other.collection(), options.rules().of(other.collection()), columns));
    }
    return new NamesakeColumns(table, found);
  }
}
