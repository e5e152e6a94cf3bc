package dev.millrace.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies a server that runs with the client's own configuration. The client often calls it by an
 * address that no certificate names, such as 127.0.0.1. So beside a certificate of a trusted
 * authority for the host that was called, it accepts:
 *
 * <ul>
 *   <li>the very certificate of the configuration: the server has proven that it has its key;
 *   <li>one of a trusted authority with exactly the same names, as in the middle of a renewal.
 * </ul>
 */
public final class SiblingTrust extends X509ExtendedTrustManager {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private final X509ExtendedTrustManager authorities;
  private final List<X509Certificate> own;

  private SiblingTrust(X509ExtendedTrustManager authorities, List<X509Certificate> own) {
    this.authorities = authorities;
    this.own = own;
  }

  /**
   * Creates a context from the current content of the files. The caller must enable the check of
   * host names, as Java's HTTP client does.
   *
   * @param certificate the file of the configuration's own certificate
   */
  public static SSLContext context(Trust trust, Optional<Path> certificate)
      throws TlsFileException {
    List<X509Certificate> own =
        certificate.isPresent() ? Certificates.in(PemFile.read(certificate.get())) : List.of();
    try {
      TrustManager authorities = TlsFiles.read(trust, Optional.empty()).trustManagers()[0];
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          null,
          new TrustManager[] {new SiblingTrust((X509ExtendedTrustManager) authorities, own)},
          null);
      return context;
    } catch (TlsFileException e) {
      throw e;
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsFileException("Java cannot set up TLS (%s)".formatted(e.getMessage()), e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (!isSibling(chain, type)) {
      authorities.checkServerTrusted(chain, type, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    if (!isSibling(chain, type)) {
      authorities.checkServerTrusted(chain, type, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (!isSibling(chain, type)) {
      throw new CertificateException("the name of the server is not known");
    }
  }

  /**
   * Whether the server presents the configuration's own certificate, or a trusted one with the same
   * host names.
   *
   * @throws CertificateException if the names are the same, but the authority is not trusted
   */
  private boolean isSibling(X509Certificate[] chain, String type) throws CertificateException {
    if (own.contains(chain[0])) {
      return true;
    }
    Set<List<?>> names = hosts(chain[0]);
    for (X509Certificate certificate : own) {
      if (!names.isEmpty() && names.equals(hosts(certificate))) {
        authorities.checkServerTrusted(chain, type);
        return true;
      }
    }
    return false;
  }

  private static Set<List<?>> hosts(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names == null
        ? Set.of()
        : names.stream()
            .filter(name -> List.of(DNS_NAME, IP_ADDRESS).contains((Integer) name.getFirst()))
            .collect(Collectors.toSet());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("this trust manager is for clients only");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}
