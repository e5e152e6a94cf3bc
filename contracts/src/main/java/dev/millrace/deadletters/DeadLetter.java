package dev.millrace.deadletters;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import java.util.HexFormat;
import java.util.Optional;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * A document that the target rejected, in its newest state, with the reason.
 *
 * @param id the document's {@code _id} as canonical text, or a hash if that text is too long
 * @param key the {@code _id} as a BSON value; empty if {@code id} is a hash and the document is not
 *     stored, or if {@code namespace} is the old name of a renamed collection. Without a key, the
 *     document is neither retried nor replayed
 * @param time the 64-bit cluster time of the rejected state
 * @param version identifies the rejected state; it changes with each new rejection
 * @param change the operation, such as {@code insert}; empty if the target does not store it
 * @param code the {@code MR-} code of the error
 * @param reason the error message
 * @param document as JSON; null in lists, for a delete, or if the target does not store it
 */
public record DeadLetter(
    Namespace namespace,
    String id,
    Optional<BsonValue> key,
    long time,
    String version,
    String change,
    String code,
    String reason,
    @Nullable String document) {
  private static final int TIME_DIGITS = 16;

  /** Creates a dead letter from a row version, which begins with the cluster time in hex. */
  public static DeadLetter ofRow(
      DeadLetterId address,
      Optional<BsonValue> key,
      String version,
      String code,
      String reason,
      @Nullable String document) {
    return new DeadLetter(
        address.namespace(),
        address.id(),
        key,
        HexFormat.fromHexDigitsToLong(version, 0, TIME_DIGITS),
        version,
        "",
        code,
        reason,
        document);
  }

  /** Returns a copy for lists, which leave out the possibly large document. */
  public DeadLetter withoutDocument() {
    return new DeadLetter(namespace, id, key, time, version, change, code, reason, null);
  }

  public DeadLetterId address() {
    return new DeadLetterId(namespace, id);
  }

  /** Returns the time in ISO 8601, such as {@code 2026-11-21T12:00:00Z}. */
  public String at() {
    return ClusterTime.iso(time);
  }
}
