package dev.millrace.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Collectors;

/**
 * The content of a certificate or key file at one moment. Two are equal if the file has not
 * changed. Times of modification would not show that: Kubernetes exchanges a link, and a copy can
 * keep its time.
 *
 * @param content one character for each byte
 */
record PemFile(Path path, String content) {
  /**
   * The size limit of a file. The bundle of all public authorities has 0.2 MB; revocation lists can
   * be larger.
   */
  private static final int MAX_BYTES = 64 << 20;

  static PemFile read(Path path) throws TlsFileException {
    if (Files.isDirectory(path)) {
      throw new TlsFileException(path + " is a folder, not a file");
    }
    byte[] bytes;
    try (InputStream in = Files.newInputStream(path)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (NoSuchFileException e) {
      throw new TlsFileException("the file %s does not exist".formatted(path.toAbsolutePath()), e);
    } catch (AccessDeniedException e) {
      throw new TlsFileException(
          "the user %s may not read %s".formatted(System.getProperty("user.name"), path), e);
    } catch (IOException e) {
      throw new TlsFileException("cannot read %s (%s)".formatted(path, e.getMessage()), e);
    }
    if (bytes.length > MAX_BYTES) {
      throw new TlsFileException(path + " is larger than 64 MiB, and so no PEM file");
    }
    return new PemFile(path, new String(bytes, ISO_8859_1));
  }

  byte[] bytes() {
    return content.getBytes(ISO_8859_1);
  }

  /** Whether the file is not text, but a single ASN.1 sequence. */
  boolean isDer() {
    return content.startsWith("0") && !content.contains("-----BEGIN ");
  }

  /**
   * The text without what editors and templates add. PEM is ASCII, so this leaves out all other
   * bytes: byte-order marks, also those between joined files, and the zeros of UTF-16. A strict
   * decoder would refuse the comments that {@code openssl pkcs12} writes in Latin-1.
   */
  String text() {
    return content
        .replaceAll("[^\\p{Print}\\s]", "")
        // `cat` joins the lines of two files if the first does not end with a line break.
        .replace("----------BEGIN ", "-----\n-----BEGIN ")
        .lines()
        .map(String::strip)
        .collect(Collectors.joining("\n"));
  }

  /** Leaves out the content, which may be a private key. */
  @Override
  public String toString() {
    return path.toString();
  }
}
