package dev.millrace.targets.crate.writing;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Failure;
import dev.millrace.model.MissingField;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingValues;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.LackingFields;
import dev.millrace.targets.crate.values.DocumentFitter;
import dev.millrace.targets.crate.values.SurrogatePairs;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.values.Value;
import dev.millrace.targets.crate.writing.BulkWriter.Rejection;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.RowBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one table: in bulk requests if that is safe, otherwise one by one.
 *
 * <p>A bulk request is not safe if a document adds a column to {@code OBJECT(DYNAMIC)}, or gives
 * one its first type. After such a row, CrateDB 6.4.3 stores the new version of the following rows
 * but keeps their old documents, and reports success. And if such a row is older than the stored
 * one, the upsert's {@code CASE} sets the document to null.
 *
 * <p>So {@link DocumentFitter} first compares each document with the columns. {@link
 * SingleRowWriter} writes those that add columns, which then exist for all others. {@link
 * ColumnPlanner} declares the columns of a native table instead.
 */
public final class RowWriter {
  /**
   * A version that sorts after all others, even after arbitrary text that a user has put into the
   * column {@code version}.
   */
  static final String MAX_VERSION = "\uffff";

  private final CrateTable table;
  private final boolean keepsMisfitsAsText;
  private final JsonMode mode;
  private final SingleRowWriter singleRows;
  private final BulkWriter bulk;
  private final RowRemover remover;
  private final ColumnPlanner planner;
  private final NativeColumns nativeColumns;
  private final WarnOnce warnings = new WarnOnce(RowWriter.class);

  /** False once a document was rejected that would exceed the table's limit of columns. */
  private boolean hasRoom = true;

  RowWriter(
      CrateClient client,
      CrateTable table,
      CrateSettings config,
      ColumnPlanner planner,
      Runnable requireTerm) {
    this.planner = planner;
    this.nativeColumns = NativeColumns.of(client, table, config, requireTerm);
    this.mode = config.tables().json();
    this.keepsMisfitsAsText = config.keepsMisfitsAsText();
    this.table = table;
    this.singleRows = new SingleRowWriter(client, table);
    this.bulk = new BulkWriter(client, table);
    this.remover = new RowRemover(client, table);
  }

  RowRemover remover() {
    return remover;
  }

  /** The remaining work of one batch. */
  private final class Work {
    private final RowBatch batch;

    /** The requests for documents that need no new columns. */
    private final BulkWriter.Requests plain = bulk.new Requests();

    /** Documents whose new columns are created by earlier ones, so that they can follow in bulk. */
    private final List<Document> later = new ArrayList<>();

    private final List<Document> needingColumns = new ArrayList<>();

    /** Documents with empty values whose columns other documents of the batch may create. */
    private final List<Document> awaitingColumns = new ArrayList<>();

    /** The documents of which some values are left out of the column {@code data}, by id. */
    private final Map<String, Document> lacking = new HashMap<>();

    /** The version of each delete, by id. */
    private final Map<String, String> deletes = new HashMap<>();

    Work(RowBatch batch) {
      this.batch = batch;
    }
  }

  /** Writes the rows; nothing else writes to this table meanwhile. */
  public void write(RowBatch batch) {
    Map<String, Row> rows = batch.rows();
    Work work = new Work(batch);
    prepareRefreshedRows(batch);
    rows.forEach((oid, row) -> {
      switch (row) {
        case Row.Put put ->
            route(document(oid, put.version(), put.json(), put.fields(), null), work);
        case Row.Marked marked ->
            route(
                document(
                    oid,
                    marked.version(),
                    marked.json(),
                    marked.fields(),
                    RowVersion.instant(marked.version())),
                work);
        case Row.Gone gone -> work.deletes.put(oid, gone.version());
        case Row.Misfit misfit -> throw new IllegalArgumentException("a dead letter is no row");
      }
    });
    // Wait for the bulk requests first, because none may run while columns are created.
    handleRejected(work.plain.await(), work);
    if (!work.needingColumns.isEmpty()
        && !planner.declare(table, batch.collection(), work.needingColumns, nativeColumns)) {
      reportFull();
    }

    Stream.concat(work.needingColumns.stream(), work.awaitingColumns.stream())
        .forEach(document -> writeWithNewColumns(document, work));
    handleRejected(bulk.write(work.later), work);
    nativeColumns.withheld().fillNewColumns();
    if (table.usesSoftDeletes()) {
      remover.softDelete(work.deletes);
    } else {
      remover.remove(work.deletes);
    }
    for (String oid : rows.keySet()) {
      Document row = work.lacking.get(oid);
      List<MissingField> fields =
          row == null ? List.of() : List.copyOf(LackingFields.of(row, table.form(mode)));
      for (MissingField field : batch.reportMissingFields(oid, fields)) {
        Warning.of(
                "MR-CRATE-MISMATCH",
                "queries of table {table} miss values of field {field}, because `data` cannot hold them exactly",
                table.name(),
                MissingValues.inSentence(field.path()))
            .advice(
                "`data_misfit` has these documents. {}",
                ColumnAdvice.phrase(batch.collection(), field))
            .about(batch.collection())
            .risk(Warning.Risk.MISSES_VALUES)
            .log(RowWriter.class);
      }
    }
  }

