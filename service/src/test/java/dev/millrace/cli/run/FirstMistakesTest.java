package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.lab.PostgresServer;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mistake in an address gets one error, on the right side, that names the cause. */
@NeedsServers
@SystemTest
class FirstMistakesTest {
  private static final String DATABASE = Lab.freshName("mistakes");

  @TempDir static Path folder;
  private static PostgresServer postgres;
  private static Map<String, String> addresses;

  @BeforeAll
  static void start() throws IOException {
    Path rules =
        Files.writeString(
            folder.resolve("pg_hba.conf"),
            """
            host all postgres 127.0.0.1/32 trust
            host all scram 127.0.0.1/32 scram-sha-256
            host all plain 127.0.0.1/32 password
            """);
    postgres = PostgresServer.builder().fsync(false).setting("hba_file", rules.toString()).start();
    Lab.mongo().client().getDatabase(DATABASE).getCollection("orders").insertOne(new Document());
    addresses =
        Map.of(
            "MONGO", "127.0.0.1:" + Lab.mongo().port(0),
            "PG", "127.0.0.1:" + postgres.port(),
            "NATS", URI.create(Lab.nats().url()).getAuthority(),
            "CLOSED", "127.0.0.1:" + Ports.free());
  }

  @AfterAll
  static void stop() {
    postgres.close();
    Lab.mongo().client().getDatabase(DATABASE).drop();
  }

  private static String error(String uri, String sink) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            "{http: {port: 0}, pipelines: [{name: a, source: {uri: '%s'}, sink: %s}]}"
                .formatted(uri, sink));
    Ran ran = Ran.with(addresses, List.of("check", file.toString()));
    assertThat(ran.code()).as("%s", ran).isEqualTo(ExitCode.FAILED);
    assertThat(ran.out()).containsOnlyOnce("ERROR ").doesNotContain("Zq8xK", "Exception");
    return ran.out()
        .lines()
        .filter(line -> line.contains("ERROR "))
        .findFirst()
        .orElseThrow()
        .strip();
  }

  @ParameterizedTest
  @CsvSource({
    "app:Zq8xK@${MONGO}/shop, database shop.*authSource=admin",
    "${NATS}/shop, another kind of server",
  })
  void ofTheSource(String address, String cause) throws IOException {
    assertThat(error("mongodb://" + address, "{type: stdout}"))
        .startsWith("source")
        .containsPattern(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "postgres, url, postgresql://scram@${PG}/postgres, LOGIN.*requires a password",
    "postgres, url, postgresql://scram:@${PG}/postgres, LOGIN.*requires a password",
    "postgres, url, postgresql://plain@${PG}/postgres, LOGIN.*requires a password",
    "postgres, url, postgresql://scram:Zq8xK@${PG}/postgres, rejected the user name or the password",
    "postgres, url, postgresql://other:Zq8xK@${PG}/postgres, add a line to pg_hba.conf",
    "postgres, url, postgresql://postgres@${PG}/typo, CREATE DATABASE",
    "postgres, url, postgresql://postgres@${PG}/postgres?sslmode=require, does not offer it",
    "postgres, url, postgresql://postgres@${MONGO}/postgres, port is that of PostgreSQL",
    "postgres, url, postgresql://postgres@${NATS}/postgres, another kind of server",
    "postgres, url, postgresql://postgres@${CLOSED}/postgres, PostgreSQL is running",
    "mongodb, uri, mongodb://app:Zq8xK@${MONGO}/copy, MR-MONGODB-CREDENTIALS.*authSource=admin",
    "mongodb, uri, mongodb://${MONGO}/?replicaSet=typo&serverSelectionTimeoutMS=100, MR-MONGODB-.*replicaSet=lab",
    "nats, url, tls://${NATS}, does not offer TLS",
    "nats, url, nats://app:Zq8xK@${CLOSED}, nats-server is running",
    "kafka, servers, ${NATS}, another kind of server",
    "kafka, servers, ${CLOSED}, broker is running",
    "crate, url, http://${PG}, usually 4200",
  })
  void ofTheTarget(String type, String key, String address, String cause) throws IOException {
    assertThat(
            error(Lab.mongo().uri(DATABASE), "{type: %s, %s: '%s'}".formatted(type, key, address)))
        .startsWith("target")
        .containsPattern(cause);
  }
}
