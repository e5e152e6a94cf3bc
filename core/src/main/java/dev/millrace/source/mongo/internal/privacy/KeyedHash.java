package dev.millrace.source.mongo.internal.privacy;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** HMAC-SHA-256 as 64 hexadecimal digits. For one thread. */
public final class KeyedHash {
  private static final String ALGORITHM = "HmacSHA256";

  /** Java rejects an empty key. Without a key, only the fingerprint of the settings is hashed. */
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
