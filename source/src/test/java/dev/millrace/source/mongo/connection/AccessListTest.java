package dev.millrace.source.mongo.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoCredential;
import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import com.mongodb.ServerAddress;
import com.mongodb.client.MongoClient;
import com.mongodb.spi.dns.DnsClient;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** How Atlas keeps a client out. All names lead to loopback, and none reaches a name server. */
class AccessListTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final DnsClient NO_RECORDS = (name, type) -> List.of();
  private static final byte[] FATAL_INTERNAL_ERROR = {21, 3, 3, 0, 2, 2, 80};

  @Test
  void anAlertInPlaceOfTheHandshakePointsToTheList() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 0, LOOPBACK)) {
      Thread.ofVirtual().start(() -> turnAway(server));
      assertExplains(
          "mongodb://127.0.0.1:%d/?tls=true".formatted(server.getLocalPort()),
          "internal_error",
          "IP access list");
    }
  }

  @Test
  void silenceOfAnAtlasHostPointsToTheList() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 0, LOOPBACK)) {
      String uri = "mongodb://a.mongodb.net.test:%d/?tls=true".formatted(silent.getLocalPort());
      assertExplains(uri, "IP access list (Network Access)", "paused");
      assertThat(explanation(uri.replace("mongodb.net", "other"))).doesNotContain("Atlas");
    }
  }

  @Test
  void aMissingNameOfAtlasPointsToAPause() {
    assertExplains("mongodb+srv://a.mongodb.net.test/?tls=true", "no SRV record", "paused");
  }

  @Test
  void aRejectedLoginPointsToTheDatabaseUsers() {
    MongoException badAuth =
        new MongoCommandException(
            BsonDocument.parse("{ok: 0, code: 8000, errmsg: 'bad auth'}"),
            new ServerAddress("a.mongodb.net.test"));
    MongoCredential login = MongoCredential.createCredential("app", "admin", new char[0]);
    assertThat(MongoFailures.of(new MongoSecurityException(login, "", badAuth), "testing"))
        .hasMessageContaining("Database Access");
  }

  private static void turnAway(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write(FATAL_INTERNAL_ERROR);
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException closed) {
        // By the client, or at the end of the test.
      }
    }
  }

  /** Tries until the driver has had the time for its first attempt. */
  private static void assertExplains(String uri, String... words) {
    try (MongoClient client = connect(uri)) {
      await()
          .atMost(Patience.LIMIT)
          .untilAsserted(() -> assertThat(failure(client)).contains(words));
    }
  }

  private static String explanation(String uri) {
    try (MongoClient client = connect(uri)) {
      return failure(client);
    }
  }

  private static MongoClient connect(String uri) {
    MongoClientSettings settings =
        ConnectionStrings.settings(uri + "&serverSelectionTimeoutMS=50", NO_RECORDS)
            .dnsClient(NO_RECORDS)
            .inetAddressResolver(host -> List.of(LOOPBACK))
            .build();
    return com.mongodb.client.MongoClients.create(settings);
  }

  private static String failure(MongoClient client) {
    MongoException e =
        catchThrowableOfType(MongoException.class, () -> client.listDatabaseNames().first());
    return MongoFailures.of(e, "testing").failure().message();
  }
}
