package dev.millrace.table;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bson.BsonValue;

/**
 * Derives a row's key from the document's {@code _id}. The key is normally the {@link
 * CanonicalKey}. If that is too long for the database's index, or has characters that the database
 * cannot store, the key is its hash: <code>{"$sha256":"…"}</code>. No canonical key has this form.
 */
public final class RowKey {
  private RowKey() {}

  /**
   * @param maxBytes a key with more UTF-8 bytes than this is hashed
   */
  public static Function<RawValue, String> within(int maxBytes) {
    return within(maxBytes, key -> true);
  }

  /**
   * @param maxBytes a key with more UTF-8 bytes than this is hashed
   * @param storable whether the database can store all characters of a key
   */
  public static Function<RawValue, String> within(int maxBytes, Predicate<String> storable) {
    return id -> {
      String key = CanonicalKey.of(id);
      // A Java char takes at most three bytes in UTF-8, so a short key fits without measuring.
      boolean fits = key.length() <= maxBytes / 3 || utf8(key).length <= maxBytes;
      return fits && storable.test(key) ? key : hashed(key);
    };
  }

  /**
   * Whether a row belongs to a document.
   *
   * @param key the document's {@code _id}
   * @param id the row's key, plain or hashed
   */
  public static boolean isOf(BsonValue key, String id) {
    String canonical = CanonicalKey.of(key);
    return canonical.equals(id) || hashed(canonical).equals(id);
  }

  private static String hashed(String key) {
    return "{\"$sha256\":\"%s\"}".formatted(sha256(key));
  }

  /** Returns the SHA-256 of the text's UTF-8 bytes, in lower-case hex. */
  public static String sha256(String text) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(utf8(text)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
