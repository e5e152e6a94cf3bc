package dev.millrace.sql.retype;

import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sql.state.NamesakeTables;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.table.TypeWatch;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.NamesakeColumns;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TenantSample;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One search for evidence that a column's field has a new type. It ends at the first row that
 * speaks against that, and asks MongoDB only if no row does. Each step is one transaction.
 */
final class ColumnCheck {
  /**
   * PostgreSQL counts dropped columns toward its limit of 1,600. So a field that keeps changing its
   * type must not use them up.
   */
  private static final int MAX_ATTEMPTS = 20;

  private final TypeEvidence evidence;
  private final Map<ColumnType, FieldValues> converters = new EnumMap<>(ColumnType.class);
  private IdWalk walk;
  private boolean isPermissionChecked;
  private @Nullable CompletableFuture<Optional<Set<ColumnType>>> inSource;
  private @Nullable String refutingId;
  private final Result before;
  private Result result = Result.NONE;

  /** Whether MongoDB must show other types than last time, before the rows are read again. */
  private boolean awaitsOtherTypes;

  /**
   * A conclusion, and what spares the next check most of its work.
   *
   * @param refutingId a row that has spoken against a new type. It usually still does
   * @param unconfirming the types in MongoDB, if no row has spoken against a new type
   */
  record Result(
      TypeEvidence.Conclusion conclusion,
      @Nullable String refutingId,
      Optional<Set<ColumnType>> unconfirming) {
    static final Result NONE = new Result(new TypeEvidence.Stays(), null, Optional.empty());

    Optional<ColumnType> betterType() {
      return conclusion instanceof TypeEvidence.Misleads(ColumnType type)
          ? Optional.of(type)
          : Optional.empty();
    }
  }

  ColumnCheck(StoredColumn stored, Result before) {
    this.before = before;
    this.walk = IdWalk.from(before.refutingId());
    this.awaitsOtherTypes = before.unconfirming().isPresent();
    for (ColumnType type : ColumnType.values()) {
      converters.put(
          type,
          stored.converterTo(
              new FieldColumn(stored.column().field(), stored.column().name(), type)));
    }
    this.evidence =
        new TypeEvidence(
            stored.column().type(),
            (value, type) ->
                value.in(Objects.requireNonNull(converters.get(type)), type).stored()[0] != null);
  }

  /** Whether the column's values can call for another type, be it with a command. */
  static boolean appliesTo(StoredColumn stored) {
    return !stored.column().isUntyped()
        && !stored.column().isMap()
        && stored.rules().hasColumn(stored.path())
        && TypeWatch.isOwnChoice(stored.column(), stored.rules(), stored.path());
  }

  /** The {@link #result} is known when this returns {@code RESTS}. */
  Progress step(StoredColumn stored, TypeNote note) throws SQLException {
    if (!walk.isAtEnd() && !awaitsOtherTypes) {
      return readPage(stored, note);
    }
    if (walk.isAtEnd() && !evidence.hasValues()) {
      result = new Result(new TypeEvidence.Agrees(), null, Optional.empty());
      return Progress.RESTS;
    }
    if (walk.isAtEnd() && evidence.needsNoConfirmation()) {
      result = new Result(new TypeEvidence.Stays(), refutingId, Optional.empty());
      return Progress.RESTS;
    }
    if (inSource == null) {
      String array = stored.owner().related().map(RelatedTables.Related::path).orElse("");
      inSource = stored.source().typesOf(stored.collection(), array, stored.column().field());
    }
    if (!inSource.isDone()) {
      return Progress.WAITS;
    }
    Set<ColumnType> types = inSource.join().orElseGet(() -> typesInSample(stored));
    if (awaitsOtherTypes) {
      awaitsOtherTypes = false;
      result = before;
      return before.unconfirming().equals(Optional.of(types)) ? Progress.RESTS : Progress.CONTINUES;
    }
    // A single type can be unconfirmed because of a row, such as a soft-deleted one, which can
    // change.
    boolean isUnconfirmed = evidence.mayFollow() && types.size() > 1;
    result =
        new Result(
            evidence.conclusion(types, note.deletes()),
            refutingId,
            Optional.of(types).filter(any -> isUnconfirmed));
    return Progress.RESTS;
  }

