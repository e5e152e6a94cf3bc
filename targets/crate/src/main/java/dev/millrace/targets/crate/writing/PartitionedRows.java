package dev.millrace.targets.crate.writing;

import dev.millrace.table.RowVersion;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateDiagnoses;
import dev.millrace.targets.crate.client.CrateError;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.writing.BulkWriter.Rejection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a table whose primary key also has generated columns, as that of a partitioned table.
 *
 * <p>CrateDB refuses to update {@code data} there, and only the server can compute a row's key. So
 * the old rows are found by a search, and a change is an insert and a delete. The insert comes
 * first, so that an error leaves the old row. If that row has the same key, the insert does nothing
 * and is sent again after the delete. After a crash, the repeated change completes these steps.
 */
final class PartitionedRows {
  private static final int MAX_ROWS = 1_000;

  private final CrateClient client;
  private final CrateTable table;

  PartitionedRows(CrateClient client, CrateTable table) {
    this.client = client;
    this.table = table;
  }

  /**
   * An existing row.
   *
   * @param identity its primary key, {@code _seq_no} and {@code _primary_term}
   */
  private record Stored(String oid, String version, List<Request.Json> identity) {
    boolean isNewerThan(Map<String, String> versions) {
      return version.compareTo(versions.getOrDefault(oid, "")) > 0;
    }
  }

  /** Writes these documents, unless their stored rows are newer. The ids must be distinct. */
  List<Rejection> write(List<Document> documents) {
    return client.retryingConflicts(table.name(), () -> attempt(documents));
  }

  /** Empty if a row has changed since it was read. */
  private Optional<List<Rejection>> attempt(List<Document> documents) {
    Map<String, String> versions = new HashMap<>();
    documents.forEach(it -> versions.put(it.oid(), it.version()));
    List<Stored> stored = find(versions.keySet());
    Set<String> unchanged = new HashSet<>();
    stored.stream().filter(it -> it.isNewerThan(versions)).forEach(it -> unchanged.add(it.oid()));

    List<Rejection> rejected = new ArrayList<>();
    List<Document> waiting =
        insert(documents.stream().filter(it -> !unchanged.contains(it.oid())).toList(), rejected);
    rejected.forEach(it -> unchanged.add(it.document().oid()));
    if (!delete(stored.stream().filter(it -> !unchanged.contains(it.oid())).toList())) {
      return Optional.empty();
    }
    // ON CONFLICT DO NOTHING hides why a row was not stored. A plain insert shows whether it was a
    // conflict.
    for (Document document : insert(waiting, rejected)) {
      Reply reply = client.tryWrite(table.name(), table.insert(), document.row(table));
      if (reply.error().filter(CrateError::isConflict).isPresent()) {
        return Optional.empty();
      }
      if (reply.rowCount() == 0) {
        rejected.add(
            new Rejection(
                document,
                reply.error().map(CrateError::summary).orElse(SingleRowWriter.NOT_STORED)));
      }
    }
    return Optional.of(rejected);
  }

  /** Returns the documents for which the insert has done nothing, without an error. */
  private List<Document> insert(List<Document> documents, List<Rejection> rejected) {
    String sql = table.insert() + " ON CONFLICT DO NOTHING";
    if (documents.isEmpty()) {
      return List.of();
    }
    if (documents.size() == 1) {
      Document only = documents.getFirst();
      Reply reply =
          client.finish(
              client.begin(Request.of(sql, only.row(table))),
              "writing to",
              table.name(),
              CrateDiagnoses::namesValue);
      reply.error().ifPresent(it -> rejected.add(new Rejection(only, it.summary())));
      return reply.error().isEmpty() && reply.rowCount() == 0 ? documents : List.of();
    }
    List<@Nullable Object[]> rows = new ArrayList<>();
    documents.forEach(it -> rows.add(it.row(table)));
    Reply reply = send(sql, rows, CrateDiagnoses::namesValue);
    List<Document> waiting = new ArrayList<>();
    List<Document> failed = new ArrayList<>();
    for (int i = 0; i < documents.size(); i++) {
      if (!reply.isWritten(i)) {
        (reply.errorOf(i).isPresent() ? failed : waiting).add(documents.get(i));
      }
    }
    // Bisect the failed rows: one row can fail all others, and CrateDB 5.7 gives a reason only for
    // a single statement.
    int half = failed.size() / 2;
    waiting.addAll(insert(failed.subList(0, half), rejected));
    waiting.addAll(insert(failed.subList(half, failed.size()), rejected));
    return waiting;
  }

