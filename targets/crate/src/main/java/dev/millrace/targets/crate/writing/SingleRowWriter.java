package dev.millrace.targets.crate.writing;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateDiagnoses;
import dev.millrace.targets.crate.client.CrateError;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.StoredRow;
import dev.millrace.targets.crate.values.SameValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes one document with its own statement, which may create columns. Instead of comparing
 * versions in an upsert, it reads the row, and writes only if the row is unchanged since. The
 * document is then read back, because the type that CrateDB gives a new column may alter the value.
 */
public final class SingleRowWriter {
  /**
   * The reason to report if CrateDB stores no row and returns no error, as for an array of mixed
   * types.
   */
  static final String NOT_STORED = "CrateDB does not store the document and returns no reason";

  private final CrateClient client;
  private final CrateTable table;

  public SingleRowWriter(CrateClient client, CrateTable table) {
    this.client = client;
    this.table = table;
  }

  /**
   * Writes the document, unless the stored version is newer.
   *
   * @return the reason if the table rejects the document, or has stored it with an altered value
   */
  public Optional<String> write(Document document) {
    return client.retryingConflicts(table.name(), () -> attempt(document)).rejection();
  }

  private record Result(Optional<String> rejection) {}

  /** Empty if the row has changed between the read and the write. */
  private Optional<Result> attempt(Document document) {
    @Nullable StoredRow stored = storedRow(document);
    if (stored != null && stored.version().compareTo(document.version()) > 0) {
      return accepted();
    }
    if (table.isPartitioned()) {
      List<BulkWriter.Rejection> rejected =
          new PartitionedRows(client, table).write(List.of(document));
      return rejected.isEmpty() ? readBack(document) : rejected(rejected.getFirst().reason());
    }
    Reply reply = stored == null ? insert(document) : update(document, stored);
    Optional<CrateError> error = reply.error();
    if (error.isPresent()) {
      return error.get().isConflict() ? Optional.empty() : rejected(error.get().summary());
    }
    if (reply.rowCount() > 0) {
      return readBack(document);
    }
    return Objects.equals(stored, storedRow(document)) ? rejected(NOT_STORED) : Optional.empty();
  }

  private Optional<Result> readBack(Document document) {
    return isStoredUnchanged(document)
        ? accepted()
        : rejected("CrateDB changes the value when it stores it");
  }

  private static Optional<Result> accepted() {
    return Optional.of(new Result(Optional.empty()));
  }

  private static Optional<Result> rejected(String reason) {
    return Optional.of(new Result(Optional.of(reason)));
  }

  /**
   * Writes a document that needs no new columns with one upsert, and does not read it back. Returns
   * the reason if the table rejects it.
   */
  Optional<String> upsert(Document document) {
    CrateClient.Pending sent = client.begin(Request.of(table.upsert(), document.row(table)));
    Reply reply = client.finish(sent, "writing to", table.name(), CrateDiagnoses::namesValue);
    return reply.rowCount() > 0
        ? Optional.empty()
        : Optional.of(reply.error().map(CrateError::summary).orElse(NOT_STORED));
  }

  private @Nullable StoredRow storedRow(Document document) {
    return table.storedVersions(List.of(document.oid())).get(document.oid());
  }

  private Reply insert(Document document) {
    return client.tryWrite(table.name(), table.insert(), document.row(table));
  }

  private Reply update(Document document, StoredRow stored) {
    @Nullable Object[] row = document.row(table);
    List<@Nullable Object> parameters =
        new ArrayList<>(Arrays.<@Nullable Object>asList(row).subList(1, row.length));
    parameters.add(document.oid());
    parameters.add(stored.sequence());
    parameters.add(stored.term());
    return client.tryWrite(table.name(), table.update(), parameters.toArray());
  }

  private boolean isStoredUnchanged(Document document) {
    return table
        .document(document.oid())
        .filter(
            stored -> SameValue.of(stored, Reply.JSON.readTree(table.storable(document).fitting())))
        .isPresent();
  }
}
