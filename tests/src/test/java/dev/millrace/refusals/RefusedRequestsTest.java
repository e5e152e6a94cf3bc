package dev.millrace.refusals;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.millrace.cli.Ran;
import dev.millrace.internal.Refusal;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Records the {@link Features} that Millrace sends to MongoDB, and refuses each in turn. Millrace
 * must then continue, with an equal copy and one report of the cost; or stop, and name the feature.
 * What it sends in place of a refused feature is refused next.
 */
@NeedsServers
@SystemTest
class RefusedRequestsTest {
  private static final int AT_ONCE = 6;

  /** Those of DocumentDB, Atlas and Cosmos DB. */
  private static final List<Integer> CODES = List.of(303, 8000, 115);

  /** Commands whose refusal must never stop Millrace, nor that of their options. */
  private static final Set<String> PREFERRED =
      Set.of(
          "$changeStreamSplitLargeEvent",
          "$collStats",
          Features.OPLOG_SIZE,
          "$sample",
          "bulkWrite",
          "collStats",
          "connectionStatus",
          "dataSize",
          "find.noCursorTimeout",
          "killSessions",
          "local.oplog.rs",
          "replSetGetConfig",
          "serverStatus");

  /** These only release early what the server releases by itself, so there is no cost to report. */
  private static final Set<String> TIDYING =
      Set.of("abortTransaction", "endSessions", "killCursors");

