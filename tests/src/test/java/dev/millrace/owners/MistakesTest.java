package dev.millrace.owners;

import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.Repetition;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs pipelines from two sources into one target, with the steps of a {@link CarelessUser} or a
 * {@link CarefulOperator}. A seed repeats its steps, but not their timing.
 */
@GuardsData
@NeedsServers
@Timeout(value = 1, unit = TimeUnit.HOURS)
class MistakesTest {
  private static final long SEED = Long.getLong("mistakes.seed", 1);
  private static final int RUNS = Integer.getInteger("mistakes.runs", Repeats.of(2, 3, 30));
  private static final int STEPS = Integer.getInteger("mistakes.steps", Repeats.of(18, 72));
  private static final String TARGETS =
      System.getProperty("mistakes.targets", "sqlite,postgres,mongodb");

  private static MongoServers stagingServer;
  private static MongoServers serverWithUsers;

  @TempDir Path folder;

  @BeforeAll
  static void startStaging() {
    stagingServer = MongoServers.replicaSet();
    // The rows of staging then have versions that no write of production can exceed.
    stagingServer.putClusterTimeAnHourAhead();
    serverWithUsers = MongoServers.builder().auth().start();
  }

  @AfterAll
  static void stopStaging() {
    stagingServer.close();
    serverWithUsers.close();
  }

  static Stream<Arguments> runs() {
    return Stream.of(TARGETS.split(","))
        .flatMap(
            type -> LongStream.range(SEED, SEED + RUNS).mapToObj(it -> Arguments.of(type, it)));
  }

  @ParameterizedTest
  @MethodSource("runs")
  @Repetition(except = "sqlite")
  void nothingIsDestroyedWithoutConsent(String type, long seed) {
    // The first numbers of neighbouring seeds are alike, so draw another seed.
    Random random = new Random(new Random(seed).nextLong());
    String database = Lab.freshName("mistakes");
    List<String> log = new ArrayList<>();
    try (DrawnSource production = new DrawnSource("production", Lab.mongo(), database);
        DrawnSource staging = new DrawnSource("staging", stagingServer, database);
        SharedTarget target = target(type, database)) {
      List<DrawnPipeline> pipelines = pipelines(production, staging, seed, random);
      try (Neighbourhood all = new Neighbourhood(folder, target, pipelines)) {
        new CarelessUser(all, pipelines, random, log).act(STEPS);
      }
    } catch (Exception | AssertionError e) {
      throw repeatable(e, type, seed, log);
    }
  }

  static Stream<Arguments> operatedRuns() {
    return runs()
        .flatMap(run ->
            Stream.of(CarefulOperator.Kind.values())
                .map(kind -> Arguments.of(run.get()[0], run.get()[1], kind)));
  }

  @ParameterizedTest
  @MethodSource("operatedRuns")
  @Repetition(except = "sqlite")
  void whatOperatorsRightlyDoLeavesEachTableCurrent(
      String type, long seed, CarefulOperator.Kind kind) {
    Random random = new Random(new Random(seed * 31 + kind.name().hashCode()).nextLong());
    String database = Lab.freshName("operated");
    serverWithUsers.runOnPrimary(
        BsonDocument.parse(
            "{createUser: '%1$s', pwd: 'secret', roles: [{role: 'read', db: '%1$s'}]}"
                .formatted(database)));
    List<MovingSource.Server> servers =
        List.of(
            new MovingSource.Server(stagingServer, stagingServer.uri(database)),
            new MovingSource.Server(
                serverWithUsers, serverWithUsers.uri(database, "secret", database)));
    List<String> log = new ArrayList<>();
    try (MovingSource source =
            new MovingSource(database, kind, seed % 2 == 0 ? servers.reversed() : servers);
        SharedTarget target = target(type, database);
        CarefulOperator operator = new CarefulOperator(folder, kind, source, target, random)) {
      operator.act(Math.ceilDiv(STEPS, 18), log);
    } catch (Exception | AssertionError e) {
      throw repeatable(e, type, seed, log);
    }
  }

  /** Successive seeds have a third pipeline of collections, one of a view, and none. */
  private static List<DrawnPipeline> pipelines(
      DrawnSource production, DrawnSource staging, long seed, Random random) {
    List<String> names = DrawnPipeline.NAMES;
    List<DrawnPipeline> all = new ArrayList<>();
    all.add(DrawnPipeline.ofCollections(names.get(0), production, random));
    all.add(DrawnPipeline.ofCollections(names.get(1), staging, random));
    if (seed % 3 == 1) {
      all.add(DrawnPipeline.ofCollections(names.get(2), production, random));
    } else if (seed % 3 == 2) {
      all.add(new DrawnPipeline(names.get(2), production, List.of(DrawnSource.VIEW)));
    }
    Collections.shuffle(all, random);
    return all;
  }

  private SharedTarget target(String type, String database) throws SQLException {
    return switch (type) {
      case "sqlite" -> SharedTarget.sqlite(folder.resolve("shop.db"));
      case "postgres" -> SharedTarget.postgres(database);
      case "mongodb" -> SharedTarget.mongodb(database);
      default -> throw new IllegalArgumentException("no such target: " + type);
    };
  }

  private static AssertionError repeatable(Throwable e, String type, long seed, List<String> log) {
    return new AssertionError(
        "%s%nRepeat with -Dmistakes.targets=%s -Dmistakes.seed=%d -Dmistakes.runs=1 -Dmistakes.steps=%d%n%s"
            .formatted(e.getMessage(), type, seed, STEPS, String.join("\n", log)),
        e);
  }
}
