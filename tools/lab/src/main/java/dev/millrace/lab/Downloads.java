package dev.millrace.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;

/** The time limit and the checksum of downloads. */
final class Downloads {
  /** The time limit for one download or one build. */
  static final Duration DEADLINE = Duration.ofMinutes(20);

  private Downloads() {}

  static String sha256(Path file) throws IOException {
    return sha256(Files.newInputStream(file));
  }

  /** Reads and closes the stream. The result is in lower-case hex. */
  static String sha256(InputStream content) throws IOException {
    try (content) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      new DigestInputStream(content, digest).transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }
}
