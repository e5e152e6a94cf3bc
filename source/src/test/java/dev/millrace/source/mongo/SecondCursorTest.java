package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Position;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.QueryExpression;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import dev.millrace.source.mongo.stream.Backlog.Share;
import dev.millrace.source.mongo.stream.ChangeDecoder;
import dev.millrace.source.mongo.stream.CursorSession;
import dev.millrace.source.mongo.stream.StreamCursors;
import dev.millrace.source.mongo.stream.StreamCursors.Planner;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two cursors give the events of one, wherever the second one begins and whatever it meets. */
@NeedsServers
@GuardsData
class SecondCursorTest {
  private static final int BATCH = 7;

  private static MongoServers servers;

  private final Reading r = new Reading(servers, Lab.freshName("behind")).full(FullDocument.DELTA);
  private MongoClient client;
  private Position start;

  /** Those of closed clients stay until the server clears their sessions. */
  private long cursorsOfOthers;

  @BeforeAll
  static void startServer() {
    servers = MongoServers.builder().start();
    servers.putClusterTimeAnHourAhead();
  }

  @AfterAll
  static void stopServer() {
    servers.close();
  }

  @BeforeEach
  void connect() {
    client = MongoClients.connect(servers.uri());
    r.db().createCollection("a");
    try (Source source = r.now()) {
      start = source.opened();
    }
    cursorsOfOthers = cursorsOpen();
  }

  @AfterEach
  void drop() {
    servers.failPointOff("failCommand");
    client.close();
    r.db().drop();
  }

  /**
   * @param cursors all that the replies named as the one to ask next
   */
  private record Read(List<Position> events, Set<Long> cursors) {}

  private Read read(Planner planner) {
    return read(planner, cursors -> {});
  }

