package dev.millrace.writer.columns;

import dev.millrace.table.DocumentJson;
import dev.millrace.table.TableOptions;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How a pipeline's tables store documents: only as JSON in the column {@code document}, or also in
 * {@linkplain FieldColumn field columns}. The names of the constants are stored in the target's
 * table {@code millrace_state}.
 */
public enum Layout {
  /** The tables have no field columns, and {@code document} holds Extended JSON. */
  DOCUMENTS,
  /** The tables have had field columns from the start, and {@code document} is complete. */
  TYPED,
  /**
   * The tables began as {@code DOCUMENTS} and got field columns later. The column {@code document}
   * still holds Extended JSON.
   */
  UPGRADED,
  /** As {@link #UPGRADED}, but some rows have no values in the field columns yet. */
  PARTLY_UPGRADED,
  /**
   * As {@link #TYPED}, but {@code document} may leave out the values that other columns hold, and
   * store only the rest.
   */
  REST,
  /** A conversion between {@link #TYPED} and {@link #REST} has begun, in either direction. */
  PARTLY_REST;

  /** Parses a result of {@code word()}. Null, for no stored layout, gives {@code DOCUMENTS}. */
  public static Layout of(@Nullable String word) {
    return word == null ? DOCUMENTS : valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** Returns the name that is stored in {@code millrace_state}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public boolean hasColumns() {
    return this != DOCUMENTS;
  }

  /**
   * Whether {@code document} may be incomplete, so that a value may exist only in its field's
   * column.
   */
  public boolean hasRest() {
    return this == REST || this == PARTLY_REST;
  }

  /** Returns the JSON format of the column {@code document}. */
  public DocumentJson json(TableOptions options) {
    if (hasRest()) {
      // Plain JSON has no type markers such as $date. It is produced only when the row is written,
      // because the table's columns decide which values it can leave out.
      return DeferredJson.PLAIN_ON_DEMAND;
    }
    return this == TYPED
        ? options.columns().json(options.json())
        : DocumentJson.extended(options.json());
  }
}
