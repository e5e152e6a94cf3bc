package dev.millrace.targets.crate.writing;

import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.crate.client.Blame;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.LackingFields;
import dev.millrace.targets.crate.values.DocumentFitter;
import dev.millrace.targets.crate.values.SurrogatePairs;
import dev.millrace.targets.crate.writing.BulkWriter.Rejection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rows of one table: in bulk requests if that is safe, otherwise one by one.
 *
 * <p>A bulk request is not safe if a document adds a column to {@code OBJECT(DYNAMIC)}, or gives
 * one its first type. After such a row, CrateDB 6.4.3 stores the new version of the following rows
 * but keeps their old documents, and reports success. And if such a row is older than the stored
 * one, the upsert's {@code CASE} sets the document to null.
 *
 * <p>So {@link DocumentFitter} first compares each document with the columns. {@link
 * SingleRowWriter} writes those that add columns, which then exist for all others.
 */
public final class RowWriter {
  private static final Logger LOG = LoggerFactory.getLogger(RowWriter.class);

  /**
   * A version that sorts after all others, even after arbitrary text that a user has put into the
   * column {@code version}.
   */
  static final String MAX_VERSION = "\uffff";

  private final CrateTable table;
  private final Namespace namespace;
  private final RejectedDocuments rejections;
  private final JsonMode mode;
  private final SingleRowWriter singleRows;
  private final BulkWriter bulk;
  private final RowRemover remover;

  /** False once a document was rejected that would exceed the table's limit of columns. */
  private boolean hasRoom = true;

  public RowWriter(
      CrateClient client,
      CrateTable table,
      Namespace namespace,
      RejectedDocuments rejections,
      JsonMode mode) {
    this.mode = mode;
    this.table = table;
    this.namespace = namespace;
    this.rejections = rejections;
    this.singleRows = new SingleRowWriter(client, table);
    this.bulk = new BulkWriter(client, table);
    this.remover = new RowRemover(client, table);
  }

  CrateTable table() {
    return table;
  }

  RowRemover remover() {
    return remover;
  }

  /** The remaining work of one batch. */
  private final class Work {
    /** The requests for documents that need no new columns. */
    private final BulkWriter.Requests plain = bulk.new Requests();

    /** Documents whose new columns are created by earlier ones, so that they can follow in bulk. */
    private final List<Document> later = new ArrayList<>();

    private final List<Document> needingColumns = new ArrayList<>();

    /** The documents of which some values are left out of the column {@code data}, by id. */
    private final Map<String, Document> lacking = new HashMap<>();

    /** The version of each delete, by id. */
    private final Map<String, String> deletes = new HashMap<>();
  }

  /** Writes the rows; nothing else writes to this table meanwhile. */
  public void write(Map<String, Row> rows) {
    try {
      writeAll(rows);
    } catch (MillraceException e) {
      if (!Blame.isUnexplained(e) || !rejections.allowsDeadLetters()) {
        throw e;
      }
      // Documents that cause the unknown error become dead letters. Their old rows stay, because
      // the error may have nothing to do with their values.
      new CulpritSearch(rows, rejections.deadLetterIds(namespace), this::writeAll)
          .run(e)
          .forEach((oid, culprit) -> rejections.handle(new DeadLetterId(namespace, oid), culprit));
    }
  }

  private void writeAll(Map<String, Row> rows) {
    Work work = new Work();
    rows.forEach((oid, row) -> {
      switch (row) {
        case Row.Put put -> route(document(oid, put.version(), put.json(), null), work);
        case Row.Marked marked ->
            route(
                document(
                    oid, marked.version(), marked.json(), RowVersion.instant(marked.version())),
                work);
        case Row.Gone gone -> work.deletes.put(oid, gone.version());
        case Row.Misfit misfit -> {
          rejections.handle(new DeadLetterId(namespace, oid), misfit);
          work.deletes.put(oid, misfit.version());
        }
      }
    });
    // Wait for the bulk requests first, because none may run while columns are created.
    handleRejected(work.plain.await(), work);
    work.needingColumns.forEach(document -> writeWithNewColumns(document, work));
    handleRejected(bulk.write(work.later), work);
    if (table.usesSoftDeletes()) {
      work.deletes.replaceAll(
          (oid, version) -> rejections.originalVersion(namespace, oid).orElse(version));
      remover.softDelete(work.deletes);
    } else {
      remover.remove(work.deletes);
    }
    for (String oid : rows.keySet()) {
      Document row = work.lacking.get(oid);
      rejections
          .lacking()
          .written(
              namespace,
              table.name(),
              oid,
              row == null ? List.of() : List.copyOf(LackingFields.of(row, table.data(), mode)));
    }
  }

  /**
   * Deletes stored rows whose version is newer than that of these re-read documents, and which
   * would therefore not be replaced. Only a user's own write produces such a version. Other rows
   * are simply overwritten later, so a crash cannot leave them missing.
   */
  void deleteNewerRows(Map<String, Row> rows) {
    Map<String, String> later = new HashMap<>();
    table
        .storedVersions(rows.keySet())
        .forEach((oid, stored) -> {
          Row row = rows.get(oid);
          if (row != null && stored.version().compareTo(row.version()) > 0) {
            later.put(oid, MAX_VERSION);
          }
        });
    remover.remove(later);
  }

