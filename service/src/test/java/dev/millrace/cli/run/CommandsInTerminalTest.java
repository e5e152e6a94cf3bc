package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoException;
import com.mongodb.client.MongoCollection;
import dev.millrace.cli.Main;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.SearchServer;
import dev.millrace.lab.TcpProxy;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The long commands in a terminal of 80 columns, whose user presses Ctrl-C at their progress. */
@NeedsServers
@SystemTest
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows it with these options of script")
class CommandsInTerminalTest {
  private static final int COLUMNS = 80;
  private static final int INTERRUPTED = 130;
  private static final String SHOP = Lab.freshName("terminal");
  private static final String ORDERS = "all_".repeat(20) + "orders";
  private static final String BAR = "….*orders .*\r";

  /** At this rate, the snapshot takes about a minute. */
  private static final int SLOW_BYTES_PER_SECOND = 25_000;

  /** This class has its own, because the cut-over blocks all writes. */
  private static MongoServers mongo;

  @TempDir Path folder;
  private Installation installed;
  private TcpProxy link;
  private String source;
  private String target;

  @BeforeAll
  static void fillSource() {
    mongo = MongoServers.replicaSet();
    collection(SHOP, ORDERS)
        .insertMany(
            IntStream.range(0, 10_000)
                .mapToObj(id -> new Document("_id", id).append("note", "x".repeat(100)))
                .toList());
  }

  @AfterAll
  static void stopSource() {
    mongo.close();
  }

  @BeforeEach
  void install() throws IOException {
    installed = new Installation(folder, Main.class);
    link = TcpProxy.to("127.0.0.1", mongo.port(0));
    source = "mongodb://%s/%s?directConnection=true".formatted(link.address(), SHOP);
    target = folder.resolve("shop.db").toString();
  }

  @AfterEach
  void end() {
    installed.close();
    link.close();
  }

