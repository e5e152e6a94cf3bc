package dev.millrace.model;

import org.jspecify.annotations.Nullable;

/**
 * A field whose values a column or a search index lacks, with the cause. Stored counts have one
 * text for both: the path, and a suffix for the cause. Only their readers call {@link #decode}.
 *
 * @param path as in {@code FieldRules}
 */
public record MissingField(String path, Cause cause) implements Comparable<MissingField> {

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
    RIGHT_TYPE(".\\!"),
    /** The column has the nearest double in place of each of these numbers. */
    ROUNDED(".\\#");

    /** Stored data, which must not change. No real path ends with such an escape. */
    private final String suffix;

    Cause(String suffix) {
      this.suffix = suffix;
    }

    public MissingField in(String path) {
      return new MissingField(path, this);
    }

    public boolean isOfIndex() {
      return this == MAPPING || this == KEPT_MAPPING || this == UNMAPPED;
    }
  }

  /** A field with values of another type than its column, which is the usual cause. */
  public static MissingField of(String path) {
    return Cause.OTHER_TYPE.in(path);
  }

  /** Reads the result of {@link #encoded}, from any release. */
  public static MissingField decode(String encoded) {
    for (Cause cause : Cause.values()) {
      if (!cause.suffix.isEmpty() && encoded.endsWith(cause.suffix)) {
        return cause.in(encoded.substring(0, encoded.length() - cause.suffix.length()));
      }
    }
    return of(encoded);
  }

  /** The text to store. */
  public String encoded() {
    return path + cause.suffix;
  }

  /** Returns the same cause for another path. */
  public MissingField at(String otherPath) {
    return cause.in(otherPath);
  }

  /** Sorts as the stored lists of counts are sorted. */
  @Override
  public int compareTo(MissingField other) {
    return encoded().compareTo(other.encoded());
  }

  /**
   * An enum's hash code differs between runs. That would change the order of a hash map, and so the
   * fields that a limited list of counts names.
   */
  @Override
  public int hashCode() {
    return encoded().hashCode();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MissingField it && cause == it.cause && path.equals(it.path);
  }
}
