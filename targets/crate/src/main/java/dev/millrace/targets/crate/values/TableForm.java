package dev.millrace.targets.crate.values;

import dev.millrace.json.JsonMode;
import dev.millrace.model.RawValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How one table stores documents, with its columns as they were last read. */
public final class TableForm {
  private final Column data;
  private final JsonMode mode;
  private final boolean isNative;
  private final boolean hasSpecialColumns;
  private final boolean storesEmptyValues;

  /**
   * A document as a row stores it.
   *
   * @param needsOriginal whether {@code data} does not show the whole document exactly
   * @param needsColumns whether the document has fields for which the table should get new or wider
   *     columns
   * @param withheld the empty arrays and objects for which a native table has no column
   */
  public record Fitted(
      DocumentFitter.Fit fit,
      boolean needsOriginal,
      boolean isRounded,
      boolean needsColumns,
      List<List<String>> withheld) {
    private static Fitted unchanged(byte[] data) {
      return new Fitted(new DocumentFitter.Fit(data, 0, ""), false, false, false, List.of());
    }
  }

  public TableForm(Column data, JsonMode mode, boolean isNative) {
    this(data, mode, isNative, false);
  }

  /**
   * @param storesEmptyValues whether the server creates an untyped column for a null or an empty
   *     array
   */
  public TableForm(Column data, JsonMode mode, boolean isNative, boolean storesEmptyValues) {
    this.storesEmptyValues = storesEmptyValues;
    this.data = data;
    this.mode = mode;
    this.isNative = isNative;
    this.hasSpecialColumns = data.contains(Column::isSpecial);
  }

  public Column data() {
    return data;
  }

  public boolean isNative() {
    return isNative;
  }

  /**
   * @param bson the same document, if it comes from the source
   * @param hasRoom whether the write may create columns
   */
  public Fitted fit(byte[] json, @Nullable RawValue bson, boolean hasRoom) {
    // Most documents need not be parsed into a tree.
    if (isNative) {
      byte[] direct = bson == null ? null : NativeJson.of(bson, data, hasRoom && storesEmptyValues);
      return direct == null ? fitNative(json, hasRoom) : Fitted.unchanged(direct);
    }
    DocumentFitter.Fit fit = DocumentFitter.of(json, data, hasRoom);
    return fit.omitsAny() || fit.newColumns() > 0 || hasSpecialColumns
        ? rewriteAndFit(json, hasRoom)
        : Fitted.unchanged(json);
  }

  /**
   * As {@link #fit}, for a table that is not native. It gives each number the notation from which
   * the server infers its planned column.
   */
  public Fitted rewriteAndFit(byte[] json, boolean hasRoom) {
    Rewriter forms = new ColumnForms(mode, Rewriter.Purpose.WRITE);
    DocumentFitter.Fit fit =
        DocumentFitter.of(forms.rewrite(Value.parse(json), data).json(), data, hasRoom);
    return fitted(fit, forms, false, List.of());
  }

  private Fitted fitNative(byte[] json, boolean hasRoom) {
    NativeForms forms = new NativeForms(mode, Rewriter.Purpose.WRITE, hasRoom && storesEmptyValues);
    DocumentFitter.Fit fit =
        DocumentFitter.of(forms.rewrite(Value.parse(json), data).json(), data, hasRoom);
    return fitted(
        fit.omitsAny()
            ? fit
            : new DocumentFitter.Fit(fit.data(), fit.newColumns(), forms.firstOmitted()),
        forms,
        hasRoom && forms.lacksColumns(),
        forms.withheld());
  }

  private static Fitted fitted(
      DocumentFitter.Fit fit, Rewriter forms, boolean lacksColumns, List<List<String>> withheld) {
    return new Fitted(
        fit,
        fit.omitsAny() || forms.loss() != Converted.Loss.NONE,
        forms.loss() == Converted.Loss.DIGITS,
        lacksColumns || fit.newColumns() > 0,
        withheld);
  }

  /** Returns the same value for a document and for its row, but for the notation of numbers. */
  public Value comparable(byte[] json) {
    return rewrite(json, Rewriter.Purpose.COMPARE);
  }

  /** As {@link #comparable}, with decimals rounded as their columns round them. */
  public Value queried(byte[] json) {
    return rewrite(json, Rewriter.Purpose.QUERY);
  }

  private Value rewrite(byte[] json, Rewriter.Purpose purpose) {
    return (isNative ? new NativeForms(mode, purpose, false) : new ColumnForms(mode, purpose))
        .rewrite(Value.parse(json), data);
  }
}
