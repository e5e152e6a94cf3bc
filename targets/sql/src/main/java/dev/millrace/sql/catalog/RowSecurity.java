package dev.millrace.sql.catalog;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.SqlConstraints.Access;
import dev.millrace.sql.database.SqlConstraints.Command;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.Table;
import dev.millrace.table.Row;
import dev.millrace.table.TableOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps row security from losing changes. An update or a delete skips a hidden row without an
 * error, and no query can tell it from a row that does not exist. So the policies must allow all
 * rows.
 *
 * <p>This class records which tables a transaction updates or deletes from, and checks all their
 * policies with one query.
 */
public final class RowSecurity {
  private final Dialect dialect;
  private final Connection connection;
  private final TableNames names;
  private final boolean isTyped;
  private final TableOptions config;
  private final Set<Access> unverified = new HashSet<>();
  private final Set<Access> unverifiedSnapshotRemovals = new HashSet<>();

  RowSecurity(CatalogParts parts) {
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.names = parts.names();
    this.isTyped = parts.typed().isPresent();
    this.config = parts.config();
  }

  /**
   * Records the permissions that these rows need. An upsert needs no check, because it fails on a
   * hidden row.
   */
  public void noteRows(Table table, Collection<Row> rows, boolean isAnyRenewed) {
    String name = table.shape().name();
    if (rows.stream().anyMatch(Row.Gone.class::isInstance)) {
      unverified.add(removal(name));
    }
    if (isAnyRenewed || !table.shape().columns().hasUniqueId()) {
      unverified.add(new Access(name, Command.UPDATE));
    }
    if (table.hasRelatedRows()) {
      unverified.add(new Access(name, Command.RELATED));
    }
  }

  /**
   * Records that a snapshot removes outdated rows, at its start or its end, so that {@code verify}
   * checks the policies for that removal.
   */
  public void noteRemoval(Namespace collection) throws SQLException {
    noteRemoval(collection, unverifiedSnapshotRemovals);
  }

  private void noteRemoval(Namespace collection, Set<Access> accesses) throws SQLException {
    Optional<String> name = names.of(collection);
    if (name.isPresent()) {
      accesses.add(removal(name.get()));
      noteRelated(collection, name.get());
    }
  }

  public void noteDrop(Namespace collection) throws SQLException {
    if (!config.keepOnDrop()) {
      noteRemoval(collection, unverified);
    }
  }

  /** A rename deletes the rows that it has copied, also with soft deletes. */
  public void noteMove(Namespace collection) throws SQLException {
    noteRemoval(collection, unverified);
    names.of(collection).ifPresent(name -> unverified.add(new Access(name, Command.DELETE)));
  }

  private void noteRelated(Namespace collection, String table) {
    if (config.columns().rules().of(collection).hasRelatedTables() && isTyped) {
      unverified.add(new Access(table, Command.RELATED));
    }
  }

  private Access removal(String table) {
    return new Access(table, config.softDeletes() ? Command.UPDATE : Command.DELETE);
  }

  /**
   * @throws SQLException if the noted work can miss rows; the caller must undo it
   */
  public void verify() throws SQLException {
    verifySnapshots();
    List<SQLException> errors = takeErrors();
    if (!errors.isEmpty()) {
      throw errors.getFirst();
    }
  }

  /**
   * Checks whether row security hides outdated rows that a snapshot should remove. If Millrace may
   * remove all rows that it sees, hidden rows only cause a warning. They belong to no existing
   * document, or the snapshot would have failed to write them.
   */
  private void verifySnapshots() throws SQLException {
    List<Access> accesses = List.copyOf(unverifiedSnapshotRemovals);
    unverifiedSnapshotRemovals.clear();
    if (accesses.isEmpty() || dialect.constraints().hiddenRows(connection, accesses).isEmpty()) {
      return;
    }
    for (Access access : accesses) {
      for (SQLException error : dialect.constraints().hiddenRows(connection, List.of(access))) {
        if (dialect.constraints().reachesVisibleRows(connection, access)) {
          Warning.of(
                  "MR-ROWS-HIDDEN",
                  "a snapshot removes only the rows that Millrace can see: {}",
                  error.getMessage())
              .log(RowSecurity.class);
        } else {
          unverified.add(access);
        }
      }
    }
  }

  void rolledBack() {
    unverifiedSnapshotRemovals.clear();
    unverified.clear();
  }

  /**
   * Checks all tables for {@code millrace check}. A collection that is not replicated gets only a
   * warning, because its table may belong to another pipeline.
   */
  public List<Finding> findings(Database database, Set<Namespace> replicated) throws SQLException {
    List<Finding> findings = new ArrayList<>();
    Map<Namespace, String> known = names.known();
    for (Finding.Level level : List.of(Finding.Level.FAULT, Finding.Level.WARNING)) {
      for (Map.Entry<Namespace, String> each : known.entrySet()) {
        boolean isSure = replicated.contains(each.getKey()) && !config.keepsRows();
        if (isSure == (level == Finding.Level.FAULT)) {
          unverified.add(removal(each.getValue()));
          unverified.add(new Access(each.getValue(), Command.UPDATE));
          noteRelated(each.getKey(), each.getValue());
        }
      }
      for (SQLException error : takeErrors()) {
        String code = database.failure(error, "checking").failure().code();
        Warning warning = Warning.of(code, "{}", dialect.errors().reason(error));
        for (String table : known.values()) {
          warning = warning.naming("table", table);
        }
        findings.add(warning.finding(level));
      }
    }
    return findings;
  }

  private List<SQLException> takeErrors() throws SQLException {
    List<Access> accesses = List.copyOf(unverified);
    unverified.clear();
    return accesses.isEmpty() ? List.of() : dialect.constraints().hiddenRows(connection, accesses);
  }
}
