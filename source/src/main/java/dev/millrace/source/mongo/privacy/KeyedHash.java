package dev.millrace.source.mongo.privacy;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes HMAC-SHA-256 as 64 hexadecimal digits. Not thread-safe. */
public final class KeyedHash {
  private static final String ALGORITHM = "HmacSHA256";

  /**
   * A placeholder key, because Java rejects an empty one. It hashes only the fingerprint of the
   * settings, never a field.
   */
  private static final String NO_KEY = "none";

  private final Mac mac;

  public KeyedHash(String key) {
    byte[] bytes = (key.isEmpty() ? NO_KEY : key).getBytes(StandardCharsets.UTF_8);
    try {
      mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(bytes, ALGORITHM));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + ALGORITHM, e);
    }
  }

  public String of(String text) {
    return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
  }

  String of(byte[] bytes, int from, int to) {
    mac.update(bytes, from, to - from);
    return HexFormat.of().formatHex(mac.doFinal());
  }
}
