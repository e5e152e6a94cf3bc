package dev.millrace.writer.rows;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.RowBatch;
import dev.millrace.writer.storage.StaleRows;
import dev.millrace.writer.storage.StorageCalls;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Writes and removes the rows of tables. A document that a table rejects becomes a dead letter or
 * stops the pipeline, depending on the setting {@code on_misfit}.
 *
 * <p>Each row and each dead letter has the version of its change.
 */
public final class RowWrites {
  private final StorageCalls calls;

  /** Millrace's own state in the target, which includes the stored dead letters. */
  private final Records records;

  private final MisfitPolicy policy;
  private final DeadLetters deadLetters = new DeadLetters();
  private final MissingValueCounts missingValues = new MissingValueCounts();

  public RowWrites(StorageCalls calls, Records records, MisfitPolicy policy) {
    this.calls = calls;
    this.records = records;
    this.policy = policy;
  }

  public DeadLetters deadLetters() {
    return deadLetters;
  }

  /**
   * Returns the counts of values that queries will not find in the written rows, for example
   * because they do not fit their columns.
   */
  public MissingValueCounts missingValues() {
    return missingValues;
  }

  /** Writes rows that do not come directly from MongoDB, such as rows copied from another table. */
  public void write(Namespace collection, String table, Map<String, Row> rows) {
    write(collection, table, rows, Set.of(), Set.of());
  }

  /**
   * Writes the rows of a collection's documents, and stores or deletes their dead letters.
   *
   * @param refreshed the keys of the documents that were read from the source again, at a user's
   *     request or to retry a dead letter
   * @param retried the keys in {@code refreshed} whose dead letters Millrace is retrying
   *     automatically
   */
  public void write(
      Namespace collection,
      String table,
      Map<String, Row> rows,
      Set<String> refreshed,
      Set<String> retried) {
    new Write(collection, table, refreshed, retried).run(rows);
  }

  /** Deletes the rows whose documents no longer exist, or marks them as deleted. */
  public void remove(Namespace collection, String table, StaleRows stale) {
    StorageCalls tableCalls = calls.of(collection);
    if (tableCalls.removeStaleRows(table, stale)) {
      return;
    }
    // The storage cannot remove stale rows by itself, so read all rows to find them.
    tableCalls
        .pagesOfKeys(table)
        .forEach(keys ->
            remove(collection, table, tableCalls.staleAmong(table, keys, stale), stale.version()));
  }

  /** Deletes these rows, or marks them as deleted, unless they are newer than the version. */
  public void remove(Namespace collection, String table, Collection<String> keys, String version) {
    Map<String, Row> deletes = new HashMap<>();
    keys.forEach(key -> deletes.put(key, new Row.Gone(version)));
    write(collection, table, deletes);
  }

  /**
   * One write of a table's rows. It is also the {@link RowBatch} that the storage receives. That
   * batch has the rows of the current attempt, which are only a subset while {@link CulpritSearch}
   * looks for the cause of an error.
   */
  private final class Write implements RowBatch {
    private final Namespace collection;
    private final String table;
    private final Set<String> refreshed;
    private final Set<String> retried;
    private final Set<String> rejectedKeys = new HashSet<>();

    /** The reasons that the storage has passed to {@code reject} in this attempt, by row key. */
    private final Map<String, String> pendingRejections = new LinkedHashMap<>();

    private Map<String, Row> attemptRows = Map.of();

    Write(Namespace collection, String table, Set<String> refreshed, Set<String> retried) {
      this.collection = collection;
      this.table = table;
      this.refreshed = refreshed;
      this.retried = retried;
    }

    void run(Map<String, Row> all) {
      Map<String, Row> valid = new LinkedHashMap<>();
      all.forEach((key, row) -> {
        if (row instanceof Row.Misfit malformed) {
          storeDeadLetter(key, malformed);
        } else {
          valid.put(key, row);
        }
      });
      try {
        send(valid);
      } catch (MillraceException e) {
        // "Unexplained" means that the error has outlasted the retries and does not name its
        // cause. Single documents may cause it, so search for them if dead letters are allowed.
        if (!Blame.isUnexplained(e) || policy == MisfitPolicy.STOP) {
          throw e;
        }
        new CulpritSearch(valid, deadLetters.keys(collection), this::send)
            .run(e)
            .forEach(this::storeDeadLetter);
      }
      if (deadLetters.mayHaveAny(collection)) {
        // Delete the dead letters of the documents that the table has now accepted.
        deadLetters.accepted(
            records,
            collection,
            valid.keySet().stream().filter(it -> isResolved(it, valid)).toList());
      }
    }

    private void send(Map<String, Row> rows) {
      attemptRows = rows;
      if (!rows.isEmpty()) {
        pendingRejections.clear();
        calls.of(collection).writeRows(table, this);
        pendingRejections.forEach(this::rejectNow);
      }
    }

    /**
     * Whether the document has a dead letter that this write makes obsolete. That is not so if the
     * write only repeats a change that is older than the dead letter, as after a restart.
     */
    private boolean isResolved(String key, Map<String, Row> written) {
      String version = deadLetters.versions(collection).get(key);
      return version != null
          && !rejectedKeys.contains(key)
          && (isRefreshed(key)
              || version.compareTo(Objects.requireNonNull(written.get(key)).version()) <= 0);
    }

    private void storeDeadLetter(String key, Row.Misfit row) {
      byte[] json = row.json();
      String document = json == null ? null : new String(json, StandardCharsets.UTF_8);
      DeadLetterId address = new DeadLetterId(collection, key);
      deadLetters.rejected(
          records,
          List.of(
              DeadLetter.ofRow(
                  address, Optional.empty(), row.version(), row.code(), row.reason(), document)),
          any -> retried.contains(key));
      rejectedKeys.add(key);
    }

    @Override
    public Namespace collection() {
      return collection;
    }

    @Override
    public Map<String, Row> rows() {
      return attemptRows;
    }

    @Override
    public boolean isRefreshed(String key) {
      return refreshed.contains(key);
    }

    /** Notes a rejected document, which {@code send} handles after the storage has returned. */
    @Override
    public void reject(String key, String reason) {
      pendingRejections.put(key, reason);
    }

    /**
     * Stores the dead letter of a rejected document at once, or throws if the policy is to stop.
     *
     * @return the dead letter's version. After a failed automatic retry, that is the version which
     *     the dead letter had before
     */
    @Override
    public String rejectNow(String key, String reason) {
      String code = calls.errorCode("MISFIT");
      if (policy == MisfitPolicy.STOP) {
        throw Failure.fatal(
            code,
            "table %s rejected document %s of %s (%s). Change the table or the document, or set `on_misfit: dead_letter`"
                .formatted(table, key, collection, reason));
      }
      Row row = Objects.requireNonNull(attemptRows.get(key));
      storeDeadLetter(
          key, new Row.Misfit(row.version(), code, reason, CulpritSearch.json(row).orElse(null)));
      return retried.contains(key)
          ? deadLetters.versions(collection).getOrDefault(key, row.version())
          : row.version();
    }

    @Override
    public List<String> reportMissingValues(String key, List<String> fields) {
      return reportMissingFields(key, fields.stream().map(MissingField::of).toList()).stream()
          .map(MissingField::path)
          .toList();
    }

    @Override
    public List<MissingField> reportMissingFields(String key, List<MissingField> fields) {
      return missingValues.written(collection, key, fields);
    }
  }
}
