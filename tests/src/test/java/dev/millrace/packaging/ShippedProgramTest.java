package dev.millrace.packaging;

import static dev.millrace.testing.Authority.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.demo.targets.SearchDemo;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.NatsClients;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.S3Server;
import dev.millrace.lab.SearchServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.model.Namespace;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import dev.millrace.targets.crate.LiveCrate;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.targets.kafka.CommittedRecords;
import dev.millrace.targets.opensearch.LiveSearch;
import dev.millrace.testing.Authority;
import dev.millrace.testing.Authority.Issued;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Program;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.TlsMongo;
import dev.millrace.testing.TlsPostgres;
import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.awaitility.core.ThrowingRunnable;
import org.bson.Document;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each target works from the runnable jar, on the modules of the packaged runtime. Other tests have
 * the libraries as separate jars, and a whole JDK. {@code package/test} runs these on the archive.
 */
@NeedsServers
@SystemTest
class ShippedProgramTest {
  private final String database = Lab.freshName("shipped");
  private final MongoCollection<Document> orders =
      Lab.mongo().client().getDatabase(database).getCollection("orders");
  @TempDir Path folder;
  private ShippedProgram shipped;

  @BeforeEach
  void install() throws IOException {
    shipped = new ShippedProgram(folder);
    orders.insertMany(
        List.of(new Document("_id", 1).append("city", "Zürich"), new Document("_id", 2)));
  }

  @Test
  @GuardsData
  void eachBuiltInTargetIsTestedHere() {
    assertThat(TargetTypes.all())
        .extracting(TargetType::name)
        .containsExactlyInAnyOrder(
            "crate",
            "iceberg",
            "kafka",
            "mongodb",
            "nats",
            "opensearch",
            "postgres",
            "sqlite",
            "stdout");
  }

  @Test
  @GuardsData
  void writesToPostgres() throws IOException {
    Lab.postgres().createDatabase(database);
    assertReplicates(
        "{type: postgres, url: '%s'}".formatted(Lab.postgres().uri(database)),
        () -> PostgresImage.read(Lab.postgres().url(database), "public"));
  }

  @Test
  @GuardsData
  void writesToIcebergInS3() throws IOException {
    try (S3Server s3 = S3Server.start()) {
      Map<String, String> catalog = new HashMap<>(s3.icebergProperties());
      catalog.put("uri", "jdbc:sqlite:" + folder.resolve("catalog.db"));
      String sink =
          "{type: iceberg, warehouse: '%s', catalog: %s, commit_interval: 100ms, index_folder: index}"
              .formatted(S3Server.BUCKET, new Document(catalog).toJson());
      assertReplicates(
          sink,
          () -> {
            try (IcebergImage lake = IcebergImage.inS3(S3Server.BUCKET, catalog)) {
              return lake.read();
            }
          });
    }
  }

  @Test
  @GuardsData
  void writesToKafkaWithPushedMetricsEnabled() throws IOException {
    assertReplicates(
        "{type: kafka, servers: '%s', kafka: {enable.metrics.push: 'true'}}"
            .formatted(Lab.kafka().address()),
        () -> CommittedRecords.image(Lab.kafka().address(), database + ".orders"));
  }

  /** This login needs Bouncy Castle, whose own jar is signed. */
  @Test
  @GuardsData
  void writesToNatsWithAnNkey() throws Exception {
    NKey key = NKey.createUser(null);
    Path seed = Files.writeString(folder.resolve("user.nk"), new String(key.getSeed()));
    try (NatsServer nats = NatsServer.builder().nkey(new String(key.getPublicKey())).start()) {
      Options login =
          NatsClients.options()
              .server(nats.url())
              .authHandler(Nats.staticCredentials(null, key.getSeed()))
              .build();
      assertReplicates(
          "{type: nats, url: '%s', nkey_file: '%s'}".formatted(nats.url(), seed),
          () -> {
            Connection connection = Nats.connect(login);
            try {
              return JetStreamImage.read(connection, database);
            } finally {
              connection.close();
            }
          });
    }
  }

  @Test
  @GuardsData
  void writesToMongoDbWithNativeCompression() throws IOException {
    String mirror = Lab.freshName("mirror");
    assertReplicates(
        "{type: mongodb, uri: '%s&compressors=snappy', namespaces: {%s: %s}}"
            .formatted(Lab.mongo().uri(), database, mirror),
        () -> MongoImage.read(Lab.mongo().client(), mirror, database));
  }