  private static Document document(
      String oid, String version, byte[] json, @Nullable String deletedAt) {
    return new Document(oid, version, SurrogatePairs.inUtf8(json), deletedAt);
  }

  private void route(Document document, Work work) {
    FittedDocument next = FittedDocument.of(document, table.data(), hasRoom, mode);
    DocumentFitter.Fit fit = next.fit();
    fitted(next.document(), fit, work)
        .ifPresent(fit.newColumns() > 0 ? work.needingColumns::add : work.plain::add);
  }

  private Optional<Document> fitted(Document document, DocumentFitter.Fit fit, Work work) {
    work.lacking.remove(document.oid());
    if (fit.newColumns() > 0 && table.losesEmptyName(document)) {
      return applyPolicy(
          table.storable(document), "this version of CrateDB accepts no empty field name", work);
    }
    return fit.omitsAny()
        ? applyPolicy(
            document,
            fit.firstOmitted() + " has a name or value that the table does not accept",
            work)
        : Optional.of(document);
  }

  /**
   * Applies {@code on_misfit}, and returns the document to write. If it becomes a dead letter,
   * returns empty and queues the delete of its row, which would otherwise stay outdated.
   */
  private Optional<Document> applyPolicy(Document document, String reason, Work work) {
    Optional<Document> kept = rejections.handle(namespace, table.name(), document, reason);
    kept.ifPresent(it -> work.lacking.put(it.oid(), it));
    if (kept.isEmpty()) {
      work.deletes.put(document.oid(), document.version());
    }
    return kept;
  }

  /** Writes a document that needs new columns, or queues it if earlier ones have created them. */
  private void writeWithNewColumns(Document document, Work work) {
    FittedDocument next = FittedDocument.of(document, table.data(), hasRoom, mode);
    DocumentFitter.Fit fit = next.fit();
    Optional<Document> kept = fitted(next.document(), fit, work);
    if (kept.isEmpty()) {
      return;
    }
    if (fit.newColumns() == 0 || addsOnlyEmptyValues(kept.get())) {
      work.later.add(kept.get());
      return;
    }
    Optional<String> refused = singleRows.write(kept.get());
    table.reloadColumns();
    refused.ifPresent(reason -> {
      checkColumnLimit(fit.newColumns());
      DocumentFitter.Fit rest = DocumentFitter.of(kept.get().fitting(), table.data(), false);
      applyPolicy(kept.get().with(rest.data()), reason, work).ifPresent(work.later::add);
    });
  }

  private boolean addsOnlyEmptyValues(Document document) {
    return DocumentFitter.of(table.storable(document).fitting(), table.data(), true).newColumns()
        == 0;
  }

  private void checkColumnLimit(int newColumns) {
    if (hasRoom && !table.hasRoomFor(newColumns)) {
      hasRoom = false;
      LOG.warn(
          "MR-CRATE-COLUMNS: table {} has reached its maximum number of columns. Millrace stores further keys only in the column data_misfit",
          table.name());
    }
  }

  /**
   * Handles documents that the server has rejected although they seemed to fit. With {@code
   * on_misfit: text}, writes each again with the part that fits the current columns, and as a last
   * resort with null in {@code data}.
   */
  private void handleRejected(List<Rejection> rejected, Work work) {
    if (rejected.isEmpty()) {
      return;
    }
    table.reloadColumns();
    Map<String, String> reasons = new HashMap<>();
    List<Document> parts = new ArrayList<>();
    for (Rejection each : rejected) {
      reasons.put(each.document().oid(), each.reason());
      DocumentFitter.Fit fit = DocumentFitter.of(each.document().fitting(), table.data(), false);
      applyPolicy(each.document().with(fit.omitsAny() ? fit.data() : null), each.reason(), work)
          .ifPresent(parts::add);
    }
    List<Document> empty = new ArrayList<>();
    for (Rejection each : bulk.write(parts)) {
      if (table.isPartitioned()) {
        // Store a dead letter instead of a row whose `data` is null: the partition is computed from
        // `data`, so such a row would have none.
        Document document = each.document();
        rejections.reject(namespace, document, reasons.getOrDefault(document.oid(), each.reason()));
        work.deletes.put(document.oid(), document.version());
        work.lacking.remove(document.oid());
        continue;
      }
      empty.add(each.document().with(null));
      work.lacking.put(each.document().oid(), empty.getLast());
    }
    for (Rejection each : bulk.write(empty)) {
      throw Blame.table(
          Failure.fatal(
              "MR-CRATE-REFUSED",
              "table %s rejected every part of document %s of %s (%s). Check its columns and constraints"
                  .formatted(table.name(), each.document().oid(), namespace, each.reason())));
    }
  }
}