  /**
   * Up to the end of the oplog or of the stream. Checks that each reply's position is between its
   * events and the next ones.
   */
  private Read read(Planner planner, Consumer<StreamCursors> afterEachReply) {
    Read read = new Read(new ArrayList<>(), new HashSet<>());
    CursorSession session =
        new CursorSession(
            client,
            client.getDatabase(r.database),
            client.startSession(),
            Duration.ofMinutes(30),
            RawReply::run);
    try (StreamCursors cursors =
        new StreamCursors(
            session,
            new StreamCommands(
                r.options(),
                ServerFacts.probe(client).splitsLargeEvents(),
                new QueryExpression(false, false)),
            planner)) {
      long cursor = cursors.open(new From.After(start), false).cursorId;
      Position through = start;
      while (cursor != 0) {
        read.cursors().add(cursor);
        RawReply reply = cursors.more(cursor, BATCH, 1);
        cursor = reply.cursorId;
        if (!reply.hasDocuments()) {
          cursors.kill();
          break;
        }
        for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
          read.events().add(ChangeDecoder.position(reply.bytes, at.next()));
          assertThat(read.events().getLast()).isGreaterThan(through);
        }
        through = reply.position();
        assertThat(through).isGreaterThanOrEqualTo(read.events().getLast());
        afterEachReply.accept(cursors);
      }
    }
    return read;
  }

  /** Plans a second cursor after each reply, at one of the next events or between two. */
  private static Planner anywhere(List<Position> events, Random random) {
    return reply -> {
      Position reached = reply.position();
      List<Position> rest = events.stream().filter(it -> it.compareTo(reached) > 0).toList();
      if (rest.isEmpty()) {
        return null;
      }
      long time = rest.get(random.nextInt(Math.min(30, rest.size()))).clusterTime();
      return new Share(time + random.nextInt(3) - 1, 1 + random.nextInt(20));
    };
  }

  private void insert(String collection, int from, int to, int bytes) {
    r.in(collection)
        .insertMany(
            IntStream.range(from, to)
                .mapToObj(id ->
                    new BsonDocument("_id", new BsonInt32(id))
                        .append("text", new BsonString("x".repeat(bytes))))
                .toList());
  }

  private void writeOfEachKind() {
    for (int round = 0; round < 4; round++) {
      insert("a", 100 * round, 100 * round + 20, 10);
      insert("b", 0, 5, 10);
      try (ClientSession transaction = r.client().startSession()) {
        transaction.withTransaction(
            () -> r.in("a").updateMany(transaction, doc("{}"), doc("{$inc: {n: 1}}")));
      }
      r.in("b").renameCollection(new MongoNamespace(r.database, "c"));
      r.in("a").deleteMany(doc("{_id: {$mod: [2, 0]}}"));
      r.in("c").drop();
    }
  }

  private static long changeStreamsOpened() {
    return status().getDocument("aggStageCounters").getNumber("$changeStream").longValue();
  }

  private static long cursorsOpen() {
    return status().getDocument("cursor").getDocument("open").getNumber("total").longValue();
  }

  private static BsonDocument status() {
    return servers.run(0, doc("{serverStatus: 1}")).getDocument("metrics");
  }

  @Test
  void givesEachEventOnceAndInOrderAndLeavesNoCursorOpen() {
    writeOfEachKind();
    List<Position> events = read(Planner.ONE_CURSOR).events();
    assertThat(events).hasSizeGreaterThan(200);
    for (int seed = 0; seed < 6; seed++) {
      Read read = read(anywhere(events, new Random(seed)));
      assertThat(read.events()).as("seed %d", seed).isEqualTo(events);
      assertThat(read.cursors()).as("seed %d", seed).hasSizeGreaterThan(2);
    }
    await().until(() -> cursorsOpen() <= cursorsOfOthers);
  }

  @Test
  void endsAtADroppedDatabaseAsOneCursorDoes() {
    insert("a", 0, 40, 10);
    r.db().drop();
    insert("a", 0, 40, 10);
    List<Position> events = read(Planner.ONE_CURSOR).events();
    long end = events.getLast().clusterTime();
    int handOvers = 0;
    for (long from = end - 3; from <= end + 3; from++) {
      for (int size : new int[] {1, 2, 10}) {
        Read read = read(shortlyBefore(events, new Share(from, size)));
        assertThat(read.events()).isEqualTo(events);
        handOvers += read.cursors().size() - 1;
      }
    }
    assertThat(handOvers).isPositive();
    await().until(() -> cursorsOpen() <= cursorsOfOthers);
  }

  private static Planner shortlyBefore(List<Position> events, Share share) {
    Position near = events.get(events.size() - BATCH - 3);
    return reply -> reply.position().compareTo(near) >= 0 ? share : null;
  }

  @Test
  void theFirstCursorReadsOnIfTheSecondFails() {
    insert("a", 0, 100, 10);
    List<Position> events = read(Planner.ONE_CURSOR).events();
    long failed = failedAggregates();
    Read read =
        read(
            anywhere(events, new Random(1)),
            cursors ->
                servers.failPoint(
                    "failCommand",
                    new BsonString("alwaysOn"),
                    doc("{failCommands: ['aggregate'], appName: 'millrace', errorCode: 8}")));
    assertThat(read.events()).hasSize(100).isEqualTo(events);
    assertThat(read.cursors()).hasSize(1);
    assertThat(failedAggregates()).isGreaterThan(failed);
  }

  private static long failedAggregates() {
    return servers
        .run(0, doc("{getParameter: 1, 'failpoint.failCommand': 1}"))
        .getDocument("failpoint.failCommand")
        .getNumber("timesEntered")
        .longValue();
  }

  @Test
  void aSecondCursorThatIsMuchTooFarAheadIsGivenUp() {
    insert("a", 0, 100, 10);
    List<Position> events = read(Planner.ONE_CURSOR).events();
    Queue<Share> once = new ArrayDeque<>(List.of(new Share(events.get(90).clusterTime(), 10)));
    Read read = read(reply -> once.poll());
    assertThat(read.events()).isEqualTo(events);
    assertThat(read.cursors()).hasSize(1);
    await().until(() -> cursorsOpen() <= cursorsOfOthers);
  }

  @Test
  void noSecondCursorIsOpenedForATargetThatIsSlowerThanOne() {
    insert("a", 0, 100, 10);
    List<Position> events = read(Planner.ONE_CURSOR).events();
    long before = changeStreamsOpened();
    read(anywhere(events, new Random(1)), StreamCursors::keepAlive);
    assertThat(changeStreamsOpened()).isEqualTo(before + 1);
  }

  @Test
  void aSourceThatIsFarBehindUsesASecondCursorIfItMay() {
    int documents = 8_000;
    insert("a", 0, documents, 8 << 10);
    assertThat(cursorsToRead(r.full(FullDocument.LOOKUP).options(), documents)).isGreaterThan(1);

    MongoSourceOptions twoConnections = r.options(r.servers.uri() + "&maxPoolSize=2");
    assertThat(cursorsToRead(twoConnections, documents)).isEqualTo(1);

    MongoSourceOptions serverLooksUp =
        r.rules(new EventRules(doc("{'fullDocument.text': {$exists: true}}"), doc("{}"), false))
            .options();
    assertThat(cursorsToRead(serverLooksUp, documents)).isEqualTo(1);
  }

  @Test
  void updatesGetTheirDocumentsFromBothCursorsAlsoAroundAnEventThatIsTooLarge() {
    int documents = 10_000;
    insert("a", 0, documents, 10);
    r.db().runCommand(doc("{create: 'large', changeStreamPreAndPostImages: {enabled: true}}"));
    insert("large", 0, 1, 9_000_000);
    r.full(FullDocument.LOOKUP).before(PreImage.WHEN_AVAILABLE);
    try (Source source = r.now()) {
      r.in("a").updateMany(Filters.lt("_id", 5_000), Updates.set("text", "y".repeat(6 << 10)));
      r.in("large").updateOne(doc("{}"), Updates.set("text", "y".repeat(9_000_000)));
      r.in("a").updateMany(Filters.gte("_id", 5_000), Updates.set("text", "y".repeat(6 << 10)));
      long before = changeStreamsOpened();
      List<String> expected = new ArrayList<>();
      IntStream.range(0, documents).forEach(id -> expected.add("update a " + id));
      expected.add(5_000, "update large 0");

      List<Change.Streamed> changes = take(source, documents + 1);
      assertThat(changes.stream().map(Reading::brief).toList()).isEqualTo(expected);
      assertThat(changes)
          .allMatch(
              it -> it instanceof Change.Upsert update && update.document().length() > 6 << 10);
      // A large event that the server does not split opens the stream twice.
      int reopened = ServerFacts.probe(r.client()).splitsLargeEvents() ? 0 : 2;
      assertThat(changeStreamsOpened() - before).isGreaterThan(reopened);
    }
  }

  private long cursorsToRead(MongoSourceOptions options, int documents) {
    long before = changeStreamsOpened();
    try (Source source =
        new MongoSourceOpener(options)
            .open(Optional.empty(), new StartFrom.After(start), CopyState.Edits.NONE)) {
      assertThat(take(source, documents).stream().map(Reading::brief).toList())
          .isEqualTo(IntStream.range(0, documents).mapToObj(id -> "insert a " + id).toList());
    }
    return changeStreamsOpened() - before;
  }
}