  /** Deletes the rows that are not newer than these versions, by id. */
  void remove(Map<String, String> deletes) {
    changeOlder(deletes, this::delete);
  }

  /**
   * Like {@link #remove}, for soft deletes. It cannot mark a missing row, which has no partition.
   */
  void softDelete(Map<String, String> deletes) {
    String update =
        "UPDATE %s SET version = ?, deleted_at = coalesce(deleted_at, ?::TIMESTAMPTZ)"
            .formatted(table.quoted());
    Function<Stored, Stream<String>> mark =
        row -> {
          String version = Objects.requireNonNull(deletes.get(row.oid()));
          return Stream.of(version, RowVersion.instant(version));
        };
    changeOlder(deletes, rows -> change(update, mark, rows));
  }

  private void changeOlder(Map<String, String> versions, Predicate<List<Stored>> change) {
    List<String> oids = List.copyOf(versions.keySet());
    for (int from = 0; from < oids.size(); from += MAX_ROWS) {
      List<String> some = oids.subList(from, Math.min(from + MAX_ROWS, oids.size()));
      client.retryingConflicts(
          table.name(),
          () ->
              Optional.of(find(some).stream().filter(it -> !it.isNewerThan(versions)).toList())
                  .filter(change));
    }
  }

  private boolean delete(List<Stored> rows) {
    return change("DELETE FROM " + table.quoted(), any -> Stream.empty(), rows);
  }

  /**
   * Applies the statement to each row that is unchanged since it was read. Returns whether all
   * were.
   */
  private boolean change(
      String statement, Function<Stored, Stream<String>> values, List<Stored> rows) {
    if (rows.isEmpty()) {
      return true;
    }
    List<@Nullable Object[]> parameters = new ArrayList<>();
    rows.forEach(
        it -> parameters.add(Stream.concat(values.apply(it), it.identity().stream()).toArray()));
    String sql = "%s WHERE %s = ?".formatted(statement, String.join(" = ? AND ", identity()));
    return IntStream.range(0, rows.size())
        .allMatch(send(sql, parameters, CrateError::isConflict)::isWritten);
  }

  /** The primary key, and the system columns that change with each write of a row. */
  private List<String> identity() {
    return Stream.concat(
            table.columns().key().stream().map(Names::quoted),
            Stream.of("_seq_no", "_primary_term"))
        .toList();
  }

  private List<Stored> find(Collection<String> oids) {
    table.refresh();
    String select =
        "SELECT oid, coalesce(version, ''), %s FROM %s WHERE oid = ANY(?)"
            .formatted(String.join(", ", identity()), table.quoted());
    return client
        .run("reading from", table.name(), select, json(oids))
        .rows()
        .valueStream()
        .map(row ->
            new Stored(
                row.get(0).asString(),
                row.get(1).asString(),
                row.valueStream().skip(2).map(PartitionedRows::json).toList()))
        .toList();
  }

  private static Request.Json json(Object value) {
    return new Request.Json(Reply.JSON.writeValueAsBytes(value));
  }

  private Reply send(String sql, List<@Nullable Object[]> rows, Predicate<CrateError> isExpected) {
    return client.finish(
        client.begin(Request.bulk(sql, rows)),
        "writing to",
        table.name(),
        isExpected.or(CrateError::hasNoReason));
  }
}