  private Progress readPage(StoredColumn stored, TypeNote note) throws SQLException {
    StoredValues.Page page = new StoredValues(stored).read(walk.page(stored));
    for (StoredValue value : page.values()) {
      evidence.add(value);
      if (evidence.isSettled() || (refutingId == null && !evidence.mayFollow())) {
        refutingId = value.id();
      }
      if (isDecided()) {
        return Progress.RESTS;
      }
    }
    walk = walk.beyond(page.ids());
    if (!isPermissionChecked
        && (note.isChosen()
            || note.attempts() >= MAX_ATTEMPTS
            || hasValidator(stored)
            || (evidence.lacksNothing() && agreesWithOldestTenant(stored))
            || !stored.uses().isEmpty())) {
      evidence.excludeFollowing();
    }
    isPermissionChecked = true;
    return isDecided() ? Progress.RESTS : Progress.CONTINUES;
  }

  /** A column that was found to mislead counts as that until its rows show otherwise. */
  private boolean isDecided() {
    boolean isDecided =
        evidence.isSettled() || (!evidence.mayFollow() && before.betterType().isPresent());
    result =
        new Result(
            isDecided && !evidence.isSettled() ? before.conclusion() : new TypeEvidence.Stays(),
            refutingId,
            Optional.empty());
    return isDecided;
  }

  private static boolean hasValidator(StoredColumn stored) {
    return stored.source().of(stored.collection()).keySet().stream()
        .map(FieldRules::escaped)
        .anyMatch(stored.path()::equals);
  }

  /**
   * A column can have a wide type only so that a query over all tenants works. If it holds its
   * values, it can wait until the oldest tenant's column has changed. A tenant with only stray
   * values does not count.
   */
  private static boolean agreesWithOldestTenant(StoredColumn stored) throws SQLException {
    if (!stored.source().hasSeveralDatabases()) {
      return false;
    }
    NamesakeTables tables = new NamesakeTables(stored.dialect(), stored.connection());
    List<NamesakeTables.Namesake> older =
        tables.olderThan(stored.tableColumns()).stream()
            .filter(it -> stored.source().replicates(it.collection(), CopyState.Edits.NONE))
            .toList();
    String field = stored.column().field();
    Map<String, List<FieldColumn>> columns = tables.columnsOf(older, Set.of(field));
    Map<Namespace, ColumnType> types = new LinkedHashMap<>();
    for (NamesakeTables.Namesake other : older) {
      columns.getOrDefault(other.table(), List.of()).stream()
          .filter(it -> !it.isUntyped())
          .forEach(it -> types.put(other.collection(), it.type()));
    }
    if (!types.containsValue(stored.column().type())) {
      return false;
    }
    TenantSample sample =
        new TenantSample(stored.collection(), List.of(), it -> sampledRows(stored, it).stream());
    return types.keySet().stream()
        .limit(NamesakeColumns.CONSIDERED)
        .filter(it -> sample.hasWeight(it, field))
        .findFirst()
        .filter(it -> types.get(it) == stored.column().type())
        .isPresent();
  }

  /** The rows show that all values look alike, so a sample suffices to show their BSON type. */
  private static Set<ColumnType> typesInSample(StoredColumn stored) {
    return sampledRows(stored, stored.collection()).stream()
        .flatMap(List::stream)
        .filter(it -> it.field().equals(stored.column().field()))
        .map(Cell::type)
        .collect(Collectors.toSet());
  }

  private static List<List<Cell>> sampledRows(StoredColumn stored, Namespace collection) {
    CellReader reader = new CellReader(stored.parts().config().columns().rules());
    TableColumns table = stored.tableColumns();
    try {
      return stored.source().sample(collection).stream()
          .flatMap(it -> table.rowsOf(reader.read(collection, it.bytes(), it.offset())))
          .toList();
    } catch (MalformedBsonException e) {
      return List.of();
    }
  }

  Result result() {
    return result;
  }
}
