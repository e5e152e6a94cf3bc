package dev.millrace.verify.record;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import dev.millrace.verify.Findings;
import dev.millrace.verify.RetypedFields;
import dev.millrace.verify.RowId;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * What {@code verify} has found wrong, by collection. A finding is dropped only on evidence: a
 * later comparison of the collection, a recheck of the row, a new snapshot, or a retype of the
 * column.
 *
 * @param collections the record of one comparison also has those in which it has found nothing
 */
public record VerifyRecord(Map<Namespace, Found> collections) {
  public static final VerifyRecord NONE = new VerifyRecord(Map.of());

  /** With {@link #LONGEST_ID}, this keeps the stored text and a request below half a megabyte. */
  private static final int MAX_NOTED = 300;

  private static final int LONGEST_ID = 300;

  /**
   * The findings in one collection.
   *
   * @param noted the {@code _id}s of some rows that differ, by their keys. They can be checked
   *     again
   * @param unnoted how many further rows differ
   * @param missingValues the values that queries miss, by field
   * @param countedMillis only a retype after this time outdates those counts; 0 if it is unknown
   * @param isWhole whether the whole collection was compared, so that earlier findings are outdated
   * @param origin empty until it is looked up
   */
  public record Found(
      Map<String, BsonValue> noted,
      long unnoted,
      Map<MissingField, Long> missingValues,
      long countedMillis,
      boolean isWhole,
      Optional<Origin> origin) {
    public long rows() {
      return noted.size() + unnoted;
    }

    private boolean isEmpty() {
      return rows() == 0 && missingValues.isEmpty();
    }

    private Found then(Found later) {
      if (later.isWhole) {
        return later;
      }
      Map<String, BsonValue> both = new LinkedHashMap<>(noted);
      later.noted.entrySet().stream()
          .limit(Math.max(0, MAX_NOTED - noted.size()))
          .forEach(it -> both.put(it.getKey(), it.getValue()));
      // The later rows may be among those that were only counted.
      long rows = Math.max(rows(), later.rows());
      return new Found(
          both, Math.max(0, rows - both.size()), missingValues, countedMillis, isWhole, origin);
    }

    private Found withMissingValues(Map<MissingField, Long> counts, long millis) {
      return new Found(noted, unnoted, counts, millis, isWhole, origin);
    }
  }

  /**
   * Where a table's rows came from. Each part is empty if the pipeline does not record it.
   *
   * @param snapshot identifies the snapshot that has filled the table
   * @param uuid identifies the collection, also after a rename
   */
  public record Origin(String snapshot, String uuid) {
    private static Origin of(@Nullable CollectionCopy copy) {
      return copy == null
          ? new Origin("", "")
          : new Origin(copy.generation().id(), Objects.toString(copy.uuid(), ""));
    }

    private Namespace nameIn(CopyState snapshots, Namespace before) {
      if (uuid.isEmpty() || uuid.equals(of(snapshots.collections().get(before)).uuid)) {
        return before;
      }
      return snapshots.collections().entrySet().stream()
          .filter(it -> uuid.equals(of(it.getValue()).uuid))
          .map(Map.Entry::getKey)
          .findFirst()
          .orElse(before);
    }
  }

  public VerifyRecord {
    collections = Collections.unmodifiableMap(new TreeMap<>(collections));
  }

  /**
   * @param rows those of the differing rows that need a person
   * @param began when the comparison began
   */
  public static VerifyRecord of(Findings found, Map<RowId, BsonValue> rows, Instant began) {
    Map<Namespace, Found> all = new HashMap<>(ofRows(rows).collections);
    for (Namespace name : found.complete() ? found.compared() : Set.<Namespace>of()) {
      Optional<Found> its = Optional.ofNullable(all.get(name));
      all.put(
          name,
          new Found(
              its.map(Found::noted).orElse(Map.of()),
              its.map(Found::unnoted).orElse(0L),
              found.missingValues().getOrDefault(name, Map.of()),
              began.toEpochMilli(),
              true,
              Optional.empty()));
    }
    return new VerifyRecord(all);
  }

  /** The record of a comparison of single documents, of which these differ. */
  public static VerifyRecord ofRows(Map<RowId, BsonValue> rows) {
    Map<Namespace, Map<String, BsonValue>> noted = new HashMap<>();
    Map<Namespace, Long> unnoted = new HashMap<>();
    int room = MAX_NOTED;
    for (Map.Entry<RowId, BsonValue> row : rows.entrySet()) {
      Namespace name = row.getKey().namespace();
      Map<String, BsonValue> its = noted.computeIfAbsent(name, any -> new LinkedHashMap<>());
      if (room > 0 && isShort(row.getKey().key(), row.getValue())) {
        room--;
        its.put(row.getKey().key(), row.getValue());
      } else {
        unnoted.merge(name, 1L, Long::sum);
      }
    }
    Map<Namespace, Found> all = new HashMap<>();
    noted.forEach((name, its) ->
        all.put(
            name,
            new Found(its, unnoted.getOrDefault(name, 0L), Map.of(), 0, false, Optional.empty())));
    return new VerifyRecord(all);
  }

