package dev.millrace.source.mongo;

import static dev.millrace.testing.Authority.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.testing.Authority;
import dev.millrace.testing.Authority.Issued;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.TlsMongo;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsServers
@SystemTest
class MongoTlsTest {
  private static final Authority AUTHORITY = new Authority("ours");
  private static final Authority STRANGER = new Authority("other");

  @TempDir static Path folder;
  private static TlsMongo mongo;
  private Path authorities;
  private Path identity;

  @BeforeAll
  static void start() {
    mongo = new TlsMongo(folder, AUTHORITY);
  }

  @AfterAll
  static void stop() {
    mongo.close();
  }

  @BeforeEach
  void reset() {
    mongo.rotate(AUTHORITY, TlsMongo.certificateOf(AUTHORITY));
    authorities = write(folder.resolve("ca.pem"), AUTHORITY.certificate());
    identity = write(folder.resolve("client.pem"), AUTHORITY.issue(TlsMongo.USER).both());
  }

  @Test
  void logsInByAnEncryptedKeyWithOptionsInAnyLetterCaseAndWithoutTlsTrue() {
    Issued issued = AUTHORITY.issue(Authority.keys("RSA"), TlsMongo.USER);
    write(identity, issued.key("p@ss&") + issued.certificate());
    String uri =
        mongo.uri("shop")
            + "&TLSCAFILE=%s&tlscertificatekeyfile=%s".formatted(authorities, identity)
            + "&authmechanism=mongodb-x509&tlsCertificateKeyFilePassword=";

    assertThat(MongoUri.fault(uri + "p@ss%26")).isEmpty();
    assertConnects(uri + "p@ss%26");
    assertThatThrownBy(() -> MongoClients.connect(uri + "hunter2"))
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.failure().code()).isEqualTo("MR-TLS-FILE"))
        .hasMessageContaining("password for the key")
        .hasMessageContaining("`tlsCertificateKeyFile`")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void namesAnUnknownAuthorityUnlessTheUriAllowsIt() {
    write(authorities, STRANGER.certificate());

    assertFails(uri(""), "unknown authority", "tlsCAFile", "127.0.0.1:");
    assertFails(mongo.uri("shop") + "&tls=true", "unknown authority");
    assertFails(uri("&tlsAllowInvalidHostnames=true"), "unknown authority");
    assertFails(uri("&tlsInsecure=false"), "unknown authority");
    assertConnects(uri("&tlsAllowInvalidCertificates=true"));
    assertConnects(uri("&tlsInsecure=true"));
  }

  @Test
  void namesAWrongHostNameUnlessTheUriAllowsIt() {
    mongo.rotate(AUTHORITY, AUTHORITY.issue("O=servers,CN=db", "other.example"));

    assertFails(uri(""), "another host name");
    assertConnects(uri("&tlsAllowInvalidHostnames=true"));
  }

  @Test
  void namesARevokedServer() {
    Issued revoked = TlsMongo.certificateOf(AUTHORITY);
    mongo.rotate(AUTHORITY, revoked);

    assertFails(
        uri("&tlsCRLFile=" + write(folder.resolve("crl.pem"), AUTHORITY.revoke(revoked))),
        "is revoked");
  }

  @Test
  void namesARejectedClientCertificate() {
    assertFails(mongo.uri("shop") + "&tlsCAFile=" + authorities, "requires a client certificate");
    write(identity, STRANGER.issue(TlsMongo.USER).both());
    assertFails(uri(""), "rejected the client certificate");
    write(identity, AUTHORITY.issueExpired(TlsMongo.USER).both());
    assertFails(uri(""), "rejected the client certificate, because it has expired");
    write(identity, AUTHORITY.issue("O=clients,CN=unknown").both());
    assertFails(uri(""), "rejected the client certificate as a login");
  }

  @Test
  void aClientThatLivesLongReadsRenewedFiles() {
    mongo.rotate(STRANGER, TlsMongo.certificateOf(STRANGER));
    try (MongoPing health = new MongoPing(new Secret(uri("")))) {
      assertThat(health.answers()).isFalse();

      write(authorities, STRANGER.certificate());
      write(identity, STRANGER.issue(TlsMongo.USER).both());

      await().atMost(Patience.LIMIT).until(health::answers);
    }
  }

  private String uri(String more) {
    return "%s&tls=true&authMechanism=MONGODB-X509&tlsCAFile=%s&tlsCertificateKeyFile=%s%s"
        .formatted(mongo.uri("shop"), authorities, identity, more);
  }

  /** The pipeline's clients, health checks and the diagnosis of single members. */
  private static void assertConnects(String uri) {
    try (MongoClient client = MongoClients.connect(uri + "&serverSelectionTimeoutMS=60000");
        MongoPing health = new MongoPing(new Secret(uri))) {
      assertThat(client.listDatabaseNames()).contains("admin");
      await().atMost(Patience.LIMIT).until(health::answers);
      await()
          .atMost(Patience.LIMIT)
          .until(() -> Members.ask(uri).getFirst().condition() == Members.Condition.HEALTHY);
    }
  }

  /** Tries until the driver has had the time for a handshake. */
  private static void assertFails(String uri, String... words) {
    try (MongoClient client = MongoClients.connect(uri + "&serverSelectionTimeoutMS=100")) {
      await()
          .atMost(Patience.LIMIT)
          .untilAsserted(() -> {
            MongoException e =
                catchThrowableOfType(
                    MongoException.class, () -> client.listDatabaseNames().first());
            assertThat(e).isNotNull();
            Failure failure = MongoFailures.of(e, "testing").failure();
            assertThat(failure.message()).as(e.getMessage()).contains(words);
          });
    }
  }
}
