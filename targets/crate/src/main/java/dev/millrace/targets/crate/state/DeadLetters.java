package dev.millrace.targets.crate.state;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.tables.CrateTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores a pipeline's dead letters in {@code millrace_dead_letters}.
 *
 * <p>CrateDB has no transactions, so a crash can occur between the write of a document's row and
 * that of its dead letter. The change is then delivered again, which completes both. Until CrateDB
 * refreshes a table, only statements with a whole primary key see its new rows, so this class keeps
 * the ids and versions of the dead letters in memory.
 */
public final class DeadLetters extends DeadLetterRules<CrateClient, RuntimeException> {
  public static final String NAME = DeadLetterTable.NAME;
  private static final int PAGE = 10_000;

  private final CrateClient client;
  private final DeadLetterTable store;
  private final String table;
  private final String pipeline;
  private final Map<Namespace, Map<String, String>> versionsById = new HashMap<>();

  /** The state of each collection whose rows are being written. */
  private final Map<Namespace, Writing> writing = new HashMap<>();

  private boolean isCreated;

  /**
   * For the rows being written: the ids that are retries of dead letters, and the ids that were
   * rejected so far.
   */
  private record Writing(Set<String> retriedIds, Set<String> rejectedIds) {}

  public DeadLetters(CrateClient client, String schema, String pipeline) {
    this.client = client;
    this.store = new CrateDeadLetterStore(client, schema, pipeline);
    this.table = CrateTable.quoted(schema, NAME);
    this.pipeline = pipeline;
  }

  public DeadLetterStore store() {
    return store;
  }

  public void load() {
    versionsById.clear();
    Optional<DeadLetterId> after = Optional.empty();
    do {
      List<DeadLetter> page = store.page(DeadLetterFilter.ALL, after, PAGE);
      page.forEach(deadLetter ->
          versions(deadLetter.namespace()).put(deadLetter.id(), deadLetter.version()));
      after = page.size() < PAGE ? Optional.empty() : Optional.of(page.getLast().address());
    } while (after.isPresent());
    restore(countStored(client));
  }

  /** The ids of the collection's documents that have a dead letter. */
  public Set<String> ids(Namespace collection) {
    return Set.copyOf(versions(collection).keySet());
  }

  /** As {@link DeadLetterStore#page}, but only dead letters whose error Millrace does not know. */
  public List<DeadLetter> unexplained(
      DeadLetterFilter filter, Optional<DeadLetterId> after, int limit) {
    return Stream.iterate(
            store.page(filter, after, PAGE),
            page -> !page.isEmpty(),
            page -> store.page(filter, Optional.of(page.getLast().address()), PAGE))
        .flatMap(List::stream)
        .filter(deadLetter -> deadLetter.code().equals(CrateFailures.UNKNOWN))
        .limit(limit)
        .toList();
  }

  /** Loads the dead letters again if the user has discarded some. */
  public void forgetDiscarded() {
    long known = recount(client);
    if (known > 0 && store.count(DeadLetterFilter.ALL) != known) {
      load();
    }
  }

  /** Call before writing rows of one collection, with the ids that are automatic retries. */
  public void beginRows(Namespace collection, Set<String> retried) {
    writing.put(collection, new Writing(retried, new HashSet<>()));
  }

  private Writing writing(Namespace collection) {
    return writing.getOrDefault(collection, new Writing(Set.of(), new HashSet<>()));
  }

  public void reject(
      DeadLetterId address, String version, String code, String reason, @Nullable String json) {
    DeadLetter deadLetter =
        DeadLetter.ofRow(address, Optional.empty(), version, code, reason, json);
    Writing rows = writing(deadLetter.namespace());
    rejected(client, List.of(deadLetter), it -> rows.retriedIds().contains(it.id()));
    rows.rejectedIds().add(address.id());
  }

  /**
   * Returns the dead letter's version if this row is a retry that was rejected again. A retry is
   * not a change of the document, so it must not raise the version.
   */
  public Optional<String> originalVersion(Namespace collection, String id) {
    Writing rows = writing(collection);
    return rows.retriedIds().contains(id) && rows.rejectedIds().contains(id)
        ? Optional.ofNullable(versions(collection).get(id))
        : Optional.empty();
  }

  /**
   * Call after writing the rows. Deletes their dead letters, except for rows that were rejected
   * since {@code beginRows}. Also keeps a dead letter that is newer than the row, which happens if
   * an old change is repeated after a crash.
   *
   * @param refreshed the ids of re-read documents, for which a newer dead letter is deleted too
   */
  public void endRows(Namespace collection, Map<String, Row> rows, Set<String> refreshed) {
    Set<String> rejectedIds = writing(collection).rejectedIds();
    writing.remove(collection);
    if (!mayHaveAny(collection)) {
      return;
    }
    List<String> ids = new ArrayList<>();
    rows.forEach((id, row) -> {
      String version = versions(collection).get(id);
      if (version != null
          && (refreshed.contains(id) || version.compareTo(row.version()) <= 0)
          && !rejectedIds.contains(id)) {
        ids.add(id);
      }
    });
    accepted(client, collection, ids);
  }