  /** The server has no logins, so it ignores the signatures. */
  @Test
  @GuardsData
  void writesToOpenSearchWithSignedRequests() throws IOException {
    try (LiveSearch search = new LiveSearch(SearchServer.Product.OPENSEARCH)) {
      configure(
          Lab.mongo().uri(database),
          "{type: opensearch, url: '%s', prefix: %s, aws_region: eu-west-1}"
              .formatted(search.url, search.prefix),
          "");
      try (Program millrace =
          run(
              "-Daws.accessKeyId=made-up -Daws.secretAccessKey=made-up -Daws.disableEc2Metadata=true")) {
        assertSnapshotAndChanges(millrace, () -> SearchDemo.image(search.target()));
      }
    }
  }

  @Test
  @NeedsCrate
  @GuardsData
  void writesToCrateDb() throws IOException {
    try (LiveCrate crate = new LiveCrate()) {
      assertReplicates(
          "{type: crate, url: '%s', schema: %s, native: false}"
              .formatted(LiveCrate.node(), crate.schema()),
          () -> crate.image(new Namespace(database, "orders")));
    }
  }

  @Test
  @GuardsData
  void writesToSqliteFromASourceWithAnSrvAddress() throws IOException {
    Path file = folder.resolve("rows.db");
    configure(
        "mongodb+srv://%s/%s?tls=false".formatted(NameServer.CLUSTER, database),
        "{type: sqlite, file: '%s'}".formatted(file),
        "");
    // With these two options, Java asks no name server of the system.
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost " + NameServer.MEMBER + "\n");
    try (NameServer names =
            new NameServer(Lab.mongo().port(0), "replicaSet=" + MongoServers.SET_NAME);
        Program millrace =
            run("-Djdk.net.hosts.file=hosts -Djava.naming.provider.url=" + names.url())) {
      assertSnapshotAndChanges(millrace, () -> SqliteImage.read(file));
    }
  }

  @Test
  @GuardsData
  void aClusterElectsALeaderThatWritesToStdout() throws IOException {
    configure(
        Lab.mongo().uri(database),
        "{type: stdout}",
        "cluster: {size: 3, address: 127.0.0.1, log: raft}");
    try (Program first = run("");
        Program second = run("");
        Program third = run("")) {
      awaitUntil(
          () -> assertThat(first.output() + second.output() + third.output()).contains("Zürich"),
          first,
          second,
          third);
    }
  }

  @Test
  void keepsReplicatingWithMutualTlsWhileAllCertificatesAndTheAuthorityAreRenewed()
      throws Exception {
    Authority old = new Authority("old");
    Path authorities = folder.resolve("ca.pem");
    Path both = folder.resolve("client.pem");
    Path certificate = folder.resolve("client.crt");
    Path key = folder.resolve("client.key");
    Issued first = old.issue(TlsMongo.USER);
    write(authorities, old.certificate());
    write(both, first.both());
    write(certificate, first.certificate());
    write(key, first.key());
    try (TlsMongo mongo = new TlsMongo(folder, old);
        TlsPostgres postgres = new TlsPostgres(folder, old)) {
      MongoClient client = mongo.servers().client();
      MongoCollection<Document> secured = client.getDatabase(database).getCollection("orders");
      secured.insertOne(new Document("_id", 1));
      configure(
          mongo.uri(database)
              + "&tls=true&tlsCAFile=ca.pem&tlsCertificateKeyFile=client.pem&authMechanism=MONGODB-X509",
          "{type: postgres, url: '%s'}"
              .formatted(
                  postgres.url()
                      + "?sslmode=verify-full&sslrootcert=ca.pem&sslcert=client.crt&sslkey=client.key"),
          "");
      ThrowingRunnable targetIsEqual =
          () -> {
            SinkImage rows = PostgresImage.read(postgres.server().url(), "public");
            Comparison found =
                Comparison.compare(client, database, List.of("orders"), List.of(), rows);
            assertThat(found.exactlyOnceInOrder()).as("%s", found).isTrue();
          };
      try (Program millrace = run("")) {
        awaitUntil(targetIsEqual, millrace);
        awaitUntil(() -> get(millrace, "health"), millrace);

        // The keys are late, and the servers restart in between: every connection is a new one.
        Authority next = new Authority("next");
        Issued second = next.issue(TlsMongo.USER);
        write(authorities, next.certificate());
        write(both, second.certificate() + first.key());
        write(certificate, second.certificate());
        postgres.restartWith(next);
        mongo.restartWith(next);
        secured.insertOne(new Document("_id", 2));
        awaitUntil(() -> assertThat(millrace.output()).contains("MR-TLS-KEY-MISMATCH"), millrace);
        write(both, second.both());
        write(key, second.key());
        secured.updateOne(Filters.eq(1), Updates.set("city", "東京"));

        awaitUntil(targetIsEqual, millrace);
        awaitUntil(() -> get(millrace, "health"), millrace);
        assertThat(millrace.output()).doesNotContain("\tat ", "PRIVATE KEY");
      }
    }
  }

