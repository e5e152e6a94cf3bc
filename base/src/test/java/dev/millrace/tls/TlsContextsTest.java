package dev.millrace.tls;

import static dev.millrace.testing.Authority.write;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.settings.Secret;
import dev.millrace.testing.Authority;
import dev.millrace.testing.Authority.Issued;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsContextsTest {
  private static final Path OPENSSL = Path.of("src/test/resources/tls");

  @TempDir Path folder;
  private final Authority authority = new Authority("first");
  private Path authorities;
  private Path server;

  @BeforeEach
  void writeFiles() {
    authorities = write(folder.resolve("ca.pem"), authority.certificate());
    server = write(folder.resolve("server.pem"), authority.issue("CN=db", "127.0.0.1").both());
  }

  @ParameterizedTest
  @CsvSource({
    "rsa-pkcs8,",
    "rsa-pkcs1,",
    "rsa-pkcs1-der,",
    "rsa-pkcs1-encrypted, pä ss",
    "ec-with-parameters,",
    "ec-with-parameters, not needed",
    "ec-sec1-der,",
    "ec-sec1-encrypted, pä ss",
    "ec-pkcs8-der,",
    "ec-aes-encrypted, pä ss",
    "ec-des3-encrypted, pä ss",
    "ec-scrypt-encrypted, pä ss",
    "ec-pkcs12-der, ascii",
    "ed25519-pkcs8,"
  })
  void logsInWithEachKeyThatOpenSslWrites(String key, String password) throws Exception {
    Identity identity = ofOpenSsl(key, password);

    assertThat(clientSeenBy(identity.certificate(), client(identity))).isEqualTo("CN=client");
  }

  @ParameterizedTest
  @CsvSource({
    "ec-aes-encrypted, , no password for it is set",
    "ec-aes-encrypted, hunter2, password for the key",
    "ec-sec1-encrypted, hunter2, password for the key",
    "ec-camellia, pä ss, openssl pkcs8 -topk8",
    "ec-absent, , does not exist"
  })
  void saysWhyAKeyCannotBeUsed(String key, String password, String reason) {
    assertThatThrownBy(() -> client(ofOpenSsl(key, password)))
        .isInstanceOf(TlsFileException.class)
        .hasMessageContainingAll(key + ".key", reason)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void readsFilesAsEditorsAndTemplatesLeaveThem() throws Exception {
    Issued issued = authority.issue("CN=me");
    String pem = issued.both();
    for (byte[] content :
        List.of(
            ("\ufeff" + pem.replace("\n", "\r\n")).getBytes(UTF_8),
            pem.getBytes(UTF_16),
            ("\ufeff" + issued.key() + "\ufeff" + issued.certificate()).getBytes(UTF_8),
            ("    friendlyName: Müller\n" + pem).getBytes(ISO_8859_1),
            pem.indent(4).getBytes(UTF_8),
            (issued.key().strip() + issued.certificate()).getBytes(UTF_8),
            ("Bag Attributes\n" + authority.certificate() + "ü\n" + pem).getBytes(UTF_8))) {
      Path file = Files.write(folder.resolve("me.pem"), content);

      assertThat(clientSeenBy(authorities, client(new Identity(file, file)))).isEqualTo("CN=me");
    }
  }

  @Test
  void aDamagedFileIsAlwaysReportedInWords() throws Exception {
    Random random = new Random(1);
    byte[] whole = Files.readAllBytes(server);
    Path file = folder.resolve("damaged.pem");
    for (int round = 0; round < 200; round++) {
      byte[] damaged = Arrays.copyOf(whole, 1 + random.nextInt(whole.length - 10));
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      Files.write(file, damaged);

      assertThatThrownBy(() -> client(new Identity(file, file)))
          .isInstanceOf(TlsFileException.class)
          .hasMessageContaining("damaged.pem");
    }
  }

  @Test
  void usesRenewedFilesAtTheNextConnectionAndTheOldOnesUntilBothAreWritten() throws Exception {
    Issued old = authority.issue("CN=old");
    Identity identity =
        new Identity(
            write(folder.resolve("me.crt"), old.certificate()),
            write(folder.resolve("me.key"), old.key()));
    SSLSocketFactory sockets = client(identity);
    assertThat(clientSeenBy(authorities, sockets)).isEqualTo("CN=old");

    Authority next = new Authority("next");
    Issued renewed = next.issue("CN=new");
    write(identity.certificate(), renewed.certificate());
    assertThat(clientSeenBy(authorities, sockets)).isEqualTo("CN=old");
    assertThatThrownBy(() -> client(identity))
        .isInstanceOfSatisfying(TlsFileException.class, e -> assertThat(e.isMismatch()).isTrue());

    write(identity.key(), renewed.key());
    write(authorities, next.certificate());
    write(server, next.issue("CN=db", "127.0.0.1").both());
    assertThat(clientSeenBy(authorities, sockets)).isEqualTo("CN=new");
  }

  @Test
  void rejectsARevokedServerAndOnlyThat() throws Exception {
    Issued revoked = authority.issue("CN=db", "127.0.0.1");
    Path list = write(folder.resolve("crl.pem"), authority.revoke(revoked));
    SSLSocketFactory sockets =
        TlsContexts.client(
                new Trust.Authorities(authorities, Optional.of(list)),
                Optional.of(new Identity(server, server)))
            .getSocketFactory();
    assertThat(clientSeenBy(authorities, sockets)).isEqualTo("CN=db");

    write(server, revoked.both());
    assertThatThrownBy(() -> clientSeenBy(authorities, sockets))
        .isInstanceOf(SSLHandshakeException.class)
        .hasMessageContaining("revoked");
  }

  /** A method that it inherits would act on a socket that is never connected. */
  @Test
  void aForwardingSocketForwardsEveryMethodOfThisJava() {
    assertThat(ForwardingSocket.class.getMethods())
        .filteredOn(method -> !Modifier.isStatic(method.getModifiers()))
        .allMatch(method ->
            List.of(ForwardingSocket.class, Object.class).contains(method.getDeclaringClass()));
  }

  private static Identity ofOpenSsl(String key, String password) {
    return new Identity(
        OPENSSL.resolve(key.substring(0, key.indexOf('-')) + ".crt"),
        OPENSSL.resolve(key + ".key"),
        Optional.ofNullable(password).map(Secret::new));
  }

  private SSLSocketFactory client(Identity identity) throws TlsFileException {
    return TlsContexts.checkingNames(
            TlsContexts.client(new Trust.Authorities(authorities), Optional.of(identity)))
        .getSocketFactory();
  }

  /** Connects to a server that trusts the given file, and returns whom that server saw. */
  private String clientSeenBy(Path trusted, SSLSocketFactory sockets) throws Exception {
    SSLContext context =
        TlsContexts.client(
            new Trust.Authorities(trusted), Optional.of(new Identity(server, server)));
    try (SSLServerSocket listener =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      listener.setNeedClientAuth(true);
      FutureTask<String> seen = new FutureTask<>(() -> accept(listener));
      Thread.ofVirtual().start(seen);
      try (var socket = sockets.createSocket("127.0.0.1", listener.getLocalPort())) {
        assertThat(socket.getInputStream().read()).isEqualTo(1);
      }
      return seen.get();
    }
  }

  private static String accept(SSLServerSocket listener) throws IOException {
    try (SSLSocket socket = (SSLSocket) listener.accept()) {
      socket.getOutputStream().write(1);
      return socket.getSession().getPeerPrincipal().getName();
    }
  }
}