  private Map<String, String> versions(Namespace collection) {
    return versionsById.computeIfAbsent(collection, any -> new HashMap<>());
  }

  @Override
  protected Map<Namespace, Long> countStored(CrateClient client) {
    versionsById.values().removeIf(Map::isEmpty);
    return versionsById.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> (long) it.getValue().size()));
  }

  @Override
  protected void put(CrateClient client, List<DeadLetter> deadLetters) {
    create();
    for (DeadLetter deadLetter : deadLetters) {
      client.run(
          "writing to",
          NAME,
          """
          INSERT INTO %s
            (pipeline, database_name, collection_name, id, version, code, reason, document, at)
          VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)
          ON CONFLICT (pipeline, database_name, collection_name, id) DO UPDATE SET
            code = CASE WHEN excluded.version >= version THEN excluded.code ELSE code END,
            reason = CASE WHEN excluded.version >= version THEN excluded.reason ELSE reason END,
            document = CASE WHEN excluded.version >= version THEN excluded.document ELSE document END,
            at = CASE WHEN excluded.version >= version THEN excluded.at ELSE at END,
            version = greatest(version, excluded.version)
          """
              .formatted(table),
          pipeline,
          deadLetter.namespace().database(),
          deadLetter.namespace().collection(),
          deadLetter.id(),
          deadLetter.version(),
          deadLetter.code(),
          deadLetter.reason(),
          deadLetter.document(),
          deadLetter.at());
      versions(deadLetter.namespace())
          .merge(deadLetter.id(), deadLetter.version(), (a, b) -> a.compareTo(b) > 0 ? a : b);
    }
  }

  @Override
  protected void updateReasons(CrateClient client, List<DeadLetter> deadLetters) {
    for (DeadLetter deadLetter : deadLetters) {
      client.run(
          "writing to",
          NAME,
          "UPDATE %s SET code = ?, reason = ?, document = ? WHERE %s"
              .formatted(table, DeadLetterTable.OF_DOCUMENT),
          deadLetter.code(),
          deadLetter.reason(),
          deadLetter.document(),
          pipeline,
          deadLetter.namespace().database(),
          deadLetter.namespace().collection(),
          deadLetter.id());
    }
  }

  @Override
  protected boolean delete(CrateClient client, Namespace name, Collection<String> ids) {
    String sql = "DELETE FROM %s WHERE %s".formatted(table, DeadLetterTable.OF_DOCUMENT);
    boolean hadAny = false;
    for (String id : ids) {
      client.run("deleting from", NAME, sql, pipeline, name.database(), name.collection(), id);
      hadAny |= versions(name).remove(id) != null;
    }
    return hadAny;
  }

  @Override
  protected void deleteAll(CrateClient client, Namespace collection) {
    delete(client, collection, List.copyOf(versions(collection).keySet()));
  }

  @Override
  protected void deleteOlder(CrateClient client, Namespace collection, String version) {
    Map<String, String> older = new HashMap<>(versions(collection));
    older.values().removeIf(it -> it.compareTo(version) >= 0);
    delete(client, collection, older.keySet());
  }

  @Override
  protected void move(CrateClient client, Namespace from, Namespace to) {
    client.run("refreshing", NAME, "REFRESH TABLE " + table);
    client.run(
        "moving rows of",
        NAME,
        """
        INSERT INTO %s
          (pipeline, database_name, collection_name, id, version, code, reason, document, at)
        (SELECT pipeline, ?, ?, id, version, code, reason, document, at FROM %s WHERE %s)
        ON CONFLICT DO NOTHING
        """
            .formatted(table, table, DeadLetterTable.OF_COLLECTION),
        to.database(),
        to.collection(),
        pipeline,
        from.database(),
        from.collection());
    // CrateDB's INSERT ... SELECT skips failed rows without an error, so check that all have
    // arrived.
    Set<String> missing = storedIds(from, ids(from));
    missing.removeAll(storedIds(to, missing));
    if (!missing.isEmpty()) {
      throw Failure.transientFailure(
          CrateFailures.UNKNOWN, "CrateDB did not store all rows in " + table, null);
    }
    versions(from).forEach(versions(to)::putIfAbsent);
    deleteAll(client, from);
  }

  private Set<String> storedIds(Namespace collection, Set<String> ids) {
    return new HashSet<>(store.versions(collection, ids).keySet());
  }

  private void create() {
    if (isCreated) {
      return;
    }
    client.run(
        "creating",
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          pipeline TEXT, database_name TEXT, collection_name TEXT, id TEXT,
          version TEXT, code TEXT, reason TEXT INDEX OFF STORAGE WITH (columnstore = false),
          document TEXT INDEX OFF STORAGE WITH (columnstore = false),
          at TIMESTAMP WITH TIME ZONE,
          PRIMARY KEY (pipeline, database_name, collection_name, id))
        CLUSTERED INTO 1 SHARDS
        """
            .formatted(table));
    isCreated = true;
  }
}