  /**
   * Deletes stored rows whose version is newer than that of a re-read document, and which would
   * therefore not be replaced. Only a user's own write produces such a version. Other rows are
   * simply overwritten later, so a crash cannot leave them missing.
   */
  private void prepareRefreshedRows(RowBatch batch) {
    List<String> refreshed = batch.rows().keySet().stream().filter(batch::isRefreshed).toList();
    if (refreshed.isEmpty()) {
      return;
    }
    // The user may have changed a column that rejected these documents earlier.
    table.reloadColumns();
    Map<String, String> later = new HashMap<>();
    table
        .storedVersions(refreshed)
        .forEach((oid, stored) -> {
          Row row = batch.rows().get(oid);
          if (row != null && stored.version().compareTo(row.version()) > 0) {
            later.put(oid, MAX_VERSION);
          }
        });
    remover.remove(later);
  }

  private Document document(
      String oid, String version, byte[] json, RowFields fields, @Nullable String deletedAt) {
    // A native table never sends this JSON as `data`, so it can spare the search.
    byte[] whole = table.columns().isNative() ? json : SurrogatePairs.inUtf8(json);
    return new Document(oid, version, whole, whole, false, deletedAt, fields.document());
  }

  private TableForm.Fitted fit(Document document) {
    return table.form(mode).fit(document.json(), document.bson(), hasRoom);
  }

  private void route(Document document, Work work) {
    TableForm.Fitted next = fit(document);
    if (next.needsColumns()
        && (table.columns().isNative() || !addsOnlyEmptyValues(document.with(next)))) {
      work.needingColumns.add(document);
    } else if (next.needsColumns() || !next.withheld().isEmpty()) {
      work.awaitingColumns.add(document);
    } else {
      fitted(document, next, work).ifPresent(work.plain::add);
    }
  }

  private Optional<Document> fitted(Document whole, TableForm.Fitted next, Work work) {
    Document document = whole.with(next);
    DocumentFitter.Fit fit = next.fit();
    nativeColumns.withheld().note(next.withheld());
    if (next.isRounded()) {
      reportRounded();
    }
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
    if (keepsMisfitsAsText) {
      work.lacking.put(document.oid(), document);
      return Optional.of(document);
    }
    reject(document.oid(), reason, work);
    return Optional.empty();
  }

  private static void reject(String oid, String reason, Work work) {
    work.deletes.put(oid, work.batch.rejectNow(oid, reason));
    work.lacking.remove(oid);
  }

  /** Writes a document that needs new columns, or queues it if earlier ones have created them. */
  private void writeWithNewColumns(Document document, Work work) {
    TableForm.Fitted next = fit(document);
    DocumentFitter.Fit fit = next.fit();
    Optional<Document> kept = fitted(document, next, work);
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
      if (hasRoom && !table.hasRoomFor(fit.newColumns())) {
        reportFull();
      }
      if (hasRoom && keepsMisfitsAsText) {
        createOtherColumns(kept.get(), reason);
      }
      DocumentFitter.Fit rest = DocumentFitter.of(kept.get().fitting(), table.data(), false);
      applyPolicy(kept.get().with(rest.data()), reason, work).ifPresent(work.later::add);
    });
  }

  /** One rejected value must not keep the document's other new fields from their columns. */
  private void createOtherColumns(Document document, String reason) {
    Document part = document.with(DocumentFitter.of(document.fitting(), table.data(), true).data());
    if (!addsOnlyEmptyValues(part)) {
      // The search writes each field that the server accepts.
      var _ = new RejectedFields(part, table.data(), singleRows::write).acceptedPart(reason);
      table.reloadColumns();
    }
  }

  private boolean addsOnlyEmptyValues(Document document) {
    return DocumentFitter.of(table.storable(document).fitting(), table.data(), true).newColumns()
        == 0;
  }

  private void reportRounded() {
    warnings.warn(
        table.name(),
        () ->
            Warning.of(
                    "MR-CRATE-ROUNDED",
                    "table {table} has rounded decimals in `data`, because their columns hold fewer digits",
                    table.name())
                .advice("`data_misfit` has the exact documents"));
  }

  private void reportFull() {
    hasRoom = false;
    Warning.of(
            "MR-CRATE-COLUMNS",
            "table {table} has reached its maximum number of columns. Millrace stores further keys only in the column data_misfit",
            table.name())
        .log(RowWriter.class);
  }

  /**
   * Handles documents that the server has rejected although they seemed to fit. With {@code
   * on_misfit: text}, writes each again without the fields that the server rejects, and as a last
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
      applyPolicy(keepsMisfitsAsText ? acceptedPart(each) : each.document(), each.reason(), work)
          .ifPresent(parts::add);
    }
    for (Rejection each : bulk.write(parts)) {
      if (table.isPartitioned()) {
        // Store a dead letter instead of a row whose `data` is null: the partition is computed from
        // `data`, so such a row would have none.
        String oid = each.document().oid();
        reject(oid, reasons.getOrDefault(oid, each.reason()), work);
        continue;
      }
      throw Blame.table(
          Failure.fatal(
              "MR-CRATE-REFUSED",
              "table %s rejected every part of document %s of %s (%s). Check its columns and constraints"
                  .formatted(
                      table.name(),
                      each.document().oid(),
                      work.batch.collection(),
                      each.reason())));
    }
  }

  /**
   * Returns the part of a rejected document that the table accepts. It first fits the document to
   * the current columns, which a user may have changed, because a bulk request must not create a
   * column.
   */
  private Document acceptedPart(Rejection rejection) {
    byte[] sent = rejection.document().fitting();
    Document part =
        rejection
            .document()
            .with(DocumentFitter.of(Value.parse(sent).json(), table.data(), false).data());
    List<Rejection> again =
        Arrays.equals(part.fitting(), sent) ? List.of(rejection) : bulk.write(List.of(part));
    return again.isEmpty() ? part : bulk.acceptedPart(again.getFirst());
  }
}
