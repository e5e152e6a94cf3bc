package dev.millrace.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.settings.Secret;
import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.ScryptParams;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.KeyDerivationFunc;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.crypto.generators.SCrypt;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.util.encoders.Base64;

/**
 * Reads private keys as OpenSSL writes them: PKCS#8, PKCS#1 and SEC 1, encrypted or not.
 *
 * <p>It does not use Bouncy Castle's security provider. Oracle's Java takes ciphers only from a
 * signed jar, and the runnable jar is not signed.
 */
final class PrivateKeys {
  private record Scheme(String cipher, int keyBytes) {}

  private static final Map<ASN1ObjectIdentifier, Scheme> SCHEMES =
      Map.of(
          NISTObjectIdentifiers.id_aes128_CBC, new Scheme("AES", 16),
          NISTObjectIdentifiers.id_aes192_CBC, new Scheme("AES", 24),
          NISTObjectIdentifiers.id_aes256_CBC, new Scheme("AES", 32),
          PKCSObjectIdentifiers.des_EDE3_CBC, new Scheme("DESede", 24));

  private static final Map<ASN1ObjectIdentifier, String> DIGESTS =
      Map.of(
          PKCSObjectIdentifiers.id_hmacWithSHA1, "SHA1",
          PKCSObjectIdentifiers.id_hmacWithSHA224, "SHA224",
          PKCSObjectIdentifiers.id_hmacWithSHA256, "SHA256",
          PKCSObjectIdentifiers.id_hmacWithSHA384, "SHA384",
          PKCSObjectIdentifiers.id_hmacWithSHA512, "SHA512");

  private PrivateKeys() {}

  /** Returns the first key of the file, in PKCS#8 and not encrypted. */
  static byte[] in(PemFile file, Optional<Secret> password) throws TlsFileException {
    try (PEMParser parser = new PEMParser(new StringReader(pem(file)))) {
      for (Object part = parser.readObject(); part != null; part = parser.readObject()) {
        switch (part) {
          case PrivateKeyInfo key -> {
            return key.getEncoded();
          }
          case PEMKeyPair pair -> {
            return pair.getPrivateKeyInfo().getEncoded();
          }
          case PEMEncryptedKeyPair pair -> {
            return decrypted(file, password, text -> traditional(pair, text));
          }
          case PKCS8EncryptedPrivateKeyInfo key -> {
            return decrypted(file, password, text -> pkcs8(key.toASN1Structure(), text));
          }
          default -> {}
        }
      }
    } catch (TlsFileException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // Omit the cause, because the parser's message may quote the key file.
      throw new TlsFileException(file + " is incomplete, or no private key in PEM format");
    }
    throw new TlsFileException(
        file + " contains no private key: expected a line such as -----BEGIN PRIVATE KEY-----");
  }

  /**
   * Returns the file as PEM text. A DER file has no label, but its first two elements show what it
   * is.
   */
  private static String pem(PemFile file) {
    if (!file.isDer()) {
      return file.text();
    }
    ASN1Sequence key = ASN1Sequence.getInstance(file.bytes());
    String kind;
    if (key.getObjectAt(0) instanceof ASN1Sequence) {
      kind = "ENCRYPTED ";
    } else if (key.getObjectAt(1) instanceof ASN1Sequence) {
      kind = "";
    } else {
      kind = key.getObjectAt(1) instanceof ASN1OctetString ? "EC " : "RSA ";
    }
    return "-----BEGIN %sPRIVATE KEY-----\n%s\n-----END %sPRIVATE KEY-----\n"
        .formatted(kind, Base64.toBase64String(file.bytes()), kind);
  }

  private interface Decryption {
    byte[] with(String password) throws IOException, GeneralSecurityException;
  }