  @Test
  void demoDropsItsDatabase() throws IOException {
    List<String> before = mongo.client().listDatabaseNames().into(new ArrayList<>());
    try (PseudoTerminal demo =
        start(
            "demo",
            "--sink",
            "sqlite",
            "--rate",
            "20",
            "--preload",
            "20",
            "--mongo-uri",
            mongo.uri())) {
      interrupt(demo, "delivered .* lag .*\r", INTERRUPTED);
    }
    assertThat(mongo.client().listDatabaseNames()).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void dbWorkloadPrintsItsTotals() throws IOException {
    try (PseudoTerminal workload =
        start("db-workload", "--mongodb-url", mongo.uri(), "--collection", ORDERS)) {
      assertThat(interrupt(workload, "….* deletes\r", 0)).contains("wrote to testdrive.");
    }
  }

  @Test
  void copyStopsAndStatusCallsItIncomplete() throws IOException {
    link.throttle(SLOW_BYTES_PER_SECOND);
    try (PseudoTerminal copy = start("copy", source, target)) {
      assertThat(interrupt(copy, BAR, INTERRUPTED)).contains("Stopped. To continue");
    }
    try (PseudoTerminal status = start("status", source, target)) {
      assertThat(status.awaitExit()).isOne();
      assertThat(status.text()).contains(ORDERS + "  incomplete");
    }
    assertThat(Ran.of(List.of("status", source, target)).out()).contains(ORDERS + "  pending");
  }

  @Test
  void copyThatFollowsStops() throws IOException {
    link.throttle(SLOW_BYTES_PER_SECOND);
    try (PseudoTerminal copy = start("copy", source, target, "--follow")) {
      assertThat(interrupt(copy, BAR, INTERRUPTED)).contains("Stopped. To continue");
    }
  }

  @Test
  void runStops() throws IOException {
    try (PseudoTerminal run = start("run", slowSqliteFile())) {
      assertThat(interrupt(run, BAR, INTERRUPTED)).containsPattern("INFO +stopped");
    }
  }

  @Test
  void verifyGivesNoVerdict() throws IOException {
    copyTo(target);
    try (PseudoTerminal verify = start("verify", slowSqliteFile())) {
      assertThat(interrupt(verify, BAR, INTERRUPTED)).doesNotContain("{");
    }
  }

  @Test
  void snapshotClaimsNoSuccess() throws IOException {
    copyTo(target);
    link.throttle(SLOW_BYTES_PER_SECOND);
    try (PseudoTerminal snapshot = start("snapshot", source, target, "-p", "shop")) {
      assertThat(interrupt(snapshot, BAR, INTERRUPTED)).doesNotContain("are complete");
    }
  }

  @Test
  void rebuildKeepsTheOldIndex() throws IOException {
    SearchServer search = Lab.search(SearchServer.Product.OPENSEARCH);
    String address = search.url().replace("http", "opensearch");
    String prefix = "--set=prefix=" + SHOP;
    copyTo(address, prefix);
    link.throttle(SLOW_BYTES_PER_SECOND);
    try (PseudoTerminal rebuild = start("rebuild", source, address, prefix, "-p", "shop", ORDERS)) {
      interrupt(rebuild, BAR, INTERRUPTED);
    }
    assertThat(search.api().count(SHOP + ORDERS)).isEqualTo(10_000);
  }

  @Test
  void cutoverUnblocksTheSource() throws IOException {
    String own = Lab.freshName("millrace");
    copyTo(Lab.mongo().uri(), "--set", "database=" + own);
    String file =
        slowFile("type: mongodb, uri: '%s', database: %s".formatted(Lab.mongo().uri(), own));
    MongoCollection<Document> other = collection("other", "notes");
    try (PseudoTerminal cutover =
        start("cutover", "--block-writes", "--quiet-for", "100ms", file)) {
      cutover.awaitText(BAR);
      assertThatThrownBy(() -> other.insertOne(new Document())).isInstanceOf(MongoException.class);

      assertThat(interrupt(cutover, BAR, INTERRUPTED)).contains("accepts writes again");
      assertThat(other.insertOne(new Document()).wasAcknowledged()).isTrue();
    } finally {
      Stream.of(SHOP, own).forEach(name -> Lab.mongo().client().getDatabase(name).drop());
    }
  }

  private PseudoTerminal start(String... arguments) throws IOException {
    return new PseudoTerminal(installed, COLUMNS, arguments);
  }

  /** Presses Ctrl-C when the progress appears, and returns what the command printed afterwards. */
  private static String interrupt(PseudoTerminal terminal, String progress, int exitCode)
      throws IOException {
    terminal.awaitText(progress);
    int before = terminal.text().lastIndexOf('\r');
    terminal.type("\u0003");
    int code = terminal.awaitExit();

    String text = terminal.text();
    assertThat(code).as(text).isEqualTo(exitCode);
    assertThat(terminal.redrawn()).isNotEmpty().allMatch(line -> line.length() < COLUMNS);
    String afterwards = text.substring(before);
    assertThat(afterwards).doesNotContain("MR-STOP-TIMEOUT", "MR-INTERNAL", "Exception");
    // A process that dies without its shutdown hooks has the same exit code, but erases nothing.
    assertThat(terminal.showsProgress()).as(text).isFalse();
    return afterwards;
  }

  private static MongoCollection<Document> collection(String database, String name) {
    return mongo.client().getDatabase(database).getCollection(name);
  }

  private void copyTo(String... targetAndOptions) {
    Ran ran =
        Ran.of(
            Stream.concat(Stream.of("copy", "-p", "shop", source), Stream.of(targetAndOptions))
                .toList());
    assertThat(ran.code()).as(ran.toString()).isZero();
  }

  private String slowSqliteFile() throws IOException {
    return slowFile("type: sqlite, file: '%s'".formatted(target));
  }

  private String slowFile(String sink) throws IOException {
    String text =
        """
        http: {port: 0}
        pipelines:
          - name: shop
            source: {uri: '%s', scan_limit: {documents_per_second: 100}}
            sink: {%s}
        """
            .formatted(source, sink);
    return Files.writeString(folder.resolve("millrace.yaml"), text).toString();
  }
}
