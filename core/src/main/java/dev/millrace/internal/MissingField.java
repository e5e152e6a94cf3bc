package dev.millrace.internal;

import java.util.List;

/**
 * A field whose values a column or a search index lacks, with the cause. The public maps of counts
 * have one text for both, the <em>key</em>. Only this class reads its suffix.
 */
public record MissingField(String path, Cause cause) {
  private static final List<Cause> CAUSES = List.of(Cause.values());

  /** A field with several causes gets the advice for the first. */
  public enum Cause {
    /** The values have another type than their column. */
    OTHER_TYPE(""),
    /** The values were only counted. */
    UNKNOWN_TYPE(".\\~"),
    /** The mapping of a search index cannot hold the values. */
    MAPPING(".\\?"),
    /** The same, and a rebuild does not change the field's definition by itself. */
    KEPT_MAPPING(".\\="),
    /** The search index cannot map the field at all. */
    UNMAPPED(".\\-"),
    /** The values cannot be converted to the type that a user has given their column. */
    NOT_CONVERTIBLE(".\\:"),
    /** The values have their column's type, as NaN does, so another type does not help. */
    RIGHT_TYPE(".\\!");

    /** No real path ends with such an escape. */
    private final String suffix;

    Cause(String suffix) {
      this.suffix = suffix;
    }

    public String keyOf(String path) {
      return path + suffix;
    }

    public boolean isOfIndex() {
      return this == MAPPING || this == KEPT_MAPPING || this == UNMAPPED;
    }
  }

  public static MissingField decode(String key) {
    for (Cause cause : CAUSES) {
      if (!cause.suffix.isEmpty() && key.endsWith(cause.suffix)) {
        return new MissingField(key.substring(0, key.length() - cause.suffix.length()), cause);
      }
    }
    return new MissingField(key, Cause.OTHER_TYPE);
  }
}
