package dev.millrace.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents one certificate, as OpenSSL does. Java's own key managers present none if the server
 * does not list its authority, and the server then reports a missing certificate.
 */
final class OneKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "identity";

  private final PrivateKey key;
  private final List<X509Certificate> chain;

  private OneKeyManager(PrivateKey key, List<X509Certificate> chain) {
    this.key = key;
    this.chain = chain;
  }

  /** Creates the key manager; empty if none of the certificates belongs to the key. */
  static Optional<OneKeyManager> of(List<X509Certificate> certificates, byte[] pkcs8) {
    for (X509Certificate certificate : certificates) {
      Optional<PrivateKey> key = keyOf(certificate.getPublicKey(), pkcs8);
      if (key.isPresent()) {
        List<X509Certificate> chain = new ArrayList<>(certificates);
        chain.remove(certificate);
        chain.addFirst(certificate);
        return Optional.of(new OneKeyManager(key.get(), chain));
      }
    }
    return Optional.empty();
  }

  private static Optional<PrivateKey> keyOf(PublicKey publicKey, byte[] pkcs8) {
    try {
      PrivateKey key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      return arePair(publicKey, key) ? Optional.of(key) : Optional.empty();
    } catch (GeneralSecurityException ofAnotherAlgorithm) {
      return Optional.empty();
    }
  }

  private static boolean arePair(PublicKey publicKey, PrivateKey key)
      throws GeneralSecurityException {
    if (publicKey instanceof RSAKey one && key instanceof RSAKey other) {
      return one.getModulus().equals(other.getModulus());
    }
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "EC" -> "SHA256withECDSA";
              case "DSA" -> "SHA256withDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update((byte) 0);
    return signature.verify(signed);
  }

  private @Nullable String aliasFor(String... keyTypes) {
    return List.of(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    String alias = aliasFor(types);
    if (alias != null) {
      PresentedCertificates.add(socket, chain.getFirst());
    }
    return alias;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal[] issuers, SSLEngine engine) {
    return aliasFor(types);
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return aliasFor(type);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal[] issuers, SSLEngine engine) {
    return aliasFor(type);
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return chain.toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key;
  }
}
