package dev.millrace.model;

import org.bson.BsonDocument;
import org.bson.BsonInt32;

/**
 * Checks the format version of stored state. The version increases when older releases of Millrace
 * could no longer read the state. State without a version has version 1.
 */
public final class Format {
  public static final int FIRST = 1;

  private static final BsonInt32 DEFAULT_VERSION = new BsonInt32(FIRST);

  private Format() {}

  /** Returns the version in the document's field {@code format}. */
  public static int of(BsonDocument stored) {
    return stored.getNumber("format", DEFAULT_VERSION).intValue();
  }

  /**
   * Rejects state that a newer Millrace wrote.
   *
   * @param what the name of the stored state, for the message
   * @param known the newest format that can be read
   * @throws MillraceException with {@link Failure.Outdated}
   */
  public static void demand(String what, int found, int known) {
    if (found > known) {
      throw Failure.outdated(
          "a newer version of Millrace stored %s: its format is %d, and this version reads formats up to %d"
              .formatted(what, found, known));
    }
  }
}
