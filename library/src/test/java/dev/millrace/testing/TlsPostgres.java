package dev.millrace.testing;

import dev.millrace.lab.PostgresServer;
import dev.millrace.testing.Authority.Issued;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** A PostgreSQL that admits the user millrace only with TLS, and by a certificate with that CN. */
public final class TlsPostgres implements AutoCloseable {
  private final Path authorities;
  private final Path identity;
  private final PostgresServer server;

  public TlsPostgres(Path folder, Authority authority) throws SQLException {
    authorities = folder.resolve("postgres-ca.pem");
    identity = folder.resolve("postgres.pem");
    write(authority, authority.issue("CN=pg", "127.0.0.1"));
    Path rules =
        Authority.write(
            folder.resolve("pg_hba.conf"),
            "host all postgres 127.0.0.1/32 trust\nhostssl all millrace 127.0.0.1/32 cert\n");
    server =
        PostgresServer.builder()
            .fsync(false)
            .setting("ssl", "on")
            .setting("ssl_ca_file", authorities.toString())
            .setting("ssl_cert_file", identity.toString())
            .setting("ssl_key_file", identity.toString())
            .setting("hba_file", rules.toString())
            .start();
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE USER millrace SUPERUSER");
    }
  }

  public PostgresServer server() {
    return server;
  }

  /** Without options. */
  public String url() {
    return "postgresql://millrace@127.0.0.1:%d/postgres".formatted(server.port());
  }

  public void restartWith(Authority authority) {
    restartWith(authority, authority.issue("CN=pg", "127.0.0.1"));
  }

  public void restartWith(Authority trusted, Issued own) {
    server.stop();
    write(trusted, own);
    server.start();
  }

  private void write(Authority trusted, Issued own) {
    Authority.write(authorities, trusted.certificate());
    Authority.write(identity, own.both());
  }

  @Override
  public void close() {
    server.close();
  }
}
