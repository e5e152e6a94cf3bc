package dev.millrace.testing;

import dev.millrace.lab.MongoServers;
import dev.millrace.testing.Authority.Issued;
import java.nio.file.Path;
import java.util.List;
import org.bson.Document;

/**
 * A MongoDB that requires a client certificate for TLS, and knows {@link #USER} by it. The lab
 * administers it without TLS, by a password that Millrace does not get.
 */
public final class TlsMongo implements AutoCloseable {
  /** It needs another organization than the server, or MongoDB takes it for a member. */
  public static final String USER = "O=clients,CN=millrace";

  private final Path authorities;
  private final Path identity;
  private final MongoServers servers;

  public TlsMongo(Path folder, Authority authority) {
    authorities = folder.resolve("mongod-ca.pem");
    identity = folder.resolve("mongod.pem");
    write(authority, certificateOf(authority));
    servers =
        MongoServers.builder()
            .auth()
            .arguments("--tlsMode", "allowTLS", "--tlsCAFile", authorities.toString())
            .arguments("--tlsCertificateKeyFile", identity.toString())
            .start();
    // RFC 2253 has the parts of a subject in reverse order.
    servers
        .client()
        .getDatabase("$external")
        .runCommand(
            new Document("createUser", "CN=millrace,O=clients")
                .append("roles", List.of(new Document("role", "root").append("db", "admin"))));
  }

  public static Issued certificateOf(Authority authority) {
    return authority.issue("O=servers,CN=db", "127.0.0.1");
  }

  public MongoServers servers() {
    return servers;
  }

  /** Without a login and without TLS; more options follow an ampersand. */
  public String uri(String database) {
    return "mongodb://127.0.0.1:%d/%s?replicaSet=%s"
        .formatted(servers.port(0), database, MongoServers.SET_NAME);
  }

  /** For new connections; those that are open stay. */
  public void rotate(Authority trusted, Issued own) {
    write(trusted, own);
    servers.runOnPrimary(new Document("rotateCertificates", 1));
  }

  public void restartWith(Authority authority) {
    write(authority, certificateOf(authority));
    servers.kill(0);
    servers.restart(0);
    servers.awaitPrimary();
  }

  private void write(Authority trusted, Issued own) {
    Authority.write(authorities, trusted.certificate());
    Authority.write(identity, own.both());
  }

  @Override
  public void close() {
    servers.close();
  }
}
