package dev.millrace.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** Reads certificates and revocation lists. Other parts of a file, such as a key, are skipped. */
final class Certificates {
  private Certificates() {}

  private interface Decoder<T> {
    T decode(CertificateFactory factory, InputStream der) throws GeneralSecurityException;
  }

  static List<X509Certificate> in(PemFile file) throws TlsFileException {
    return all(
        file,
        "CERTIFICATE",
        "certificate",
        (factory, der) -> (X509Certificate) factory.generateCertificate(der));
  }

  static List<CRL> revocationsIn(PemFile file) throws TlsFileException {
    return all(file, "X509 CRL", "revocation list", CertificateFactory::generateCRL);
  }

  private static <T> List<T> all(PemFile file, String label, String what, Decoder<T> decoder)
      throws TlsFileException {
    List<T> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (byte[] der : file.isDer() ? List.of(file.bytes()) : blocks(file, label)) {
        found.add(decoder.decode(factory, new ByteArrayInputStream(der)));
      }
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      throw new TlsFileException(
          "%s is incomplete, or no %s in PEM format".formatted(file, what), e);
    }
    if (found.isEmpty()) {
      throw new TlsFileException(
          "%s contains no %s: expected a line -----BEGIN %s-----".formatted(file, what, label));
    }
    return found;
  }

  private static List<byte[]> blocks(PemFile file, String label) throws IOException {
    List<byte[]> blocks = new ArrayList<>();
    try (PemReader reader = new PemReader(new StringReader(file.text()))) {
      for (PemObject it = reader.readPemObject(); it != null; it = reader.readPemObject()) {
        // OpenSSL also writes TRUSTED CERTIFICATE.
        if (it.getType().endsWith(label)) {
          blocks.add(it.getContent());
        }
      }
    }
    return blocks;
  }
}
