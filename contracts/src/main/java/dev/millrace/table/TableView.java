package dev.millrace.table;

import dev.millrace.internal.Internal;
import dev.millrace.internal.log.Remark;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a target's tables, to compare them with the source. It has its own connection and writes
 * nothing. It omits rows that are marked as deleted. One thread at a time may use it.
 *
 * <p>Each call sees one consistent state of the target. If the target cannot be reached, a call
 * throws {@link MillraceException} as a sink does.
 */
public interface TableView extends AutoCloseable {
  /** The JSON format of the stored documents. */
  JsonMode json();

  /**
   * Appends to {@code out} the JSON that {@link #rows} reports if this source document is stored
   * correctly. That includes the values of its typed columns, if it has any.
   *
   * @throws dev.millrace.json.MalformedBsonException for bytes that are not BSON
   */
  default void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    BsonJson.document(document.bytes(), document.offset(), json(), out);
  }

  /**
   * Makes the next calls include the columns and child tables that a table has gained since this
   * view first read it. Call it between comparisons.
   */
  default void forgetColumns(Namespace namespace) {}

  /**
   * Returns the columns and child tables that this document needs but the target lacks. If there
   * are any, the row counts as different.
   *
   * @throws dev.millrace.json.MalformedBsonException for bytes that are not BSON
   */
  default List<MissingPart> missingParts(Namespace namespace, RawValue document) {
    return List.of();
  }

  /**
   * Returns the columns that a user has dropped although the settings ask for them, without the
   * collections that lack none. Reads no rows.
   */
  default Map<Namespace, List<MissingPart>> droppedColumns(Set<Namespace> collections) {
    return Map.of();
  }

  /**
   * The {@link dev.millrace.targets.TargetTraits#rowSettings} of the last start, as far as the
   * target records them outside the checkpoint.
   */
  default Map<String, String> storedRowSettings() {
    return Map.of();
  }

  /**
   * Returns the field of each value of this document that its column cannot hold; in a child table,
   * once for each element. Millrace wrote such a row correctly, but queries of the column miss the
   * value. Called for every compared document, after the call of {@link #rows} for its page.
   *
   * @throws dev.millrace.json.MalformedBsonException for bytes that are not BSON
   */
  default List<MissingField> missingValues(Namespace namespace, RawValue document) {
    return List.of();
  }

  /**
   * Counts the {@link #missingValues} of all rows by field, without the source. It may read the
   * whole table.
   *
   * @return empty if the target cannot count them
   */
  default Optional<Map<MissingField, Long>> countMissingValues(Namespace namespace) {
    return Optional.empty();
  }

  /** The same for several collections, without those that the target cannot count. */
  default Map<Namespace, Map<MissingField, Long>> countMissingValues(Set<Namespace> collections) {
    Map<Namespace, Map<MissingField, Long>> counts = new HashMap<>();
    collections.forEach(name -> countMissingValues(name).ifPresent(it -> counts.put(name, it)));
    return counts;
  }

  /**
   * As {@link #countMissingValues(Set)}, but cheap enough for each start. It leaves out the large
   * tables that it would have to read whole; by default, all.
   */
  default Map<Namespace, Map<MissingField, Long>> countMissingValuesQuickly(
      Predicate<Namespace> collections) {
    return Map.of();
  }

  /**
   * Whether the target's sink counts the missing values of all rows, and not only of those that it
   * has written. Otherwise Millrace stores the sink's counts for the tables that {@link
   * #countMissingValuesQuickly} leaves out.
   */
  default boolean sinkCountsOlderRows() {
    return false;
  }

  /** Returns the {@link UnexpectedNames#lines} for these collections. Reads no rows. */
  default List<String> unexpectedNames(Predicate<Namespace> collections) {
    return List.of();
  }

  /** Returns what queries must know about the definitions of these tables. Reads no rows. */
  @Internal
  default List<Remark> remarksOn(Predicate<Namespace> collections) {
    return List.of();
  }

  /** Returns the row key for an {@code _id}. */
  String key(RawValue id);

  /** The collections for which the target has or had tables. */
  Set<Namespace> collections();

  /**
   * Returns a page of a collection's row keys, in the target's own order; empty if there is no
   * table.
   *
   * @param after the last key of the previous page; null for the first page
   * @param most the page size; only the last page has fewer keys
   */
  List<String> keys(Namespace namespace, @Nullable String after, int most);

  /**
   * Counts a collection's rows, so that the audit knows where to look first. It may be an estimate.
   *
   * @param most counting may stop at this number
   * @return empty if the target cannot count
   */
  default OptionalLong count(Namespace namespace, long most) {
    return OptionalLong.empty();
  }

  /**
   * Reads the rows with these keys, in any order. Together they can be larger than the heap, so a
   * view streams them, or reads them in {@link RowBatches}.
   *
   * @param shown receives each row; after a retry it may receive all rows again
   */
  void rows(Namespace namespace, Collection<String> keys, Shown shown);

  /**
   * Returns the keys for which {@link #rows} would find a row. Override it to avoid reading the
   * content.
   */
  default Set<String> existing(Namespace namespace, Collection<String> keys) {
    Set<String> found = new HashSet<>();
    rows(namespace, keys, (key, document, version) -> found.add(key));
    return found;
  }

  /**
   * Returns the keys of the rows that are known to equal these documents. A comparison calls {@link
   * #rows} only for the others. Override it if reading single rows is expensive.
   */
  default Set<String> knownEqual(Namespace namespace, Map<String, RawValue> documents) {
    return Set.of();
  }

  /** Receives the rows that were read. */
  @FunctionalInterface
  interface Shown {
    /**
     * @param document the JSON in UTF-8; null if the row stores no document, which is possible in a
     *     table that the user created
     * @param version in the format of {@link RowVersion}; null if the row has none
     */
    void row(String key, byte @Nullable [] document, @Nullable String version);

    /**
     * Receives a key that has child rows, but no row. If its document exists, the row is missing.
     * Otherwise the child rows are left over, so by default they count as a row without a document.
     */
    default void orphans(String key) {
      row(key, null, null);
    }
  }

  /** Returns those of the keys whose documents have a dead letter. */
  Set<String> deadLetters(Namespace namespace, Collection<String> keys);

  /**
   * Whether the target knows that a collection lacks changes which the stored position counts as
   * delivered. For example, it is suspended, or a rename that runs after the batch's transaction is
   * still pending.
   */
  default boolean isBehind(Namespace namespace) {
    return false;
  }

  /**
   * Opens a further view of the same target, so that a comparison reads several ranges of rows at
   * once. Any thread may call this, also while this view is in use.
   *
   * @return empty if all ranges should be read through this view, one at a time, for example
   *     because a view holds an index of all rows
   */
  default Optional<TableView> another() {
    return Optional.empty();
  }

  /**
   * Returns the stored results of earlier comparisons; empty unless the target can list all changes
   * of its rows. Usable until this view is closed.
   */
  default Optional<Proofs> proofs() {
    return Optional.empty();
  }

  @Override
  void close();
}