  @Test
  void messagesOfDriversAreEnglishOnAGermanSystem() throws IOException {
    configure(
        Lab.mongo().uri(database),
        "{type: postgres, url: '%s?sslmode=require'}".formatted(Lab.postgres().uri()),
        "");
    try (Program millrace = run("-Duser.language=de")) {
      await()
          // Millrace recognizes this cause by the English text of the driver.
          .untilAsserted(
              () -> assertThat(millrace.output()).contains("the server does not offer it"));
    }
  }

  @Test
  @GuardsData
  void theRuntimeHasWhatIsLoadedByName() throws IOException {
    try (Program probe = shipped.java(LoadedByName.class)) {
      assertThat(probe.awaitExit()).as(probe::output).isZero();
    }
  }

  private void configure(String source, String sink, String more) throws IOException {
    Files.writeString(
        folder.resolve("millrace.yaml"),
        """
        http: {port: 0}
        pipelines:
          - name: %s
            source: {uri: '%s', collections: [orders]}
            sink: %s
        %s
        """
            .formatted(database, source, sink, more));
  }

  private Program run(String javaOptions) throws IOException {
    return shipped.millrace(javaOptions, "run", "millrace.yaml");
  }

  private void assertReplicates(String sink, Callable<SinkImage> target) throws IOException {
    configure(Lab.mongo().uri(database) + "&compressors=zstd", sink, "");
    try (Program millrace = run("")) {
      assertSnapshotAndChanges(millrace, target);
    }
  }

  private void assertSnapshotAndChanges(Program millrace, Callable<SinkImage> target) {
    awaitUntil(() -> assertEqualToSource(target.call()), millrace);
    orders.insertOne(new Document("_id", 3));
    orders.updateOne(Filters.eq(1), Updates.set("city", "東京"));
    orders.deleteOne(Filters.eq(2));
    awaitUntil(() -> assertEqualToSource(target.call()), millrace);
    awaitUntil(
        () -> assertThat(get(millrace, "metrics")).contains("millrace_", "jvm_memory_"), millrace);
    assertThat(millrace.output())
        .doesNotContain("NoClassDefFoundError", "ClassNotFoundException", "UnsatisfiedLinkError");
  }

  private void assertEqualToSource(SinkImage target) {
    Comparison found =
        Comparison.compare(Lab.mongo().client(), database, List.of("orders"), List.of(), target);
    assertThat(found.exactlyOnceInOrder()).as("%s", found).isTrue();
    assertThat(found.documents()).isEqualTo(2);
  }

  /** Fails unless the status is one of success. */
  private static String get(Program millrace, String path) throws IOException {
    Matcher page = Pattern.compile("page at (http://\\S+/)").matcher(millrace.output());
    assertThat(page.find()).isTrue();
    try (InputStream in = URI.create(page.group(1) + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Reading a target fails until Millrace has created its tables, topics or streams. */
  private static void awaitUntil(ThrowingRunnable holds, Program... running) {
    try {
      await()
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptions()
          .failFast("Millrace ended", () -> !Stream.of(running).allMatch(Program::isAlive))
          .untilAsserted(holds);
    } catch (ConditionTimeoutException | TerminalFailureException e) {
      throw new AssertionError(Stream.of(running).map(Program::output).toList().toString(), e);
    }
  }
}
