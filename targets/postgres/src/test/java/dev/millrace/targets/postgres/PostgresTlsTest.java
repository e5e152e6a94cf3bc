package dev.millrace.targets.postgres;

import static dev.millrace.testing.Authority.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.millrace.lab.TcpProxy;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.testing.Authority;
import dev.millrace.testing.Authority.Issued;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.TlsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsServers
@SystemTest
class PostgresTlsTest {
  private static final Authority AUTHORITY = new Authority("ours");
  private static final Authority STRANGER = new Authority("other");

  @TempDir static Path folder;
  private static TlsPostgres postgres;
  private Path authorities;
  private Path certificate;
  private Path key;

  @BeforeAll
  static void start() throws SQLException {
    postgres = new TlsPostgres(folder, AUTHORITY);
  }

  @AfterAll
  static void stop() {
    postgres.close();
  }

  @BeforeEach
  void writeFiles() {
    authorities = write(folder.resolve("ca.pem"), AUTHORITY.certificate());
    use(AUTHORITY.issue("CN=millrace"));
  }

  @Test
  void abortsAConnectionWhoseWriteIsBlocked() {
    try (TcpProxy link = TcpProxy.to("127.0.0.1", postgres.server().port())) {
      Secret url =
          new Secret("postgresql://postgres@%s/postgres?sslmode=require".formatted(link.address()));
      PostgresTarget target =
          new PostgresTarget(url, Optional.empty(), "public", TableOptions.USUAL);
      try (PostgresDatabase database =
          PostgresDatabase.open(target, "tls", Duration.ofMillis(200))) {
        link.stall();

        assertThatThrownBy(() ->
                database.write(
                    "writing to", it -> Queries.any(it, "SELECT ?", "x".repeat(16 << 20))))
            .hasMessageContaining("has stopped answering");
      }
    }
  }

  @Test
  void logsInWithAnEcKeyAndWithAnEncryptedPkcs1Key() throws SQLException {
    assertThat(protocol("sslmode=verify-full")).isEqualTo("TLSv1.3");

    Issued rsa = AUTHORITY.issue(Authority.keys("RSA"), "CN=millrace");
    use(rsa);
    write(key, rsa.key("a+b c"));
    assertThat(protocol("sslmode=verify-full&sslpassword=a+b%20c&ssl_max_protocol_version=TLSv1.2"))
        .isEqualTo("TLSv1.2");
    assertFails("sslmode=verify-full&sslpassword=wrong", "MR-TLS-FILE", "password for the key");
  }

  @Test
  void checksTheAuthorityWheneverPsqlDoes() throws SQLException {
    Path list = write(folder.resolve("crl.pem"), STRANGER.revoke());
    assertFails("sslmode=require&sslcrl=" + list, "MR-TLS-HANDSHAKE", "no current list");
    write(authorities, STRANGER.certificate());

    for (String options :
        new String[] {"sslmode=verify-ca", "sslmode=require", "ssl=true", "sslrootcert=system"}) {
      assertFails(options, "MR-TLS-HANDSHAKE", "unknown authority");
    }
    assertThat(protocol("sslmode=require&sslrootcert=")).isEqualTo("TLSv1.3");
  }

  @Test
  void checksTheServerAgainstTheAuthorityOfTheVariable() throws SQLException {
    Secret url = new Secret("%s?sslcert=%s&sslkey=%s".formatted(postgres.url(), certificate, key));
    Map<String, String> variables =
        Map.of("PGSSLMODE", "verify-full", "PGSSLROOTCERT", authorities.toString());
    PostgresUrl completed = PostgresUrl.of(url, Optional.empty(), "tls", variables);
    PostgresSession.connect(completed).close();

    write(authorities, STRANGER.certificate());
    assertThatThrownBy(() -> PostgresSession.connect(completed))
        .hasMessageContainingAll("unknown authority", "PGSSLROOTCERT=" + authorities);
  }

  @Test
  void namesAWrongHostNameAndAnExpiredCertificate() throws SQLException {
    try {
      postgres.restartWith(AUTHORITY, AUTHORITY.issue("CN=pg", "other.example"));
      assertFails("sslmode=verify-full", "MR-TLS-HANDSHAKE", "another host name");
      assertThat(protocol("sslmode=verify-ca")).isEqualTo("TLSv1.3");

      postgres.restartWith(AUTHORITY, AUTHORITY.issueExpired("CN=pg", "127.0.0.1"));
      assertFails("sslmode=verify-full", "MR-TLS-HANDSHAKE", "server's certificate has expired");
    } finally {
      postgres.restartWith(AUTHORITY);
    }
  }

  @Test
  void namesARejectedClientCertificate() {
    String rejected = "rejected the client certificate";
    assertFails("sslmode=require&sslcertmode=disable", "MR-POSTGRES-LOGIN", rejected);
    use(STRANGER.issue("CN=millrace"));
    assertFails("sslmode=require", "MR-TLS-HANDSHAKE", rejected);
    use(AUTHORITY.issueExpired("CN=millrace"));
    assertFails("sslmode=require", "MR-TLS-HANDSHAKE", "because it has expired");
    use(AUTHORITY.issue("CN=other"));
    assertFails("sslmode=require", "MR-POSTGRES-LOGIN", rejected);
  }

  @Test
  void aHalfRenewedPairIsRetried() throws SQLException {
    Issued renewed = AUTHORITY.issue("CN=millrace");
    write(certificate, renewed.certificate());
    assertThat(assertFails("sslmode=verify-full", "MR-TLS-KEY-MISMATCH", "client.key"))
        .isInstanceOf(Failure.Transient.class);

    write(key, renewed.key());
    assertThat(protocol("sslmode=verify-full")).isEqualTo("TLSv1.3");
  }

  private void use(Issued issued) {
    certificate = write(folder.resolve("client.crt"), issued.certificate());
    key = write(folder.resolve("client.key"), issued.key());
  }

  private String protocol(String options) throws SQLException {
    String url =
        "%s?sslrootcert=%s&sslcert=%s&sslkey=%s&%s"
            .formatted(postgres.url(), authorities, certificate, key, options);
    PostgresTarget target =
        new PostgresTarget(new Secret(url), Optional.empty(), "public", TableOptions.USUAL);
    try (Connection connection = PostgresSession.connect(target.driverUrl("tls"));
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT version FROM pg_stat_ssl WHERE pid = pg_backend_pid()")) {
      row.next();
      return row.getString(1);
    }
  }

  private Failure assertFails(String options, String code, String words) {
    MillraceException e = catchThrowableOfType(MillraceException.class, () -> protocol(options));
    assertThat(e).as(options).hasMessageContaining(words);
    assertThat(e.failure().code()).isEqualTo(code);
    return e.failure();
  }
}
