package dev.millrace.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.MongoCommandException;
import dev.millrace.engine.CopyRequest;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Change;
import dev.millrace.source.Subset;
import dev.millrace.streaming.Bank.Seen;
import dev.millrace.testing.Gate;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Hooks.Point;
import dev.millrace.testing.Moment;
import dev.millrace.testing.Origin;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.Repetition;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Reads the target after each commit while money moves. {@code -Dmoney.seed} varies the runs. */
@GuardsData
@SuppressWarnings("NullAway.Init") // Each test calls begin first.
class ExactCommitsTest extends Scenario {
  private static final int SNAPSHOT_TOO_OLD = 239;

  private static MongoServers servers;

  private final Random random = new Random(Long.getLong("money.seed", 1));
  private final List<Seen> commits = new CopyOnWriteArrayList<>();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private Origin origin;
  private Bank bank;
  private Pipe pipe;

  @BeforeAll
  static void startServer() {
    servers = MongoServers.builder().start();
    keepHistory(300);
  }

  @AfterAll
  static void stopServer() {
    servers.close();
  }

  @Override
  protected MongoServers servers() {
    return servers;
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource(names = {"POSTGRES", "SQLITE", "MONGODB"})
  void everyCommitIsExactDespiteBacklogsAndKills(Pipe.Target target) throws Exception {
    begin(pipe(target), 0);
    for (int round = 0; round < Repeats.of(2, 4, 40); round++) {
      bank.transfer(25);
      pipe.batchSize(round % 2 == 0 ? 2 + random.nextInt(8) : 0);
      pipe.hooks.changesPerParcel(1 + random.nextInt(20));
      runUntilKilled(random.nextBoolean() ? Point.AFTER_SEND : Point.AFTER_ACK);
      start();
      bank.transfer(10);
      pipe.kill();
    }
    start();
    finish();
    assertAllExact();
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource(names = {"POSTGRES", "SQLITE", "MONGODB"})
  @Repetition(except = "MONGODB")
  void withoutHistoryCommitsAreMarkedUntilTheStreamHasPassedTheRead(Pipe.Target target)
      throws Exception {
    begin(pipe(target), 0);
    bank.transfer(3);
    forgetHistory();
    bank.transfer(25);
    // After the kill, MongoDB can read the past again, but the target has newer documents.
    pipe.batchSize(2).hooks.changesPerParcel(5);
    try (Gate rest = pipe.hooks.hold(Point.BEFORE_POLL, Moment.after(3, Moment.any()));
        Gate later = pipe.hooks.hold(Point.BEFORE_POLL, Moment.after(12, Moment.any()))) {
      start();
      rest.awaitReached();
      pipe.until("a read of the present", () -> !log.list.isEmpty());
      rest.release();
      later.awaitReached();
      pipe.until("a marked commit", () -> commits.stream().anyMatch(it -> !it.exact()));
      pipe.hooks.crash();
    }
    pipe.kill();
    assertThat(log.list).singleElement().asString().contains("MR-SOURCE-NOT-EXACT", "collMod");
    start();
    finish();
    assertThat(commits).anyMatch(it -> it.sum() != 0);
  }

  @Test
  void roundsStayExact() {
    begin(pipe(Pipe.Target.SQLITE).gathering(Duration.ofMillis(100)), 0);
    start();
    pipe.awaitCommit();
    bank.transfer(30);
    finish();
    assertAllExact();
  }

  @Test
  void steadyTransactionsWaitForTheirRoundButASnapshotDoesNot() throws Exception {
    begin(pipe(Pipe.Target.SQLITE).gathering(Duration.ofDays(1)), 0);
    AtomicBoolean isPolling = new AtomicBoolean();
    pipe.hooks.watch(Point.BEFORE_POLL, moment -> isPolling.set(true));
    pipe.hooks.watch(Point.AFTER_POLL, moment -> isPolling.set(false));
    start();
    pipe.awaitCommit();
    // Three rounds need no pause, and each lasts while transactions arrive faster than the polls.
    // Use them up one by one. The snapshot makes the reader finish a round, even if it pauses.
    for (int round = 0; round < 3; round++) {
      bank.transfer(1);
      snapshotAgain();
    }
    // The snapshot's last poll would begin a fourth round if it found a transaction.
    pipe.until("the end of the last poll", () -> !isPolling.get());
    commits.clear();
    bank.transfer(40);
    assertThat(commits.stream().map(Seen::bookings).distinct()).hasSizeLessThan(10);

    long last = origin.update("savings", 1, "last").time();
    pipe.request(new CopyRequest.Again(List.of(), true));
    pipe.awaitCommit(last);
    // Without a change, only the next commit point needs the stream.
    snapshotAgain();
    snapshotAgain();
    pipe.stop();
    assertThat(pipe.compare().exactlyOnceInOrder()).isTrue();
  }

  private void snapshotAgain() throws Exception {
    long rows = pipe.delivered(Change.Read.class, "savings");
    pipe.request(new CopyRequest.Again(List.of(), true));
    // Right after the request, the status can still show the previous commit point.
    pipe.until("new rows", () -> pipe.delivered(Change.Read.class, "savings") > rows);
    pipe.await("the snapshot", view -> view.commit().consistent());
  }

  @Test
  void aServerThatRefusesToReadThePastGetsOneWarning() {
    begin(pipe(Pipe.Target.SQLITE), 0);
    start();
    pipe.awaitCommit();
    servers.failPoint(
        "failCommand",
        BsonDocument.parse("{times: 1}"),
        BsonDocument.parse(
            "{failCommands: ['find', 'aggregate'], errorCode: 115, namespace: '%s.savings'}"
                .formatted(database)));
    bank.transfer(15);
    finish();
    assertThat(log.list).singleElement().asString().contains("refuses to read earlier states");
  }

  @Test
  void cappedRenamedAndDroppedCollectionsCauseNoWrongMark() {
    begin(pipe(Pipe.Target.SQLITE), 0);
    origin.database().runCommand(Document.parse("{create: 'capped', capped: true, size: 4096}"));
    for (String name : List.of("renamed", "dropped", "capped")) {
      origin.insert(name, 1, "old").update(name, 1, "new");
      bank.transfer(5);
    }
    origin.rename("renamed", "other").drop("dropped");
    bank.transfer(5);
    start();
    finish();
  }

  @Test
  void postImagesNeedNoHistory() {
    begin(pipe(Pipe.Target.SQLITE), 0);
    for (String name : Bank.COLLECTIONS) {
      origin
          .database()
          .runCommand(
              new Document("collMod", name)
                  .append("changeStreamPreAndPostImages", new Document("enabled", true)));
    }
    bank.transfer(15);
    forgetHistory();
    start();
    finish();
    assertAllExact();
  }

  @Test
  void documentsThatExceedTheMemoryOfOneLookupStayExact() {
    begin(pipe(Pipe.Target.SQLITE), 900_000);
    bank.transfer(12);
    start();
    finish();
    assertAllExact();
  }

  @Test
  void filtersAndProjectionsStayExact() {
    begin(
        pipe(Pipe.Target.SQLITE)
            .subset(
                new Subset(
                    BsonDocument.parse("{bookings: {$gte: 0}}"),
                    BsonDocument.parse("{absent: 0}"))),
        0);
    bank.transfer(15);
    start();
    finish();
    assertAllExact();
  }

  @Test
  void thePartsOfASplitTransactionAreMarked() {
    begin(pipe(Pipe.Target.SQLITE).transactionBytes(1), 0);
    bank.transfer(5);
    pipe.hooks.changesPerParcel(1);
    start();
    finish();
    assertThat(commits).anyMatch(it -> it.sum() != 0);
  }

  @Test
  void aCheckpointOfAnOlderVersionIsNotTrusted() throws SQLException {
    begin(pipe(Pipe.Target.SQLITE), 0);
    execute("ALTER TABLE millrace_commits DROP COLUMN exact");
    execute(
        "UPDATE millrace_state SET checkpoint = replace(checkpoint, '\"newest\"', '\"other\"')");
    bank.transfer(15);
    pipe.batchSize(2).hooks.changesPerParcel(1);
    start();
    finish();
    // That version may have delivered the present, so each account gets no state before it.
    List<Integer> last = commits.getLast().bookings();
    for (Seen each : commits) {
      for (int account = 0; account < last.size(); account++) {
        assertThat(each.bookings().get(account)).isIn(0, last.get(account));
      }
    }
    assertThat(commits.getFirst().exact()).isFalse();
  }

  @Test
  void aReaderOfTheOldCommitTableDoesNotPreventTheStart() throws SQLException {
    begin(pipe(Pipe.Target.POSTGRES), 0);
    execute("ALTER TABLE millrace_commits DROP COLUMN exact");
    bank.transfer(3);
    try (Connection reader = Bank.connect(pipe);
        Statement query = reader.createStatement()) {
      reader.setAutoCommit(false);
      query.execute("SELECT * FROM millrace_commits");
      pipe.start().awaitCommit();
      pipe.stop();
    }
    start();
    finish();
  }

  @Test
  void aDeadLetterIsMarkedUntilItsDocumentArrives() throws SQLException {
    begin(pipe(Pipe.Target.POSTGRES), 0);
    execute("ALTER TABLE savings ADD CHECK (document ->> 'text' <> 'rejected')");
    start();
    pipe.awaitCommit(origin.update("savings", 1, "rejected").time());
    assertThat(commits.getLast().exact()).isFalse();
    origin.update("savings", 1, "accepted");
    finish();
  }

  @Test
  void aSuspendedCollectionIsMarkedUntilItHasCaughtUp() throws SQLException {
    begin(pipe(Pipe.Target.SQLITE), 0);
    execute("CREATE TRIGGER block AFTER UPDATE ON savings BEGIN DELETE FROM missing; END");
    start();
    bank.transfer(10);
    pipe.until("a suspension", () -> commits.stream().anyMatch(it -> it.sum() != 0));
    pipe.kill();
    execute("DROP TRIGGER block");
    bank.transfer(15);
    start();
    bank.transfer(15);
    finish();
  }

  /** Takes the snapshot, and stops the pipeline. */
  private void begin(Pipe chosen, int paddingBytes) {
    Logger lookups = (Logger) LoggerFactory.getLogger("dev.millrace.source.mongo.lookup.PastReads");
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    lookups.addAppender(log);
    atEnd(() -> lookups.detachAppender(log));
    origin = origin();
    bank = new Bank(servers.client(), database, random, paddingBytes);
    pipe = chosen;
    pipe.start().awaitCommit();
    pipe.stop();
  }

  private void watch() {
    pipe.hooks.watch(Point.AFTER_ACK, moment -> commits.add(bank.readFrom(pipe)));
  }

  private void start() {
    watch();
    pipe.start();
  }

  private void runUntilKilled(Point point) throws Exception {
    watch();
    pipe.hooks.crashAt(point, Moment.with(Change.Upsert.class));
    pipe.start().awaitKilled();
  }

  /** Waits for the rest, and checks what must hold in every run. */
  private void finish() {
    pipe.awaitCommit();
    pipe.until("an exact commit", () -> !commits.isEmpty() && commits.getLast().exact());
    pipe.stop();
    assertThat(pipe.compare().exactlyOnceInOrder()).isTrue();
    assertThat(commits).filteredOn(Seen::exact).extracting(Seen::sum).containsOnly(0L);
    for (int i = 0; i < commits.getFirst().bookings().size(); i++) {
      int account = i;
      assertThat(commits)
          .map(it -> it.bookings().get(account))
          .as("no way back in time")
          .isSorted();
    }
  }

  private void assertAllExact() {
    assertThat(commits).allMatch(Seen::exact);
    assertThat(log.list).isEmpty();
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = Bank.connect(pipe);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Makes MongoDB forget all states until now, as it does after five minutes. */
  private void forgetHistory() {
    BsonTimestamp now =
        servers.runOnPrimary(new Document("hello", 1)).getTimestamp("operationTime");
    Document read =
        new Document("find", "savings")
            .append("readConcern", new Document("level", "snapshot").append("atClusterTime", now));
    keepHistory(0);
    await()
        .until(() -> {
          servers.runOnPrimary(Document.parse("{appendOplogNote: 1, data: {}}"));
          try {
            origin.database().runCommand(read);
            return false;
          } catch (MongoCommandException e) {
            return e.getErrorCode() == SNAPSHOT_TOO_OLD;
          }
        });
    keepHistory(300);
  }

  private static void keepHistory(int seconds) {
    servers.runOnPrimary(
        new Document("setParameter", 1).append("minSnapshotHistoryWindowInSeconds", seconds));
  }
}
