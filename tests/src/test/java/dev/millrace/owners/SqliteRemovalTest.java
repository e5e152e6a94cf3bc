package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.Filters;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.engine.PipelineState;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.model.Term;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The removal from SQLite, and the rules that no target can influence. */
class SqliteRemovalTest extends SqlRemovalCases {
  private Path file() {
    return folder.resolve("shop.db");
  }

  @Override
  String sink() {
    return "type: sqlite, file: '%s'".formatted(file());
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:sqlite:%s?busy_timeout=%d".formatted(file(), Patience.LIMIT.toMillis()));
  }

  @Override
  boolean hasEscapes() {
    return false;
  }

  @Override
  String listing() {
    return "SELECT name FROM sqlite_schema WHERE type = 'table'";
  }

  private Neighbour stoppedShop(String more) throws IOException {
    OwnerCases.insert(source, "orders", 0, 2);
    Neighbour shop = pipeline(name, "", "", more);
    shop.start().awaitConsistent().close();
    return shop;
  }

  @Test
  void aDryRunChangesAndCreatesNothing() throws Exception {
    remove(pipeline(name, ""), "--dry-run");
    assertThat(file()).doesNotExist();

    Neighbour shop = stoppedShop("");
    byte[] before = Files.readAllBytes(file());
    assertThat(remove(shop, "--dry-run"))
        .contains("the commit point (1 record)", "DROP TABLE")
        .containsOnlyOnce("orders")
        .doesNotContain("millrace_");
    assertThat(file()).hasBinaryContent(before);
  }

  @Test
  void aRunningPipelineIsRefused() throws Exception {
    Neighbour shop = stoppedShop("");
    try (RunningProgram running = RunningProgram.start(shop.configuration())) {
      await()
          .until(() -> running.supervisors().getFirst().state() instanceof PipelineState.Running);

      Ran refused = shop.command("remove", "--yes");

      assertThat(refused.code()).isEqualTo(ExitCode.RUNNING);
      assertThat(refused.err()).contains("MR-RUNNING");
    }
  }

  @Test
  void aPipelineThatRunsWithAStoreOutsideTheFileIsRefused() throws Exception {
    stoppedShop(", checkpoint: source").start();

    Ran refused = pipeline("other", "").command("remove", "--yes", name);

    assertThat(refused.code()).isEqualTo(ExitCode.RUNNING);
    assertThat(hasCommitPoint()).isTrue();
  }

