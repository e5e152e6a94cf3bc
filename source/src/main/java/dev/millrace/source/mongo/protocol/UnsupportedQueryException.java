package dev.millrace.source.mongo.protocol;

/** A query is invalid, or a change stream cannot evaluate it. */
public final class UnsupportedQueryException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String found;
  private final String expected;

  UnsupportedQueryException(String found, String expected) {
    super("the filter has %s; expected %s".formatted(found, expected));
    this.found = found;
    this.expected = expected;
  }

  public String found() {
    return found;
  }

  public String expected() {
    return expected;
  }
}
