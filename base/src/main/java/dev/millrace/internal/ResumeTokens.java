package dev.millrace.internal;

import java.util.Locale;
import java.util.UUID;

/** The resume token of an event contains the UUID of the event's collection. */
public final class ResumeTokens {
  private ResumeTokens() {}

  /** Returns the UUID as the hexadecimal {@code _data} of a token has it. */
  public static String spelling(UUID collection) {
    return collection.toString().replace("-", "").toUpperCase(Locale.ROOT);
  }

  public static boolean isOfCollection(String token, UUID collection) {
    return token.toUpperCase(Locale.ROOT).contains(spelling(collection));
  }
}
