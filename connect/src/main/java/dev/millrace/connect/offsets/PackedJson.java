package dev.millrace.connect.offsets;

import dev.millrace.model.Failure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses JSON with gzip and encodes it as Base64. An offset or a task configuration must fit in
 * one record, by default 1 MB. The names and positions of thousands of collections compress well.
 */
final class PackedJson {
  private static final String PREFIX = "gzip:";
  private static final int MAX_READABLE_CHARACTERS = 64_000;

  private PackedJson() {}

  /** Compresses only a large text, so that a small one stays readable. */
  static String ifLarge(String json) {
    return json.length() > MAX_READABLE_CHARACTERS ? pack(json) : json;
  }

  static String pack(String json) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(bytes)) {
      gzip.write(json.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return PREFIX + Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Returns the JSON, and decompresses it if necessary. */
  static String unpack(String text) {
    if (!text.startsWith(PREFIX)) {
      return text;
    }
    try (InputStream gzip =
        new GZIPInputStream(
            new ByteArrayInputStream(
                Base64.getDecoder().decode(text.substring(PREFIX.length()))))) {
      return new String(gzip.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException | IllegalArgumentException e) {
      throw Failure.fatal(
          "MR-STATE-UNREADABLE", "a compressed offset of the connector is damaged", e);
    }
  }
}
