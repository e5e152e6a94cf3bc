package dev.millrace.source.mongo.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.spi.dns.DnsClient;
import com.mongodb.spi.dns.DnsException;
import com.mongodb.spi.dns.DnsWithResponseCodeException;
import dev.millrace.lab.Lab;
import dev.millrace.model.Failure;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** DNS lacks a cluster's name while the client is created, and has it at the login. */
@NeedsServers
@SystemTest
class TxtRecordTest {
  private static final int NO_SUCH_NAME = 3;
  private static final DnsClient PAUSED =
      (name, type) -> {
        throw new DnsWithResponseCodeException(name, NO_SUCH_NAME, new Exception());
      };
  private static final DnsClient AWAY =
      (name, type) -> {
        throw new DnsException(name, new Exception());
      };

  private final String users = Lab.freshName("users");
  private final DnsClient resumed = (name, type) -> List.of("authSource=" + users);

  @BeforeEach
  void createUser() {
    run("{createUser: 'app', pwd: 'right', roles: []}");
  }

  @AfterEach
  void dropUser() {
    run("{dropUser: 'app'}");
  }

  private void run(String command) {
    Lab.mongo().client().getDatabase(users).runCommand(BsonDocument.parse(command));
  }

  private static Optional<Failure> login(String password, String options, DnsClient atCreation) {
    String uri =
        "mongodb+srv://app:%s@cluster.db.test/shop?tls=false%s".formatted(password, options);
    MongoClientSettings settings =
        ConnectionStrings.settings(uri, atCreation)
            .dnsClient((name, type) -> List.of("0 0 %d a.db.test.".formatted(Lab.mongo().port(0))))
            .inetAddressResolver(host -> List.of(InetAddress.getLoopbackAddress()))
            .build();
    try (MongoClient client = com.mongodb.client.MongoClients.create(settings)) {
      client.getDatabase("admin").runCommand(BsonDocument.parse("{ping: 1}"));
      return Optional.empty();
    } catch (MongoException e) {
      return Optional.of(MongoFailures.of(e, "testing").failure());
    }
  }

  @Test
  void aLoginWithoutTheRecordIsRetriedAndSucceedsWithIt() {
    for (DnsClient dns : List.of(PAUSED, AWAY)) {
      assertThat(login("right", "", dns))
          .containsInstanceOf(Failure.Transient.class)
          .hasValueSatisfying(it -> assertThat(it.message()).contains("TXT record"));
    }
    assertThat(login("right", "", resumed)).isEmpty();
  }

  @Test
  void aWrongPasswordStopsIfTheRecordCannotExplainIt() {
    assertThat(
            List.of(
                login("wrong", "", resumed),
                login("wrong", "", (name, type) -> List.of()),
                login("wrong", "&authSource=" + users, PAUSED)))
        .extracting(it -> it.orElseThrow().code())
        .containsOnly("MR-SOURCE-CREDENTIALS");
  }
}
