package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.sql.state.TypeNote;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableColumns;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Notes what batches do to the columns whose types may change. It keeps the written ids only in
 * memory, so a retype begins its pass again after each start. For the writing thread.
 */
public final class TypeWatch {
  /** Beyond this many ids, a new pass through the table costs less memory. */
  private static final int MAX_IDS = 200_000;

  private final TypeNotes notes;
  private final Map<String, Map<String, Writes>> byTableAndField = new HashMap<>();

  /** How many documents each collection has lost since the start. */
  private final Map<Namespace, Long> deletes = new HashMap<>();

  private boolean canNote;
  private boolean hasOtherNotes;

  /** The writes to the table of one column. Those that were rolled back count too. */
  public static final class Writes {
    private final Set<String> ids = new LinkedHashSet<>();

    /** The collection whose ids are collected; null if they are not, or if some are missing. */
    private @Nullable Namespace collected;

    private boolean hasAny;
    private boolean hasOtherType;
    private boolean isNoted = true;
    private boolean acceptsOtherTypes;

    /** Returns whether there was a write since the last call. */
    public boolean takeAny() {
      boolean had = hasAny;
      hasAny = false;
      return had;
    }

    /** Returns whether a value of another type was written since the last call. */
    public boolean takeOtherType() {
      boolean had = hasOtherType;
      hasOtherType = false;
      return had;
    }

    /** Call it with the column's note whenever that was read or written. */
    public void noted(Optional<TypeNote> note) {
      isNoted = note.isPresent();
      acceptsOtherTypes = note.filter(TypeNote::acceptsOtherTypes).isPresent();
    }

    /** Begins to collect the ids of written documents, and forgets those so far. */
    public void collect(Namespace collection) {
      ids.clear();
      collected = collection;
    }

    public void stopCollecting() {
      ids.clear();
      collected = null;
    }

    /** Whether {@link #ids} has had every row that has changed since {@link #collect}. */
    public boolean isComplete() {
      return collected != null;
    }

    /** The caller removes those that it has dealt with. */
    public Set<String> ids() {
      return ids;
    }

    private void add(Collection<String> written) {
      hasAny = true;
      if (isComplete() && ids.size() + written.size() <= MAX_IDS) {
        ids.addAll(written);
      } else {
        stopCollecting();
      }
    }
  }

  TypeWatch(TypeNotes notes) {
    this.notes = notes;
  }

  /** Call it once {@link TypeNotes#exist}. */
  public void beginNotes() {
    canNote = true;
  }

  public Writes follow(TypeNotes.Key column) {
    return byTableAndField
        .computeIfAbsent(column.table(), any -> new HashMap<>())
        .computeIfAbsent(column.field(), any -> new Writes());
  }

  public void unfollow(TypeNotes.Key column) {
    byTableAndField.computeIfPresent(
        column.table(),
        (any, fields) -> {
          fields.remove(column.field());
          return fields.isEmpty() ? null : fields;
        });
  }

  /** Returns whether a batch may have added, moved or removed notes since the last call. */
  public boolean takeOtherNotes() {
    boolean had = hasOtherNotes;
    hasOtherNotes = false;
    return had;
  }

  /** Whether the column's type is Millrace's own choice, as far as table and settings show. */
  public static boolean isOwnChoice(FieldColumn column, FieldRules rules, String path) {
    return !column.isUsers()
        && !rules.types().containsKey(path)
        && !FieldRules.steps(path).getFirst().equals(FieldRules.ID);
  }

  /** The note is part of the batch, so that a kill cannot make Millrace forget the column. */
  void otherType(TableColumns table, FieldColumn column) throws SQLException {
    Optional<Writes> writes = writesOf(table, column);
    writes.ifPresent(it -> it.hasOtherType = true);
    if (canNote
        && writes.filter(it -> it.isNoted).isEmpty()
        && isOwnChoice(column, table.rules(), table.path(column.field()))) {
      notes.begin(new TypeNotes.Key(table.name(), column.field()), deletesIn(table.namespace()));
      hasOtherNotes = true;
    }
  }

  /** See {@link TypeNote#acceptsOtherTypes}. */
  boolean acceptsOtherTypes(TableColumns table, FieldColumn column) {
    return writesOf(table, column).filter(it -> it.acceptsOtherTypes).isPresent();
  }

  private Optional<Writes> writesOf(TableColumns table, FieldColumn column) {
    return Optional.ofNullable(
        byTableAndField.getOrDefault(table.name(), Map.of()).get(column.field()));
  }

  public long deletesIn(Namespace collection) {
    return deletes.getOrDefault(collection, 0L);
  }

  void written(TableColumns table, Map<String, Row> rows) {
    written(table.name(), rows.keySet());
    if (!table.isChildTable()) {
      for (Row row : rows.values()) {
        if (row instanceof Row.Gone || row instanceof Row.Marked) {
          deletes.merge(table.namespace(), 1L, Long::sum);
        }
      }
    }
  }

  private void written(String table, Collection<String> ids) {
    byTableAndField.getOrDefault(table, Map.of()).values().forEach(it -> it.add(ids));
  }

  /** Call it when any rows of the collection may have changed, as by a drop, rename or sweep. */
  void rewritten(Namespace collection) {
    hasOtherNotes |= !byTableAndField.isEmpty();
    byTableAndField.values().stream()
        .flatMap(it -> it.values().stream())
        .filter(it -> collection.equals(it.collected))
        .forEach(Writes::stopCollecting);
  }

  /** Call it after a sweep, which can have deleted the last values of a column's old type. */
  void swept(Namespace collection, String table) {
    rewritten(collection);
    written(table, List.of());
  }
}
