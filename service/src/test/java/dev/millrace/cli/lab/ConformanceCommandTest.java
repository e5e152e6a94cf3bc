package dev.millrace.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Main;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Binaries;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.QuickJvm;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.SystemTest;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;

/** Runs the command as a user does. Most tests share a replica set of one member with a login. */
@NeedsServers
class ConformanceCommandTest {
  private static final String SUITE = "RETRYABLE_WRITES_TESTS";

  private static MongoServers servers;
  @TempDir Path folder;

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().auth().start();
  }

  @AfterAll
  static void stop() {
    servers.close();
  }

  private static Ran run(String uri, String... more) {
    List<String> line = new ArrayList<>(List.of("conformance", "retryable-writes", "--uri", uri));
    line.addAll(List.of(more));
    return Ran.of(line);
  }

  private static String lastLine(Ran ran) {
    return ran.out().lines().toList().getLast();
  }

  /** Without {@code --uri}, the command starts a replica set of its own. */
  private static Ran runAlone(Map<String, String> environment, String... more) {
    List<String> line = new ArrayList<>(List.of("conformance", "retryable-writes"));
    line.addAll(List.of(more));
    return Ran.with(environment, line);
  }

  /** The test in login.yml fails if its client did not send its appName. */
  @Test
  void someBuiltInTestsPassAndRemoveTheirDatabase() {
    Ran ran = run(servers.uri(), "--only", "^login.yml|^delete.yml: deleteOne: its reply");

    assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(ExitCode.OK);
    assertThat(lastLine(ran)).isEqualTo("2 tests: 2 passed, 0 failed, 0 skipped");
    assertThat(servers.client().listDatabaseNames())
        .containsExactlyInAnyOrder("admin", "config", "local");
  }

  @Test
  @GuardsData
  void allBuiltInTestsThatNeedOnlyOneMemberPass() {
    Ran ran = run(servers.uri());

    assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(ExitCode.OK);
    assertThat(lastLine(ran)).matches("\\d+ tests: \\d+ passed, 0 failed, 4 skipped");
  }

  @Test
  @GuardsData
  void theFailoverTestPassesOnATemporaryReplicaSetWithALogin() {
    Map<String, String> usualServer = Map.of("MONGOD", Binaries.system().mongod().toString());

    Ran ran = runAlone(usualServer, "--only", "^login.yml|failover test");

    assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(ExitCode.OK);
    assertThat(lastLine(ran)).isEqualTo("2 tests: 2 passed, 0 failed, 0 skipped");
  }

  @Test
  @SystemTest
  void allBuiltInTestsPassOnATemporaryMongoDb8WithALogin() {
    boolean chosen =
        !System.getenv().getOrDefault("MONGOD", "").isEmpty()
            || !System.getProperty("mongod.version", "").isEmpty();

    Ran ran = runAlone(System.getenv());

    assertThat(ran.code()).as(ran.out() + ran.err()).isEqualTo(ExitCode.OK);
    assertThat(ran.out())
        .startsWith("MongoDB " + (chosen ? Binaries.version(Binaries.system().mongod()) : "8.0."))
        .contains("passed  login.yml: ");
    assertThat(lastLine(ran)).matches("\\d+ tests: \\d+ passed, 0 failed, 3 skipped");
  }

  @Test
  @SystemTest
  void startsTheProgramInMongodWhateverItsVersion() throws Exception {
    Path mongod = failingMongod();

    Ran ran = runAlone(Map.of("MONGOD", mongod.toString()), "--only", "^login.yml");

    assertThat(ran.code()).as(ran.out()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(folder.resolve("mongod.started")).exists();
  }

  /** Writes a script that claims to be MongoDB 6, and ends as soon as it is started. */
  private Path failingMongod() throws Exception {
    Path script =
        Files.writeString(
            folder.resolve("mongod"),
            """
            #!/bin/sh
            if [ "$1" = --version ]; then echo 'db version v6.0.1'; exit 0; fi
            : >"$0.started"
            exit 1
            """);
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Test
  @SystemTest
  void clientsGetTheOptionsOfTheirFileAndTestsThatDoNotApplyAreSkipped() throws Exception {
    Files.writeString(
        folder.resolve("options.yml"),
        """
        schemaVersion: "1.0"
        createEntities:
          - client:
              id: client
              observeEvents: [commandStartedEvent]
              uriOptions: {w: 1, journal: true, retryWrites: false, directConnection: true}
          - database: {id: store, client: client, databaseName: millrace_conformance}
          - collection: {id: goods, database: store, collectionName: goods}
        initialData: [{databaseName: millrace_conformance, collectionName: goods, documents: []}]
        tests:
          - description: options
            operations:
              - {name: insertOne, object: goods, arguments: {document: {_id: nuts}}}
              - {name: runCommand, object: store, arguments: {command: {ping: 1}}}
            expectEvents:
              - client: client
                events:
                  - commandStartedEvent:
                      command: {writeConcern: {w: 1, j: true}, txnNumber: {$$exists: false}}
                  # The driver adds this read preference only on a direct connection.
                  - commandStartedEvent: {command: {$readPreference: {mode: primaryPreferred}}}
          - description: for routers
            runOnRequirements: [{topologies: [sharded]}]
            unheardOf: true
        """);

    Ran ran = run(servers.uri() + "&w=majority", "--tests", folder.toString());

    assertThat(lastLine(ran)).as(ran.out()).isEqualTo("2 tests: 1 passed, 0 failed, 1 skipped");
  }

  @Test
  @SystemTest
  void withoutRetryableWritesTestsFailAndListTheCommandsSent() {
    Ran ran = run(servers.uri() + "&retryWrites=false", "--only", "updateOne: ");

    assertThat(ran.code()).isEqualTo(ExitCode.FAILED);
    assertThat(ran.out())
        .contains("FAILED  update.yml: updateOne: the connection breaks once")
        .contains("  updateOne", "    expected: no error", "    actual:   com.mongodb.Mongo")
        .containsPattern("update to 127\\.0\\.0\\.1:\\d+, no txnNumber");
  }

  /**
   * The server puts the rest of its documents in one by one, though the connection is gone: with
   * the fail point off by then they would be there, once in ten times.
   */
  @Test
  @SystemTest
  void writeStoppedBeforeCommitIsNotCommittedWhenItsCaseEnds() throws Exception {
    StringBuilder file = new StringBuilder("data: []\ntests:\n");
    int cases = Repeats.of(15, 60);
    for (int i = 0; i < cases; i++) {
      file.append(
          """
            - description: nothing is committed, %d
              failPoint: {configureFailPoint: onPrimaryTransactionalWrite, mode: alwaysOn, data: {failBeforeCommitExceptionCode: 1}}
              operation: {name: insertMany, arguments: {documents: [{_id: 7}, {_id: 8}, {_id: 9}]}}
              outcome: {error: true, collection: {data: []}}
          """
              .formatted(i));
    }
    Files.writeString(folder.resolve("never.yml"), file);

    Ran ran = run(servers.uri(), "--tests", folder.toString());

    assertThat(lastLine(ran))
        .as(ran.out())
        .isEqualTo("%1$d tests: %1$d passed, 0 failed, 0 skipped".formatted(cases));
  }

  @Test
  @SystemTest
  void failPointsAreOffAfterAFailedCase() throws Exception {
    Files.writeString(
        folder.resolve("wrong.yml"),
        """
        tests:
          - description: wrong
            failPoint:
              configureFailPoint: failCommand
              mode: alwaysOn
              data: {failCommands: [insert], errorCode: 2}
            operation: {name: insertOne, arguments: {document: {_id: 1}}}
            outcome: {result: {insertedId: 2}}
        """);

    Ran ran = run(servers.uri(), "--tests", folder.toString());

    assertThat(ran.code()).isEqualTo(ExitCode.FAILED);
    MongoDatabase free = servers.client().getDatabase("free");
    free.getCollection("a").insertOne(new Document());
    free.drop();
  }

  @Test
  @SystemTest
  void failPointsAreOffWhenTheProcessIsStopped() throws Exception {
    Files.writeString(
        folder.resolve("hangs.yml"),
        """
        tests:
          - description: hangs
            failPoint:
              configureFailPoint: failCommand
              mode: alwaysOn
              data: {failCommands: [insert], blockConnection: true, blockTimeMS: 10000}
            operation: {name: insertOne, arguments: {document: {_id: 1}}}
            outcome: {result: {insertedId: 1}}
        """);
    Process process =
        new ProcessBuilder(
                QuickJvm.command(
                    "-cp",
                    System.getProperty("java.class.path"),
                    Main.class.getName(),
                    "conformance",
                    "retryable-writes",
                    "--uri",
                    servers.uri(),
                    "--tests",
                    folder.toString()))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("out").toFile())
            .start();
    try {
      await().until(ConformanceCommandTest::isOn);
      process.destroy();
      process.waitFor();

      assertThat(isOn()).isFalse();
    } finally {
      process.destroyForcibly();
    }
  }

  private static boolean isOn() {
    String point = "failpoint.failCommand";
    Document asked = new Document("getParameter", 1).append(point, 1);
    Document answer = servers.client().getDatabase("admin").runCommand(asked);
    return answer.get(point, Document.class).getInteger("mode") != 0;
  }

  @Test
  @SystemTest
  void refusesADeploymentWithOtherDatabases() {
    MongoDatabase shop = servers.client().getDatabase("shop");
    shop.getCollection("orders").insertOne(new Document());
    try {
      Ran refused = run(servers.uri(), "--only", "deleteOne: ");
      Ran told = run(servers.uri(), "--only", "deleteOne: ", "--yes");

      assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
      assertThat(refused.err()).startsWith("MR-CONFORMANCE-DATABASES: ").contains("shop", "--yes");
      assertThat(told.code()).as(told.out()).isEqualTo(ExitCode.OK);
      assertThat(shop.getCollection("orders").countDocuments()).isEqualTo(1);
    } finally {
      shop.drop();
    }
  }

  @Test
  @SystemTest
  void refusesAnInvalidUri() {
    Ran none = run("mongo://u:hunter2@h");
    Ran timed = run(servers.uri() + "&timeoutMS=1000");

    assertThat(List.of(none.code(), timed.code())).containsOnly(ExitCode.USAGE);
    assertThat(none.err()).startsWith("MR-CONFORMANCE-URI: ").doesNotContain("hunter2");
    assertThat(timed.err()).startsWith("MR-CONFORMANCE-URI: ").contains("timeoutMS");
  }

  @Test
  @SystemTest
  void refusesAServerWithoutTestCommands() {
    try (MongoServers plain = MongoServers.builder().parameter("enableTestCommands", "0").start()) {
      Ran ran = run(plain.uri());

      assertThat(ran.code()).isEqualTo(ExitCode.USAGE);
      assertThat(ran.err()).startsWith("MR-CONFORMANCE-COMMANDS: ");
    }
  }

  @Test
  @SystemTest
  void runWithoutTestsFails() {
    Ran none = run(servers.uri(), "--only", "no such test");
    Ran skipped = run(servers.uri(), "--only", "MMAPv1");

    assertThat(none.code()).isEqualTo(ExitCode.FAILED);
    assertThat(none.err()).startsWith("MR-CONFORMANCE-NOTHING: ");
    assertThat(skipped.code()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  @SystemTest
  void junitFormatIsJUnitXml() throws Exception {
    Ran ran = run(servers.uri(), "--only", "MMAPv1|deleteOne: its", "--format", "junit");

    Element root =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(ran.out().getBytes(StandardCharsets.UTF_8)))
            .getDocumentElement();
    assertThat(root.getTagName()).isEqualTo("testsuites");
    assertThat(root.getElementsByTagName("testcase").getLength()).isEqualTo(2);
    assertThat(root.getElementsByTagName("skipped").getLength()).isEqualTo(1);
  }

  /** The suite of the specification is not ours to ship; whoever has it names its folder. */
  @Test
  @EnabledIfEnvironmentVariable(
      named = SUITE,
      matches = ".+",
      disabledReason = "needs a folder with test files of retryable writes in " + SUITE)
  @SystemTest
  void applicableTestsOfTheSpecificationPass() {
    Ran ran = runAlone(System.getenv(), "--tests", System.getenv(SUITE));

    assertThat(ran.code()).as(ran.out()).isEqualTo(ExitCode.OK);
    System.out.println(lastLine(ran));
  }
}
