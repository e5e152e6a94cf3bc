package dev.millrace.testing;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcaMiscPEMGenerator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemObjectGenerator;

/** A certificate authority for tests. It needs no other program, and takes milliseconds. */
public final class Authority {
  private static final Duration DAY = Duration.ofDays(1);

  private final X500Name name;
  private final KeyPair keys = keys("EC");
  private final X509CertificateHolder certificate;

  /** A certificate and its key. */
  public record Issued(X509CertificateHolder holder, KeyPair keys) {
    public String certificate() {
      return pem(holder);
    }

    /** In PKCS#8. */
    public String key() {
      return pem(new PemObject("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    /** In OpenSSL's traditional format, encrypted. */
    public String key(String password) {
      try {
        return pem(
            new JcaMiscPEMGenerator(
                keys.getPrivate(),
                new JcePEMEncryptorBuilder("AES-256-CBC")
                    .setProvider(new BouncyCastleProvider())
                    .build(password.toCharArray())));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** As MongoDB takes them. */
    public String both() {
      return certificate() + key();
    }
  }

  public Authority(String commonName) {
    name = new X500Name("CN=" + commonName);
    certificate = sign(name, keys, Instant.now().plus(DAY), true);
  }

  /** The authority's own, in PEM. */
  public String certificate() {
    return pem(certificate);
  }

  /**
   * @param subject such as {@code CN=millrace}
   * @param hosts names or IP addresses, for a server
   */
  public Issued issue(String subject, String... hosts) {
    return issue(keys("EC"), subject, hosts);
  }

  public Issued issue(KeyPair pair, String subject, String... hosts) {
    return new Issued(
        sign(new X500Name(subject), pair, Instant.now().plus(DAY), false, hosts), pair);
  }

  public Issued issueExpired(String subject, String... hosts) {
    KeyPair pair = keys("EC");
    return new Issued(
        sign(new X500Name(subject), pair, Instant.now().minus(DAY), false, hosts), pair);
  }

  /** A certificate revocation list, in PEM. */
  public String revoke(Issued... revoked) {
    Date yesterday = Date.from(Instant.now().minus(DAY));
    X509v2CRLBuilder list = new X509v2CRLBuilder(name, yesterday);
    list.setNextUpdate(Date.from(Instant.now().plus(DAY)));
    for (Issued each : revoked) {
      list.addCRLEntry(each.holder().getSerialNumber(), yesterday, CRLReason.keyCompromise);
    }
    return pem(list.build(signer()));
  }

  /**
   * @param algorithm EC, RSA or Ed25519
   */
  public static KeyPair keys(String algorithm) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      if (!algorithm.equals("Ed25519")) {
        generator.initialize(algorithm.equals("EC") ? 256 : 2048);
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Replaces the file in one step. Only its owner may read it, as servers require of a key. */
  public static Path write(Path file, String pem) {
    try {
      Path part = Files.writeString(Files.createTempFile(file.getParent(), "pem", ".part"), pem);
      return Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private X509CertificateHolder sign(
      X500Name subject, KeyPair pair, Instant end, boolean isAuthority, String... hosts) {
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name,
            new BigInteger(63, new SecureRandom()),
            Date.from(Instant.now().minus(DAY.multipliedBy(2))),
            Date.from(end),
            subject,
            pair.getPublic());
    try {
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority));
      if (hosts.length > 0) {
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(Stream.of(hosts).map(Authority::host).toArray(GeneralName[]::new)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return builder.build(signer());
  }

  private static GeneralName host(String host) {
    return new GeneralName(
        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private ContentSigner signer() {
    try {
      return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
    } catch (OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String pem(Object object) {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(
          object instanceof PemObjectGenerator ready ? ready : new JcaMiscPEMGenerator(object));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }
}