  private static byte[] decrypted(PemFile file, Optional<Secret> password, Decryption decryption)
      throws TlsFileException {
    if (password.isEmpty()) {
      throw new TlsFileException(
          "the key in %s is encrypted, and no password for it is set".formatted(file));
    }
    try {
      // One wrong password in 256 gives valid padding, so the result is parsed too.
      return PrivateKeyInfo.getInstance(decryption.with(password.get().reveal())).getEncoded();
    } catch (NoSuchAlgorithmException e) {
      throw new TlsFileException(
          "the key in %s has an encryption that Millrace does not know: convert it with `openssl pkcs8 -topk8 -v2 aes-256-cbc -in %s -out NEW`"
              .formatted(file, file),
          e);
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      throw new TlsFileException("the password for the key in %s is wrong".formatted(file));
    }
  }

  private static byte[] traditional(PEMEncryptedKeyPair pair, String password) throws IOException {
    // Pass the password as one character per byte. OpenSSL uses the encoded bytes, and Bouncy
    // Castle only the low byte of each character.
    byte[] bytes = password.getBytes(UTF_8);
    char[] characters = new char[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      characters[i] = (char) Byte.toUnsignedInt(bytes[i]);
    }
    return pair.decryptKeyPair(new BcPEMDecryptorProvider(characters))
        .getPrivateKeyInfo()
        .getEncoded();
  }

  /**
   * Decrypts a PKCS#8 key. It implements PBES2 (RFC 8018, section 6.2) itself, because Java's
   * implementation lacks Triple DES, which {@code openssl req} chooses.
   */
  private static byte[] pkcs8(EncryptedPrivateKeyInfo key, String password)
      throws IOException, GeneralSecurityException {
    if (!key.getEncryptionAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2)) {
      var older = new javax.crypto.EncryptedPrivateKeyInfo(key.getEncoded());
      Cipher cipher = Cipher.getInstance(older.getAlgName());
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(older.getAlgName())
              .generateSecret(new PBEKeySpec(password.toCharArray())),
          older.getAlgParameters());
      return cipher.doFinal(key.getEncryptedData());
    }
    PBES2Parameters pbes =
        PBES2Parameters.getInstance(key.getEncryptionAlgorithm().getParameters());
    Scheme scheme = SCHEMES.get(pbes.getEncryptionScheme().getAlgorithm());
    if (scheme == null) {
      throw new NoSuchAlgorithmException(pbes.getEncryptionScheme().getAlgorithm().getId());
    }
    Cipher cipher = Cipher.getInstance(scheme.cipher() + "/CBC/PKCS5Padding");
    cipher.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(
            derive(pbes.getKeyDerivationFunc(), password, scheme.keyBytes()), scheme.cipher()),
        new IvParameterSpec(
            ASN1OctetString.getInstance(pbes.getEncryptionScheme().getParameters()).getOctets()));
    return cipher.doFinal(key.getEncryptedData());
  }

  private static byte[] derive(KeyDerivationFunc function, String password, int bytes)
      throws GeneralSecurityException {
    if (function.getAlgorithm().equals(MiscObjectIdentifiers.id_scrypt)) {
      ScryptParams scrypt = ScryptParams.getInstance(function.getParameters());
      return SCrypt.generate(
          password.getBytes(UTF_8),
          scrypt.getSalt(),
          scrypt.getCostParameter().intValueExact(),
          scrypt.getBlockSize().intValueExact(),
          scrypt.getParallelizationParameter().intValueExact(),
          bytes);
    }
    PBKDF2Params pbkdf = PBKDF2Params.getInstance(function.getParameters());
    ASN1ObjectIdentifier mac = pbkdf.getPrf().getAlgorithm();
    return SecretKeyFactory.getInstance("PBKDF2WithHmac" + DIGESTS.getOrDefault(mac, mac.getId()))
        .generateSecret(
            new PBEKeySpec(
                password.toCharArray(),
                pbkdf.getSalt(),
                pbkdf.getIterationCount().intValueExact(),
                bytes * Byte.SIZE))
        .getEncoded();
  }
}
