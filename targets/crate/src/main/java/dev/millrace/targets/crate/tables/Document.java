package dev.millrace.targets.crate.tables;

import dev.millrace.model.RawValue;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.values.Value;
import dev.millrace.targets.crate.values.Wrappers;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A document, prepared for writing to its row.
 *
 * @param json the whole document, in UTF-8
 * @param data the part for the column {@code data}; null if nothing fits
 * @param isMisfit whether {@code data_misfit} must store the whole document too
 * @param deletedAt the time of a soft delete; otherwise null
 * @param bson the document with its types; null if it comes from a table
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode are not used
public record Document(
    String oid,
    String version,
    byte[] json,
    byte @Nullable [] data,
    boolean isMisfit,
    @Nullable String deletedAt,
    @Nullable RawValue bson) {

  public Document with(TableForm.Fitted fitted) {
    return with(fitted.fit().data(), fitted.needsOriginal());
  }

  /**
   * Returns a copy with this part in {@code data}, and the whole document in {@code data_misfit}.
   */
  public Document with(byte @Nullable [] fitting) {
    return with(fitting, true);
  }

  public Document with(byte @Nullable [] fitting, boolean needsText) {
    return new Document(oid, version, json, fitting, needsText, deletedAt, bson);
  }

  /** Returns the part for the column {@code data}, and throws if there is none. */
  public byte[] fitting() {
    if (data == null) {
      throw new IllegalStateException("document " + oid + " has no content left to write");
    }
    return data;
  }

  /** Returns the parameters of an insert or upsert into the table. */
  public @Nullable Object[] row(CrateTable table) {
    return table.storable(this).parameters(table);
  }

  private @Nullable Object[] parameters(CrateTable table) {
    return table.row(
        oid, data == null ? null : new Request.Json(data), version, misfit(), deletedAt);
  }

  private @Nullable String misfit() {
    return isMisfit ? text() : null;
  }

  /** Returns the whole document as JSON text. */
  public String text() {
    return new String(json, StandardCharsets.UTF_8);
  }

  /** Estimates the size in a request, without an overhead of a few hundred bytes. */
  public int bytes() {
    return (data == null ? 0 : data.length) + (isMisfit ? json.length : 0);
  }

  /** Returns a stored row's document with the types that only its columns have shown. */
  public byte[] typedJson(Column columns) {
    return isMisfit ? json : Wrappers.restoredIn(Value.parse(json), columns).json();
  }
}
