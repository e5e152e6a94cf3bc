package dev.millrace.targets.crate.writing;

import dev.millrace.json.JsonMode;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.values.DocumentFitter;

/**
 * A document whose {@code data} is reduced to what the table accepts. {@code fit} has the first
 * omitted field and the number of new columns.
 */
record FittedDocument(Document document, DocumentFitter.Fit fit) {
  /**
   * Fits the whole document to the columns, including fields that an earlier call left out.
   *
   * @param hasRoom whether the table has room for more columns
   */
  static FittedDocument of(Document document, Column data, boolean hasRoom, JsonMode mode) {
    DocumentFitter.Fit fit = DocumentFitter.of(document.json(), data, hasRoom);
    boolean needsOriginal = false;
    // Most documents fit unchanged, and need not be parsed into a tree.
    if (fit.omitsAny() || fit.newColumns() > 0) {
      ColumnForms.Rewritten rewritten = ColumnForms.of(document.json(), data, mode);
      needsOriginal = rewritten.needsOriginal();
      fit = DocumentFitter.of(rewritten.document().json(), data, hasRoom);
    }
    return new FittedDocument(document.with(fit.data(), fit.omitsAny() || needsOriginal), fit);
  }
}
