package dev.millrace.sql.retype;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.TableOwner;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.StateTable;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNote.Origin;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.table.TableRows;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade.Part;
import dev.millrace.table.TypeChanges;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.TextValues;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The retypes of {@code tables upgrade}. It stores each as a request in the column's {@link
 * TypeNote}. A running pipeline carries that out; for a stopped one, {@link #step} does the same.
 */
public final class RetypeUpgrade implements TypeChanges {
  /** How often a step is tried while other sessions use its table. */
  private static final int ATTEMPTS = 10;

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Database database;
  private final TableOptions config;
  private final StateTable state;
  private final InstantSource clock;
  private final Database.Work<Map<Namespace, String>> ownTables;

  private final Set<TypeNotes.Key> requested = new HashSet<>();
  private final Map<TypeNotes.Key, ColumnTask> tasks = new HashMap<>();
  private @Nullable Plan plan;
  private boolean mayLose;
  private boolean hasOutdatedRows;
  private final Map<Namespace, Set<String>> mixed = new HashMap<>();
  private boolean isLeftToPipeline;

  /**
   * @param changes the columns that must be replaced
   * @param unchanged the columns of {@code --retype} that are right as they are
   * @param unfinished the retypes that an earlier command or the pipeline has begun, with their
   *     tables
   */
  private record Plan(
      List<WantedRetype> changes,
      List<WantedRetype> unchanged,
      Map<TypeNotes.Key, TableOwner> unfinished) {}

  /** Runs a transaction of the command that holds the pipeline's term. */
  public interface Transactions {
    <T> T run(Database.Work<T> work);
  }

  /**
   * @param ownTables reads the tables whose types may change, by their collections
   */
  public RetypeUpgrade(
      Database database,
      TableOptions config,
      StateTable state,
      InstantSource clock,
      Database.Work<Map<Namespace, String>> ownTables) {
    this.database = database;
    this.config = config;
    this.state = state;
    this.clock = clock;
    this.ownTables = ownTables;
  }

  private Catalog catalog(Connection connection) {
    return new Catalog(database, connection, config, true, state.pipeline());
  }

  private TypeNotes notes(Connection connection) {
    return new TypeNotes(database.dialect(), connection);
  }

  private DocumentCells documents(Connection connection) throws SQLException {
    return new DocumentCells(config, state.layout(connection));
  }

  private List<TableOwner> withChildTables(Connection connection, Map<Namespace, String> tables)
      throws SQLException {
    List<TableOwner> all = new ArrayList<>();
    for (Map.Entry<Namespace, String> each : tables.entrySet()) {
      all.add(new TableOwner(each.getKey(), each.getValue(), Optional.empty()));
      for (RelatedTables.Related child :
          new RelatedTables(database.dialect(), connection).children(each.getValue())) {
        all.add(new TableOwner(each.getKey(), each.getValue(), Optional.of(child)));
      }
    }
    List<TableOwner> existing = new ArrayList<>();
    for (TableOwner each : all) {
      if (database.dialect().metadata().exists(connection, each.table())) {
        existing.add(each);
      }
    }
    return existing;
  }

  /**
   * Returns those of the tables in which, or in whose child tables, a type differs from the
   * settings.
   */
  public Set<String> differing(Connection connection, Map<Namespace, String> tables)
      throws SQLException {
    Set<String> differing = new TreeSet<>();
    for (TableOwner each : withChildTables(connection, tables)) {
      if (WantedRetype.in(catalog(connection).parts(), each).stream()
          .anyMatch(WantedRetype::changesType)) {
        differing.add(each.parent());
      }
    }
    return differing;
  }

  private Plan plan() {
    if (plan == null) {
      Plan read = database.read("reading tables in", this::readPlan);
      List<WantedRetype> gaining =
          read.unchanged().stream()
              .filter(it -> TextValues.areReadBy(it.column()) && forecast(it).hasGains())
              .toList();
      read.changes().addAll(gaining);
      read.unchanged().removeAll(gaining);
      plan = read;
    }
    return plan;
  }

  private Plan readPlan(Connection connection) throws SQLException {
    Plan read = new Plan(new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>());
    List<TableOwner> tables = withChildTables(connection, ownTables.on(connection));
    Map<TypeNotes.Key, TypeNote> notes =
        !tables.isEmpty() && notes(connection).exist() ? notes(connection).all() : Map.of();
    for (TableOwner table : tables) {
      WantedRetype.in(catalog(connection).parts(), table)
          .forEach(it -> (it.changesType() ? read.changes() : read.unchanged()).add(it));
      notes.forEach((key, note) -> {
        if (key.table().equals(table.table()) && note.retype().isPresent()) {
          read.unfinished().put(key, table);
        }
      });
    }
    return read;
  }

  private RetypeForecast forecast(WantedRetype it) {
    return new RetypeForecast(
        database,
        connection -> StoredColumn.of(catalog(connection).parts(), it.key(), documents(connection)),
        it);
  }

  /** Returns a part for each collection in whose tables a type must change. */
  public List<Part> left() {
    Plan wanted = plan();
    Map<Namespace, String> tables = new TreeMap<>();
    wanted.changes().forEach(it -> tables.put(it.owner().namespace(), it.owner().parent()));
    wanted.unfinished().values().forEach(it -> tables.put(it.namespace(), it.parent()));
    boolean isPossible = obstacles().isEmpty();
    return database.read(
        "reading tables in",
        connection -> {
          List<Part> parts = new ArrayList<>();
          for (Map.Entry<Namespace, String> each : tables.entrySet()) {
            List<String> statements = new ArrayList<>();
            for (WantedRetype it :
                isPossible ? changesOf(each.getKey()) : List.<WantedRetype>of()) {
              statements.addAll(it.statements(catalog(connection).parts()));
            }
            long rows =
                new KeyRanges(connection, database.dialect(), each.getValue())
                    .count(TableRows.ALL, Long.MAX_VALUE);
            parts.add(
                new Part(
                    each.getKey(),
                    each.getValue(),
                    rows,
                    rows * usualBytes(connection, each.getValue()),
                    statements));
          }
          return parts;
        });
  }

  private long usualBytes(Connection connection, String table) throws SQLException {
    String sql =
        "SELECT CAST(coalesce(avg(octet_length(CAST(document AS TEXT))), 0) AS BIGINT) FROM (SELECT document FROM %s LIMIT 100) AS sample"
            .formatted(database.dialect().quoted(table));
    return Long.parseLong(Queries.texts(connection, sql).getFirst());
  }

  private List<WantedRetype> changesOf(Namespace collection) {
    return plan().changes().stream()
        .filter(it -> it.owner().namespace().equals(collection))
        .toList();
  }

  /** Whether a snapshot must follow, because the rows of the part cannot supply all values. */
  public boolean needsSnapshot(Part part) {
    return changesOf(part.namespace()).stream().anyMatch(it -> it.needsSnapshot(mayLose));
  }

  @Override
  public List<String> obstacles() {
    List<String> all = new ArrayList<>();
    for (WantedRetype it : plan().changes()) {
      List<String> found =
          database.write(
              "trying a change of a table in",
              connection ->
                  database
                      .dialect()
                      .retyping()
                      .obstacles(connection, it.key().table(), it.column(), it.next()));
      if (!found.isEmpty()) {
        all.add(it.described() + ": " + String.join(", ", found));
      }
    }
    return all;
  }

  @Override
  public List<String> lostValues() {
    return plan().changes().stream()
        .flatMap(it -> forecast(it).losses(mayBeOutdated(it)).stream())
        .toList();
  }

  @Override
  public void acceptLosses() {
    mayLose = true;
  }

  @Override
  public void expectOutdatedRows() {
    hasOutdatedRows = true;
  }

  private boolean mayBeOutdated(WantedRetype it) {
    return hasOutdatedRows && it.origin() == Origin.COMMAND;
  }

  @Override
  public void acceptMixedValues(Namespace collection, String path) {
    mixed.computeIfAbsent(collection, any -> new HashSet<>()).add(path);
  }

  private TypeNote noteOf(Connection connection, WantedRetype it) throws SQLException {
    return notes(connection)
        .of(it.key())
        .orElse(TypeNote.FIRST)
        .withMixedValues(
            mixed
                .getOrDefault(it.owner().namespace(), Set.of())
                .contains(it.owner().prefix() + it.key().field()));
  }

  @Override
  public void keepChosenTypes() {
    for (WantedRetype it : plan().unchanged()) {
      withLockedNotes(connection -> {
        notes(connection).set(it.key(), noteOf(connection, it).chosen());
        return true;
      });
    }
  }

  /** The lock on the state keeps a running pipeline from changing the notes meanwhile. */
  private <T> T withLockedNotes(Database.Work<T> work) {
    return database.write(
        "requesting a change of a table in",
        connection -> {
          var _ = state.readHead(connection, true);
          notes(connection).create();
          return work.on(connection);
        });
  }

  @Override
  public boolean leaveToPipeline() {
    Plan wanted = plan();
    if (wanted.changes().stream()
            .anyMatch(it -> it.origin() == Origin.COMMAND && it.needsSnapshot(mayLose))
        || !database.read("reading tables in", state::layout).hasColumns()) {
      return false;
    }
    wanted.changes().removeIf(it -> it.origin() != Origin.COMMAND);
    wanted
        .unfinished()
        .keySet()
        .removeIf(key -> wanted.unchanged().stream().noneMatch(it -> it.key().equals(key)));
    isLeftToPipeline = true;
    return true;
  }

  /** Whether the rest of the upgrade must wait until the pipeline is stopped. */
  public boolean isLeftToPipeline() {
    return isLeftToPipeline;
  }

  @Override
  public State request() {
    List<TypeNote.Retype> left =
        new ArrayList<>(unfinished(this::withLockedNotes, any -> true).values());
    if (left.isEmpty()) {
      return State.DONE;
    }
    return left.stream().anyMatch(it -> it.phase() == TypeNote.Phase.REQUESTED)
        ? State.REQUESTED
        : State.UNDER_WAY;
  }

  /**
   * Stores each request as soon as its column has no other retype, and returns all that are left.
   */
  private Map<TypeNotes.Key, TypeNote.Retype> unfinished(
      Transactions transactions, Predicate<Namespace> collections) {
    Map<TypeNotes.Key, TypeNote.Retype> left = new LinkedHashMap<>();
    for (WantedRetype it : plan().changes()) {
      if (collections.test(it.owner().namespace())) {
        transactions
            .run(connection -> advance(connection, it))
            .ifPresent(retype -> left.put(it.key(), retype));
      }
    }
    plan()
        .unfinished()
        .forEach((key, table) -> {
          if (collections.test(table.namespace())) {
            transactions
                .run(connection -> notes(connection).of(key).flatMap(TypeNote::retype))
                .ifPresent(retype -> left.put(key, retype));
          }
        });
    return left;
  }

  private Optional<TypeNote.Retype> advance(Connection connection, WantedRetype wanted)
      throws SQLException {
    TypeNotes notes = notes(connection);
    notes.create();
    TypeNote note = noteOf(connection, wanted);
    if (note.retype().isPresent()) {
      return note.retype();
    }
    Optional<WantedRetype> now =
        TableOwner.of(catalog(connection).parts(), wanted.key().table()).isEmpty()
            ? Optional.empty()
            : WantedRetype.in(catalog(connection).parts(), wanted.owner()).stream()
                .filter(it -> it.key().equals(wanted.key()))
                .findFirst();
    if (requested.contains(wanted.key())) {
      requireChanged(wanted, note, now);
      return Optional.empty();
    }
    if (wanted.changesType() && now.filter(WantedRetype::changesType).isEmpty()) {
      // The retype that was unfinished has led to the same type.
      notes.set(wanted.key(), wanted.origin() == Origin.COMMAND ? note.chosen() : note);
      return Optional.empty();
    }
    TypeNote next =
        note.beginning(wanted.request(state.pipeline(), mayLose || mayBeOutdated(wanted)));
    notes.set(wanted.key(), next);
    notes.updateFormat(state);
    requested.add(wanted.key());
    return next.retype();
  }

  private void requireChanged(WantedRetype wanted, TypeNote note, Optional<WantedRetype> now) {
    if (!note.failure().isEmpty() || now.filter(WantedRetype::changesType).isPresent()) {
      throw Failure.fatal(
          database.dialect().code("COLUMNS"),
          "%s keeps its type, because %s. Remove the cause, and run the command again"
              .formatted(
                  wanted.described(),
                  note.failure().isEmpty() ? "its table was replaced meanwhile" : note.failure()));
    }
  }

  /** Converts some rows of a stopped pipeline, and returns their number; 0 if the part is done. */
  public long step(Transactions transactions, Part part) {
    while (true) {
      Optional<TypeNotes.Key> key =
          tasks.entrySet().stream()
              .filter(it -> it.getValue().isRetyping())
              .map(Map.Entry::getKey)
              .findFirst()
              .or(() ->
                  unfinished(transactions, part.namespace()::equals).keySet().stream().findFirst());
      if (key.isEmpty()) {
        return 0;
      }
      ColumnTask task =
          tasks.computeIfAbsent(
              key.get(), it -> transactions.run(connection -> task(connection, it)));
      stepUnlessBlocked(transactions, task, key.get());
      long rows = task.takeConvertedRows();
      if (rows > 0) {
        return rows;
      }
    }
  }

  private ColumnTask task(Connection connection, TypeNotes.Key key) throws SQLException {
    Catalog tables = catalog(connection);
    tables.create();
    return new ColumnTask(
        new ColumnTask.Context(database, state, tables, documents(connection), clock), key);
  }

  private void stepUnlessBlocked(Transactions transactions, ColumnTask task, TypeNotes.Key key) {
    for (int attempt = 1;
        task.step(transactions::run, any -> ColumnTask.Access.RETYPE) != Progress.CONTINUES;
        attempt++) {
      String reason = task.obstacle().orElse(ExclusiveStatements.Refusal.IN_USE).reason();
      if (attempt == ATTEMPTS) {
        boolean isWithdrawn = transactions.run(connection -> withdrawIfUnbegun(connection, key));
        throw Failure.fatal(
            database.dialect().code("COLUMNS"),
            isWithdrawn
                ? "a column of table %s keeps its type, because %s. Run the command again when that has ended"
                    .formatted(key.table(), reason)
                : "the retype of a column of table %s is incomplete, because %s. To complete it, run the command again, or start the pipeline"
                    .formatted(key.table(), reason));
      }
      if (attempt == 1) {
        Warning.of(
                "MR-UPGRADE-WAITS",
                "{}: table {table} cannot change, because {}",
                database.name(),
                key.table(),
                reason)
            .advice("Millrace tries {} times", ATTEMPTS)
            .log(RetypeUpgrade.class);
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** A command that has changed nothing must not leave its work to the next start. */
  private boolean withdrawIfUnbegun(Connection connection, TypeNotes.Key key) throws SQLException {
    TypeNotes notes = notes(connection);
    Optional<TypeNote> unbegun =
        notes
            .of(key)
            .filter(it ->
                it.retype()
                    .map(TypeNote.Retype::phase)
                    .equals(Optional.of(TypeNote.Phase.REQUESTED)));
    if (unbegun.isPresent()) {
      notes.set(key, unbegun.get().ended());
      notes.updateFormat(state);
    }
    return unbegun.isPresent();
  }
}