  private static boolean isShort(String key, BsonValue id) {
    return key.length() <= LONGEST_ID && new BsonDocument("", id).toJson().length() <= LONGEST_ID;
  }

  /** Adds the result of a later comparison. */
  public VerifyRecord then(VerifyRecord later) {
    Map<Namespace, Found> all = new HashMap<>(collections);
    later.collections.forEach((name, it) -> all.merge(name, it, Found::then));
    return new VerifyRecord(all).changed((name, it) -> it);
  }

  /**
   * Follows renames, and drops what a new snapshot has made outdated. The noted rows stay until
   * they are checked again, because a snapshot can keep rows that have no document.
   */
  public VerifyRecord after(CopyState snapshots) {
    Map<Namespace, Found> all = new HashMap<>();
    collections.forEach((name, it) -> {
      Namespace now = it.origin.map(origin -> origin.nameIn(snapshots, name)).orElse(name);
      CollectionCopy copy = snapshots.collections().get(now);
      Optional<Origin> origin = Optional.of(Origin.of(copy));
      boolean hasSameRows =
          it.origin.isEmpty()
              || it.origin.get().snapshot().equals(origin.get().snapshot())
              || (!now.equals(name) && copy != null && !copy.isPending());
      all.put(
          now,
          hasSameRows
              ? new Found(
                  it.noted, it.unnoted, it.missingValues, it.countedMillis, it.isWhole, origin)
              : new Found(it.noted, 0, Map.of(), 0, it.isWhole, origin));
    });
    all.values().removeIf(Found::isEmpty);
    return new VerifyRecord(all);
  }

  /** Drops the findings of the collections that have left the pipeline. */
  public VerifyRecord within(Predicate<Namespace> scope) {
    Map<Namespace, Found> all = new HashMap<>(collections);
    all.keySet().removeIf(scope.negate());
    return new VerifyRecord(all);
  }

  /** Drops the missing values that the target counts itself, because that count stays current. */
  public VerifyRecord withoutCounted(Map<Namespace, Map<MissingField, Long>> counted) {
    return changed((name, it) -> {
      MissingValues ofTarget = new MissingValues();
      ofTarget.addAll(name, counted.getOrDefault(name, Map.of()));
      Map<String, Long> covered = MissingValues.byField(ofTarget.of(name));
      Map<String, Long> found = MissingValues.byField(it.missingValues);
      Map<MissingField, Long> left = new TreeMap<>(it.missingValues);
      left.keySet()
          .removeIf(key -> {
            String field = MissingValues.shown(key.path());
            return covered.getOrDefault(field, 0L) >= found.getOrDefault(field, 1L);
          });
      return it.withMissingValues(left, it.countedMillis);
    });
  }

  /** Drops the missing values that were counted before their columns got a new type. */
  public VerifyRecord withoutRetyped(RetypedFields retyped) {
    return changed((name, it) ->
        it.withMissingValues(
            retyped.currentOf(name, it.missingValues, it.countedMillis),
            Math.max(it.countedMillis, retyped.lastMillis(name))));
  }

  /**
   * Adds the missing values that a run has counted, unless they are known.
   *
   * @param retyped the retypes that these counts already reflect
   */
  public VerifyRecord withMissingValues(
      Map<Namespace, Map<MissingField, Long>> counts, RetypedFields retyped) {
    Map<Namespace, Found> all = new HashMap<>(withoutRetyped(retyped).collections);
    counts.forEach((name, byField) -> {
      Found it =
          all.getOrDefault(
              name,
              new Found(Map.of(), 0, Map.of(), retyped.lastMillis(name), false, Optional.empty()));
      MissingValues both = new MissingValues();
      both.addAll(name, byField);
      both.raiseTo(name, it.missingValues);
      all.put(name, it.withMissingValues(both.of(name), it.countedMillis));
    });
    return new VerifyRecord(all);
  }

  public VerifyRecord without(Set<RowId> resolved) {
    return changed((name, it) -> {
      Map<String, BsonValue> left = new LinkedHashMap<>(it.noted);
      left.keySet().removeIf(key -> resolved.contains(new RowId(name, key)));
      return new Found(left, it.unnoted, it.missingValues, it.countedMillis, it.isWhole, it.origin);
    });
  }

  private VerifyRecord changed(BiFunction<Namespace, Found, Found> change) {
    Map<Namespace, Found> all = new HashMap<>(collections);
    all.replaceAll(change);
    all.values().removeIf(Found::isEmpty);
    return new VerifyRecord(all);
  }

  /** The rows that can be checked again. */
  public Map<RowId, BsonValue> notedRows() {
    Map<RowId, BsonValue> rows = new LinkedHashMap<>();
    collections.forEach(
        (name, it) -> it.noted.forEach((key, id) -> rows.put(new RowId(name, key), id)));
    return rows;
  }

  /** How many rows differ in each collection that has such rows. */
  public Map<Namespace, Long> differingRows() {
    Map<Namespace, Long> rows = new TreeMap<>();
    collections.forEach((name, it) -> rows.put(name, it.rows()));
    rows.values().removeIf(it -> it == 0);
    return rows;
  }

  public boolean isEmpty() {
    return collections.isEmpty();
  }
}
