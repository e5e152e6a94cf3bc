package dev.millrace.targets.crate.writing;

import dev.millrace.json.JsonMode;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.LackingFields;
import dev.millrace.targets.crate.tables.StoredDocuments;
import java.util.List;

/** Fills the present columns of a native table from the documents in {@code data_misfit}. */
public final class MisfitRows {
  private final CrateClient client;
  private final CrateTable table;
  private final JsonMode mode;

  public MisfitRows(CrateClient client, CrateTable table, JsonMode mode) {
    this.client = client;
    this.table = table;
    this.mode = mode;
  }

  /** Whether a row would gain a value, or no longer need {@code data_misfit}. */
  public boolean canGain() {
    StoredDocuments rows = rows();
    for (List<Document> batch = rows.next(); !batch.isEmpty(); batch = rows.next()) {
      if (batch.stream().anyMatch(this::gains)) {
        return true;
      }
    }
    return false;
  }

  /** A row that the server rejects stays as it is, and {@code verify} reports what it lacks. */
  void refill() {
    BulkWriter bulk = new BulkWriter(client, table);
    StoredDocuments rows = rows();
    for (List<Document> batch = rows.next(); !batch.isEmpty(); batch = rows.next()) {
      bulk.rewrite(batch.stream().filter(this::gains).map(this::refilled).toList());
    }
  }

  private StoredDocuments rows() {
    return new StoredDocuments(client, table, table.columns(), StoredDocuments.MISFITS);
  }

  private boolean gains(Document row) {
    Document next = refilled(row);
    return !next.isMisfit()
        || !LackingFields.of(next, table.form(mode))
            .equals(LackingFields.of(row, table.form(mode)));
  }

  public Document refilled(Document row) {
    return row.with(table.form(mode).fit(row.json(), null, /* hasRoom= */ false));
  }
}
