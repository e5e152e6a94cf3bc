package dev.millrace.sql.state;

import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.Namespace;
import dev.millrace.removal.internal.RecordKind;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.TableName;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the rows that a removed pipeline has in Millrace's own tables. Any of those tables can be
 * missing. Every method works inside the open transaction.
 */
final class RemovableRows {
  private static final int NAMES_PER_STATEMENT = 500;

  private static final List<String> BY_PIPELINE =
      List.of(
          ColumnSettings.NAME,
          CommitTable.NAME,
          FreshnessTable.NAME,
          NamingChoice.NAME,
          SuspendedTables.NAME,
          UnchangedRows.SWEEPS);

  /** The records that describe a table, whichever pipeline has written them. */
  private static final List<String> BY_TABLE =
      List.of(
          TableNames.NAME,
          FormerTables.NAME,
          RelatedTables.NAME,
          ColumnCatalog.NAME,
          UnclaimedColumns.NAME,
          PrivateNotes.NAME,
          TableNumbers.NAME,
          PostponedChanges.NAME,
          UnfilledRows.NAME);

  private final Dialect dialect;
  private final Connection connection;
  private final String pipeline;
  private final TableNames names;
  private final Map<Namespace, String> present;
  private final Map<Namespace, List<String>> former;
  private final Map<String, List<String>> related = new HashMap<>();

  private record Rows(OwnTable table, String condition, List<String> parameters) {}

  RemovableRows(Dialect dialect, Connection connection, TableName template, String pipeline)
      throws SQLException {
    this.dialect = dialect;
    this.connection = connection;
    this.pipeline = pipeline;
    this.names = new TableNames(dialect, connection, template);
    this.present = names.knownIfAny();
    this.former = new FormerTables(dialect, connection).all();
    for (RelatedTables.Related each : new RelatedTables(dialect, connection).all()) {
      related.computeIfAbsent(each.table(), any -> new ArrayList<>()).add(each.name());
    }
  }

  Set<Namespace> withFormerTables() {
    return former.keySet();
  }

  /**
   * The recorded names of a collection's tables. Child tables and histories precede their table.
   */
  private List<String> tablesOf(Namespace collection) {
    return Stream.concat(Stream.ofNullable(present.get(collection)), formerOf(collection).stream())
        .flatMap(it -> Stream.concat(related.getOrDefault(it, List.of()).stream(), Stream.of(it)))
        .toList();
  }

  private List<String> formerOf(Namespace collection) {
    return former.getOrDefault(collection, List.of()).stream()
        .filter(it -> !present.containsValue(it))
        .toList();
  }

  /** Those of the collection's tables that exist. A user's table with a former name is not one. */
  List<String> existingTablesOf(Namespace collection) throws SQLException {
    List<String> existing = new ArrayList<>();
    for (String table : tablesOf(collection)) {
      if (dialect.metadata().exists(connection, table)
          && (!formerOf(collection).contains(table) || names.kindOf(table).isPresent())) {
        existing.add(table);
      }
    }
    return existing;
  }

  /**
   * @param vacated the collections whose tables no longer exist
   */
  Map<RecordKind, Long> count(Set<Namespace> vacated) throws SQLException {
    Map<RecordKind, Long> counts = new EnumMap<>(RecordKind.class);
    for (Rows each : select(vacated)) {
      String sql = "SELECT count(*) FROM %s WHERE " + each.condition();
      long count = Long.parseLong(each.table().texts(sql, each.parameters().toArray()).getFirst());
      counts.merge(kindOf(each.table().name()), count, Long::sum);
    }
    return counts;
  }

  private static RecordKind kindOf(String table) {
    return switch (table) {
      case CommitTable.NAME -> RecordKind.COMMIT_POINT;
      case FreshnessTable.NAME -> RecordKind.FRESHNESS;
      case SuspendedTables.NAME -> RecordKind.SUSPENSIONS;
      case UnchangedRows.SWEEPS, UnchangedRows.NOTES -> RecordKind.SNAPSHOTS;
      case ColumnSettings.NAME, NamingChoice.NAME -> RecordKind.SETTINGS;
      default -> RecordKind.DROPPED_TABLES;
    };
  }

  /** Deletes what {@link #count} counts, and the dead letters and the audit's progress. */
  void delete(Set<Namespace> vacated) throws SQLException {
    List<Rows> all = select(vacated);
    addOfPipeline(all, List.of(DeadLetterTable.NAME, AuditTable.NAME));
    for (Rows each : all) {
      each.table().update("DELETE FROM %s WHERE " + each.condition(), each.parameters().toArray());
    }
  }

  private List<Rows> select(Set<Namespace> vacated) throws SQLException {
    List<Rows> all = new ArrayList<>();
    // The notes come first, because only their sweeps show whose they are.
    if (own(UnchangedRows.NOTES).exists() && own(UnchangedRows.SWEEPS).exists()) {
      for (String key :
          own(UnchangedRows.SWEEPS)
              .texts("SELECT collection_key FROM %s WHERE pipeline = ?", pipeline)) {
        all.add(
            new Rows(
                own(UnchangedRows.NOTES), "collection_key = " + Long.parseLong(key), List.of()));
      }
    }
    addOfPipeline(all, BY_PIPELINE);
    List<String> tables = vacated.stream().flatMap(it -> tablesOf(it).stream()).distinct().toList();
    for (String name : BY_TABLE) {
      if (own(name).exists()) {
        for (int from = 0; from < tables.size(); from += NAMES_PER_STATEMENT) {
          List<String> some =
              tables.subList(from, Math.min(tables.size(), from + NAMES_PER_STATEMENT));
          String marks = String.join(", ", Collections.nCopies(some.size(), "?"));
          all.add(new Rows(own(name), "table_name IN (%s)".formatted(marks), some));
        }
      }
    }
    return all;
  }

  private void addOfPipeline(List<Rows> all, List<String> tables) throws SQLException {
    for (String name : tables) {
      if (own(name).exists()) {
        all.add(new Rows(own(name), "pipeline = ?", List.of(pipeline)));
      }
    }
  }

  private OwnTable own(String name) {
    return new OwnTable(dialect, connection, name);
  }
}
