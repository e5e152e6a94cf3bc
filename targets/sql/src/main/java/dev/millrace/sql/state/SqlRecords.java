package dev.millrace.sql.state;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.OwnerStore;
import dev.millrace.removal.internal.RecordKind;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.TableName;
import dev.millrace.writer.columns.Layout;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The records of a removed pipeline in one schema or file. Closing them closes the database. */
public final class SqlRecords implements TargetRecords {
  private static final String READING = "reading the records of the pipeline in";
  private static final String DELETING = "deleting the records of the pipeline from";

  private final Database database;
  private final Dialect dialect;
  private final TableName template;
  private final String pipeline;
  private final StateTable state;
  private final SqlOwnerStore owners;

  public SqlRecords(Database database, TableName template, String pipeline) {
    this.database = database;
    this.dialect = database.dialect();
    this.template = template;
    this.pipeline = pipeline;
    this.state = new StateTable(dialect, pipeline);
    this.owners = new SqlOwnerStore(database, template, pipeline);
  }

  private RemovableRows rows(Connection connection) throws SQLException {
    return new RemovableRows(dialect, connection, template, pipeline);
  }

  @Override
  public String name() {
    return database.name();
  }

  @Override
  public Optional<Stored> read() {
    return database.read(READING, state::read);
  }

  @Override
  public Optional<OwnerStore> owners() {
    return Optional.of(owners);
  }

  @Override
  public Set<String> formerTables() {
    return database.read(READING, it -> rows(it).withFormerTables()).stream()
        .map(owners::tableOf)
        .collect(Collectors.toSet());
  }

  @Override
  public List<Table> tables(Set<String> keys) {
    return database.read(
        READING,
        connection -> {
          RemovableRows rows = rows(connection);
          List<Table> tables = new ArrayList<>();
          for (String key : keys) {
            for (String name : rows.existingTablesOf(Namespace.parse(key))) {
              tables.add(
                  new Table(
                      key,
                      "table " + name,
                      List.of("DROP TABLE %s;".formatted(dialect.printedTable(name)))));
            }
          }
          return tables;
        });
  }

  @Override
  public Map<RecordKind, Long> count(Deletion deletion) {
    return database.read(READING, it -> rows(it).count(collectionsOf(deletion)));
  }

  private static Set<Namespace> collectionsOf(Deletion deletion) {
    return deletion.vacated().stream()
        .map(Namespace::parse)
        .collect(Collectors.toCollection(HashSet::new));
  }

  @Override
  public void fence(Term term) {
    database.prepare();
    database.write(
        "taking over the pipeline in",
        connection -> {
          state.create(connection);
          Term before = state.readHead(connection, true).map(Stored::term).orElse(Term.NONE);
          if (before.compareTo(term) > 0) {
            throw state.fencingError(term, before);
          }
          state.setTerm(connection, term);
          // Unlike a start, a removal fails if it may not write the owners. It would otherwise
          // leave the tables without any protection.
          new OwnerTables(dialect, connection).create();
          owners.create(connection);
          return true;
        });
  }

  @Override
  public void delete(Term term, Deletion deletion) {
    database.write(
        DELETING,
        connection -> {
          // Another pipeline claims a table before it creates it. Under this lock, the claims
          // therefore show whether one has begun to use a name since it was found free.
          OwnerTables claims = new OwnerTables(dialect, connection);
          claims.lock();
          Set<Namespace> vacated = collectionsOf(deletion);
          claims.claims().values().stream()
              .filter(it -> !it.pipelines().equals(List.of(pipeline)))
              .forEach(it -> vacated.remove(it.collection()));

          state.deleteCheckpoint(connection, term);
          if (state.layout(connection).hasColumns()) {
            // A new pipeline stores its layout only if that has columns.
            state.setLayout(connection, Layout.DOCUMENTS);
          }
          state.lowerFormat(connection, "TRUE");
          rows(connection).delete(vacated);
          return true;
        });
  }

  @Override
  public void deleteWriter() {
    database.write(
        DELETING,
        connection -> {
          new OwnerTables(dialect, connection).unregister(pipeline);
          return true;
        });
  }

  @Override
  public void close() {
    database.close();
  }
}