  @Test
  void aNamesakeOfAnotherMongoDbIsRefusedBeforeAnyTerm() throws Exception {
    stoppedShop("");
    String staging =
        "{name: %s, source: {uri: '"
            + Lab.standalone().uri(database)
            + "', scan: auto}, sink: {%s}}";

    for (String inFile : List.of(name, "other")) {
      Ran refused = neighbour(staging.formatted(inFile, sink())).command("remove", "--yes", name);
      assertThat(refused.err()).contains("another MongoDB");
    }
    assertThat(query("SELECT term FROM millrace_state WHERE checkpoint IS NOT NULL"))
        .containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"source", "file:positions.db"})
  void aSeparateStoreLosesThePositionToo(String store) throws Exception {
    Neighbour shop =
        stoppedShop(", checkpoint: '%s'".formatted(store.replace(":", ":" + folder + "/")));

    remove(shop);

    try (CheckpointStore positions = shop.store()) {
      assertThat(positions.read())
          .contains(new CheckpointStore.Stored(new Term(2), Optional.empty(), Optional.empty()));
    }
    assertThat(query("SELECT term FROM millrace_state WHERE checkpoint IS NULL"))
        .containsExactly("2");
    source.getCollection("orders").deleteOne(Filters.eq(0));
    shop.start().awaitConsistent().awaitRows("orders", 1);
  }

  @Test
  void aStopOnRequestStaysOnlyWhileTheFileHasThePipeline() throws Exception {
    Neighbour shop = stoppedShop("");
    execute("UPDATE millrace_pipelines SET run = 'stopped-on-request'");
    try (CheckpointStore store = shop.store()) {
      StoredStop stop = new StoredStop(Instant.EPOCH);
      store.begin(stop);

      remove(shop);
      assertThat(store.read().flatMap(Stored::stop)).contains(stop);
      assertThat(query("SELECT run FROM millrace_pipelines")).containsExactly("stopped-on-request");

      Neighbour next = pipeline("next", "");
      remove(next, name);
      assertThat(store.read().flatMap(Stored::stop)).isEmpty();
      next.start().awaitConsistent();
      assertThat(query("SELECT pipeline FROM millrace_owners")).containsExactly("next");
    }
  }

  @Test
  void theTablesOfAReleaseWithoutOwnersGetAnOwnerBeforeTheCheckpointIsDeleted() throws Exception {
    Neighbour shop = stoppedShop("");
    execute("DROP TABLE millrace_owners");
    execute("DROP TABLE millrace_pipelines");

    assertThat(dropCommandsIn(remove(shop))).hasSize(1);

    assertThat(query("SELECT pipeline FROM millrace_owners")).containsExactly(name);
    assertThat(query("SELECT pipeline FROM millrace_pipelines WHERE deployment <> ''"))
        .containsExactly(name);
  }

  @Test
  void aSharedTableKeepsItsRecordsAndGetsNoDropStatement() throws Exception {
    Neighbour shop = stoppedShop("");
    execute("UPDATE millrace_owners SET pipeline = 'other,%s'".formatted(name));

    assertThat(remove(shop)).contains("pipeline other also writes").doesNotContain("DROP");
    execute("DROP TABLE orders");
    remove(shop);

    assertThat(query("SELECT pipeline FROM millrace_owners")).containsExactly("other");
    assertThat(ownTablesWithRows()).contains("millrace_collections", "millrace_columns");
  }

  @Test
  void aFailureHalfwayLeavesRecordsThatARunOrAStartCanUse() throws Exception {
    Neighbour shop = stoppedShop(", checkpoint: source");
    execute(
        "CREATE TRIGGER refuse BEFORE DELETE ON millrace_commits BEGIN SELECT RAISE(ABORT, 'no'); END");
    assertThat(shop.command("remove", "--yes").code()).isNotZero();
    execute("DROP TRIGGER refuse");

    OwnerCases.insert(source, "orders", 2, 3);
    shop.start().awaitRows("orders", 3).close();

    remove(shop);
    assertThat(hasCommitPoint()).isFalse();
  }

  @Test
  void aLaterStartMayChooseAnotherLayout() throws Exception {
    Neighbour shop = stoppedShop("");
    dropAsAdvised(remove(shop));
    remove(shop);

    Neighbour plain = pipeline(name, "", ", columns: none", "");
    plain.start().awaitConsistent();

    assertThat(plain.start().state()).isInstanceOf(PipelineState.Running.class);
  }

  @Test
  void theAddressesOfACopyNameItsPipeline() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    String uri = Lab.mongo().uri(database);
    assertThat(Ran.of(List.of("copy", uri, file().toString())).code()).isZero();

    Ran removed = Ran.of(List.of("remove", uri, file().toString(), "--yes"));

    assertThat(removed.code()).as(removed.err()).isZero();
    assertThat(hasCommitPoint()).isFalse();
  }

  @Test
  void anInstanceThatDoesNotAnswerButSavesPositionsIsRefused() throws Exception {
    Neighbour shop = stoppedShop("").start().awaitConsistent();
    execute("UPDATE millrace_state SET owner_address = '127.0.0.1:%d'".formatted(Ports.free()));

    CompletableFuture<Ran> removal =
        CompletableFuture.supplyAsync(() -> shop.command("remove", "--yes"));
    AtomicInteger ids = new AtomicInteger(100);
    await()
        .until(() -> {
          OwnerCases.insert(source, "orders", ids.get(), ids.incrementAndGet());
          return removal.isDone();
        });

    assertThat(removal.join().err()).contains("MR-RUNNING", "does not answer here");
    assertThat(shop.state()).isInstanceOf(PipelineState.Running.class);
  }

  @Test
  void aStartAndAStopDuringTheQuestionNeedANewQuestion() throws Exception {
    Neighbour shop = stoppedShop("").start();
    shop.stopOnRequest();

    Ran refused =
        shop.commandConfirmedAfter(
            () -> {
              shop.resume();
              shop.stopOnRequest();
            },
            "remove");

    assertThat(refused.code()).as(refused.toString()).isEqualTo(ExitCode.RUNNING);
    assertThat(query("SELECT 1 FROM millrace_state WHERE checkpoint IS NOT NULL")).hasSize(1);
    assertThat(shop.commandConfirmedAfter(() -> {}, "remove").out()).contains("Deleted.");
  }

  @Test
  void recordsThatWereNotListedNeedANewQuestion() throws Exception {
    Neighbour shop = stoppedShop("");

    Ran refused = shop.commandConfirmedAfter(() -> execute("DROP TABLE orders"), "remove");

    assertThat(refused.err()).contains("have changed since they were listed");
    assertThat(ownTablesWithRows()).contains("millrace_columns", "millrace_commits");
  }
}