  private static final Logger LOG = (Logger) LoggerFactory.getLogger(Refusal.class);
  private static final Queue<String> REPORTS = new ConcurrentLinkedQueue<>();
  private static final AppenderBase<ILoggingEvent> RECORDER =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          REPORTS.add(event.getFormattedMessage());
        }
      };

  /** They stay open, because Millrace would not report a cost again for a port that is reused. */
  private static final Queue<RefusingProxy> PROXIES = new ConcurrentLinkedQueue<>();

  private static final Map<String, Integer> TRIED = new HashMap<>();

  private static MongoServers servers;

  private final BlockingQueue<Shop> freeShops = new ArrayBlockingQueue<>(AT_ONCE);

  @TempDir Path folder;

  @BeforeAll
  static void start() {
    servers = MongoServers.builder().start();
    RECORDER.start();
    LOG.setLevel(Level.INFO);
    LOG.addAppender(RECORDER);
  }

  @AfterAll
  static void stop() throws IOException {
    LOG.detachAppender(RECORDER);
    LOG.setLevel(null);
    for (RefusingProxy proxy : PROXIES) {
      proxy.close();
    }
    servers.close();
  }

  /** The last column has a feature that shows that the trials have come far enough. */
  @ParameterizedTest
  @CsvSource({
    "run, SOURCE, $sample",
    "run, SCANNED_SOURCE, collStats",
    "run, CHECKPOINT_STORE, findAndModify",
    "run, TARGET, find.noCursorTimeout",
    "check, SOURCE, connectionStatus",
    "check, TARGET, abortTransaction",
    "verify, SOURCE, find.collectionUUID",
    "verify, TARGET, find.sort"
  })
  void continuesAndReportsTheCostOrStopsAndNamesTheFeature(
      String command, Role role, String expected) throws Exception {

    for (int i = 0; i < AT_ONCE; i++) {
      Shop shop = new Shop(servers, "shop" + i, folder);
      if (!command.equals("run")) {
        assertThat(shop.run(shop.configure(role, "127.0.0.1:" + servers.port(0)), () -> true))
            .isEmpty();
      }
      freeShops.add(shop);
    }
    Set<String> known = new TreeSet<>();
    SoftAssertions all = new SoftAssertions();
    try (ExecutorService workers = Executors.newFixedThreadPool(AT_ONCE)) {
      List<Trial> round = List.of(new Trial(command, role, List.of(), 0));
      while (!round.isEmpty()) {
        List<Future<Trial>> running = round.stream().map(it -> workers.submit(it::run)).toList();
        round = new ArrayList<>();
        for (Future<Trial> each : running) {
          Trial done = each.get();
          all.assertThat(done.problem).as("%s", done).isEmpty();
          if (done.hasContinued) {
            new TreeSet<>(done.sent)
                .stream()
                    .filter(known::add)
                    .filter(it -> isWorthTrying(role, it))
                    .flatMap(done::alsoRefusing)
                    .forEach(round::add);
          }
        }
      }
    }

    all.assertThat(known).contains(expected);
    all.assertAll();
  }

  /** To save time, the build refuses an option for only one command of the program. */
  private static boolean isWorthTrying(Role role, String feature) {
    return !feature.contains(".")
        || TRIED.merge(role + feature, 1, Integer::sum) <= Repeats.of(1, 3);
  }

  private static boolean isAmong(Set<String> features, String feature) {
    return features.stream().anyMatch(it -> feature.equals(it) || feature.startsWith(it + "."));
  }

  /** One command against a server that refuses some features, of which the last is under test. */
  private final class Trial {
    private final String command;
    private final Role role;
    private final List<String> refused;
    private final int code;
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Set<BsonValue> sessions = ConcurrentHashMap.newKeySet();
    private boolean hasContinued;
    private String problem = "";

    Trial(String command, Role role, List<String> refused, int code) {
      this.command = command;
      this.role = role;
      this.refused = refused;
      this.code = code;
    }

    Stream<Trial> alsoRefusing(String feature) {
      List<String> more = Stream.concat(refused.stream(), Stream.of(feature)).toList();
      return IntStream.range(0, Repeats.of(1, CODES.size()))
          .map(i -> CODES.get(Math.floorMod(feature.hashCode() + i, CODES.size())))
          .mapToObj(next -> new Trial(command, role, more, next));
    }

    Trial run() throws IOException, InterruptedException {
      RefusingProxy proxy = new RefusingProxy(servers.port(0), this::answer);
      PROXIES.add(proxy);
      Shop shop = freeShops.take();
      try {
        check(shop, proxy);
      } catch (AssertionError | RuntimeException e) {
        problem = e.toString();
      } finally {
        // A transaction whose end was refused would block the next trial.
        if (!sessions.isEmpty()) {
          servers.runOnPrimary(
              new BsonDocument("killSessions", new BsonArray(List.copyOf(sessions))));
        }
        freeShops.add(shop);
      }
      return this;
    }

    private void check(Shop shop, RefusingProxy proxy) {
      Path configuration = shop.configure(role, proxy.address());
      Optional<String> error =
          command.equals("run")
              ? shop.run(configuration, () -> hasReported(proxy))
              : runCommand(configuration, proxy);
      hasContinued = error.isEmpty();
      assertThat(reports(proxy)).doesNotHaveDuplicates();
      if (refused.stream().allMatch(it -> isAmong(PREFERRED, it) || isAmong(TIDYING, it))) {
        assertThat(error).isEmpty();
      }
      error.ifPresent(it ->
          assertThat(it).containsAnyOf(refused.stream().map(Trial::reason).toArray(String[]::new)));
    }

    /** Returns the output if the command fails. */
    private Optional<String> runCommand(Path configuration, RefusingProxy proxy) {
      Ran ran = Ran.of(List.of(command), configuration.toString());
      String output = ran.out() + ran.err();
      if (ran.code() != 0) {
        return Optional.of(output);
      }
      assertThat(hasReported(proxy) || output.contains("MR-SOURCE-OPLOG-UNKNOWN"))
          .as("the cost is reported")
          .isTrue();
      return Optional.empty();
    }

    private boolean hasReported(RefusingProxy proxy) {
      return !reports(proxy).isEmpty()
          || refused.stream().filter(sent::contains).allMatch(this::onlyTidies);
    }

    /** A source kills sessions only if it stops during a read, which then ends by itself. */
    private boolean onlyTidies(String feature) {
      boolean isSource = role == Role.SOURCE || role == Role.SCANNED_SOURCE;
      return isAmong(TIDYING, feature) || (isSource && isAmong(Set.of("killSessions"), feature));
    }

    private List<String> reports(RefusingProxy proxy) {
      return REPORTS.stream().filter(it -> it.contains(proxy.address() + " ")).toList();
    }

    private Optional<BsonDocument> answer(BsonDocument request) {
      if (request.containsKey("startTransaction")) {
        sessions.add(request.get("lsid"));
      }
      Set<String> features = role.concerns(request) ? Features.of(request) : Set.of();
      sent.addAll(features);
      return refused.reversed().stream()
          .filter(features::contains)
          .findFirst()
          .map(it ->
              new BsonDocument("ok", new BsonInt32(0))
                  .append("code", new BsonInt32(code))
                  .append("errmsg", new BsonString(reason(it))));
    }

    private static String reason(String feature) {
      return "<%s> is not allowed".formatted(feature);
    }

    @Override
    public String toString() {
      return "%s, when the %s refuses %s with code %d".formatted(command, role, refused, code);
    }
  }
}
