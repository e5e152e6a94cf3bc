package dev.millrace.sql.retype;

import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.CopyState;
import dev.millrace.model.RawValue;
import dev.millrace.sql.state.NamesakeTables;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.table.TypeWatch;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableColumns;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
  private @Nullable String lastId;
  private TypeEvidence.Conclusion conclusion = new TypeEvidence.Stays();

  /**
   * @param first the {@link #lastId} of the check before. That row usually ends this one too
   */
  ColumnCheck(StoredColumn stored, @Nullable String first) {
    this.walk = IdWalk.from(first);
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

  /** Whether the column's type can follow from its values at all. */
  static boolean appliesTo(StoredColumn stored, TypeNote note) {
    return !note.isChosen()
        && !stored.column().isUntyped()
        && !stored.column().isMap()
        && stored.rules().hasColumn(stored.path())
        && TypeWatch.isOwnChoice(stored.column(), stored.rules(), stored.path());
  }

  /** The {@link #conclusion} is known when this returns {@code RESTS}. */
  Progress step(StoredColumn stored, TypeNote note) throws SQLException {
    if (!walk.isAtEnd()) {
      return readPage(stored, note);
    }
    if (!evidence.hasValues()) {
      return Progress.RESTS;
    }
    if (inSource == null) {
      String array = stored.owner().related().map(RelatedTables.Related::path).orElse("");
      inSource = stored.source().typesOf(stored.collection(), array, stored.column().field());
    }
    if (!inSource.isDone()) {
      return Progress.WAITS;
    }
    conclusion = evidence.conclusion(inSource.join().orElseGet(() -> typesInSample(stored)));
    return Progress.RESTS;
  }

  private Progress readPage(StoredColumn stored, TypeNote note) throws SQLException {
    StoredValues.Page page = new StoredValues(stored).read(walk.page(stored));
    for (StoredValue value : page.values()) {
      evidence.add(value);
      if (evidence.isSettled()) {
        lastId = value.id();
        return Progress.RESTS;
      }
    }
    walk = walk.beyond(page.ids());
    if (!isPermissionChecked
        && (note.attempts() >= MAX_ATTEMPTS
            || hasValidator(stored)
            || (evidence.lacksNothing() && agreesWithOldestTenant(stored))
            || !stored.uses().isEmpty())) {
      evidence.excludeFollowing();
    }
    isPermissionChecked = true;
    return evidence.isSettled() ? Progress.RESTS : Progress.CONTINUES;
  }

  private static boolean hasValidator(StoredColumn stored) {
    return stored.source().of(stored.collection()).keySet().stream()
        .map(FieldRules::escaped)
        .anyMatch(stored.path()::equals);
  }

  /**
   * A column can have a wide type only so that a query over all tenants works. If it holds its
   * values, it can wait until the oldest tenant's column has changed.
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
    Map<String, List<FieldColumn>> columns = tables.columnsOf(older);
    return older.stream()
        .flatMap(it -> columns.getOrDefault(it.table(), List.of()).stream())
        .filter(it -> it.field().equals(stored.column().field()) && !it.isUntyped())
        .findFirst()
        .filter(it -> it.type() == stored.column().type())
        .isPresent();
  }

  /** The rows show that all values look alike, so a sample suffices to show their BSON type. */
  private static Set<ColumnType> typesInSample(StoredColumn stored) {
    CellReader reader = new CellReader(stored.parts().config().columns().rules());
    TableColumns table = stored.tableColumns();
    Set<ColumnType> types = EnumSet.noneOf(ColumnType.class);
    try {
      for (RawValue document : stored.source().sample(stored.collection())) {
        table
            .rowsOf(reader.read(stored.collection(), document.bytes(), document.offset()))
            .flatMap(List::stream)
            .filter(it -> it.field().equals(stored.column().field()))
            .forEach(it -> types.add(it.type()));
      }
      return types;
    } catch (MalformedBsonException e) {
      return Set.of();
    }
  }

  TypeEvidence.Conclusion conclusion() {
    return conclusion;
  }

  /** The id of the row that has ended the check; null if none has. */
  @Nullable String lastId() {
    return lastId;
  }
}
