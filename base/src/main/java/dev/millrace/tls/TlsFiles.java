package dev.millrace.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertStore;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The settings and file contents of a TLS context at one moment. Equal values give equal contexts.
 */
record TlsFiles(
    Trust trust, @Nullable PemFile authorities, @Nullable PemFile revocations, @Nullable Own own) {

  private record Own(Identity identity, PemFile certificate, PemFile key) {}

  static TlsFiles read(Trust trust, Optional<Identity> identity) throws TlsFileException {
    PemFile authorities = null;
    PemFile revocations = null;
    if (trust instanceof Trust.Authorities files) {
      authorities = PemFile.read(files.file());
      if (files.revocations().isPresent()) {
        revocations = PemFile.read(files.revocations().get());
      }
    }
    return new TlsFiles(
        trust, authorities, revocations, identity.isPresent() ? read(identity.get()) : null);
  }

  private static Own read(Identity identity) throws TlsFileException {
    PemFile certificate = PemFile.read(identity.certificate());
    return new Own(
        identity,
        certificate,
        identity.key().equals(identity.certificate()) ? certificate : PemFile.read(identity.key()));
  }

  SSLContext context() throws TlsFileException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own == null ? null : keyManagers(own), trustManagers(), null);
      return context;
    } catch (TlsFileException e) {
      throw e;
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsFileException("Java cannot set up TLS (%s)".formatted(e.getMessage()), e);
    } catch (NoClassDefFoundError e) {
      throw new TlsFileException(
          "PEM files need the library org.bouncycastle:bcpkix-jdk18on on the class path", e);
    }
  }

  private static KeyManager[] keyManagers(Own own) throws TlsFileException {
    return new KeyManager[] {
      OneKeyManager.of(
              Certificates.in(own.certificate()),
              PrivateKeys.in(own.key(), own.identity().password()))
          .orElseThrow(() -> TlsFileException.mismatch(own.identity()))
    };
  }

  TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
    if (trust instanceof Trust.Anyone) {
      return new TrustManager[] {new InsecureTrustManager()};
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    if (authorities == null) {
      factory.init((KeyStore) null);
    } else {
      factory.init(new CertPathTrustManagerParameters(rules(authorities)));
    }
    return factory.getTrustManagers();
  }

  private PKIXBuilderParameters rules(PemFile file) throws IOException, GeneralSecurityException {
    PKIXBuilderParameters rules =
        new PKIXBuilderParameters(
            Certificates.in(file).stream()
                .map(certificate -> new TrustAnchor(certificate, null))
                .collect(Collectors.toSet()),
            null);
    // Obey the system property checkRevocation, as Java's default trust manager does.
    rules.setRevocationEnabled(
        revocations != null || Boolean.getBoolean("com.sun.net.ssl.checkRevocation"));
    if (revocations != null) {
      rules.addCertStore(
          CertStore.getInstance(
              "Collection",
              new CollectionCertStoreParameters(Certificates.revocationsIn(revocations))));
    }
    return rules;
  }
}
