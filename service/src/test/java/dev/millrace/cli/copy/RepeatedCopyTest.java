package dev.millrace.cli.copy;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.millrace.lab.MongoServers;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repeats;
import dev.millrace.testing.Repetition;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs {@code copy} again and again, with kills and with what users do between the runs. A seed
 * repeats its steps, but not their timing: {@code -Dcopies.seed=7 -Dcopies.rounds=20}.
 */
@GuardsData
@NeedsServers
@Timeout(value = 1, unit = TimeUnit.HOURS)
class RepeatedCopyTest {
  private static final long SEED = Long.getLong("copies.seed", 1);
  private static final String VARIANTS = System.getProperty("copies.variants", "0,1,2,3");
  private static final int ROUNDS = Integer.getInteger("copies.rounds", Repeats.of(3, 60));

  /** About the number of reads of a copy that takes all snapshots. */
  private static final int MAX_REQUESTS = 24;

  private enum Step {
    EMPTY_TABLE,
    DROP_TABLE,
    EMPTY_OWN_TABLES,
    DROP_OWN_TABLES,
    EMPTY_ALL_TABLES,
    RESTORE_TARGET,
    RESTORE_SOURCE,
    WIPE_SOURCE,
    DROP_DATABASE,
    DROP_COLLECTION,
    RENAME_COLLECTION
  }

  @TempDir Path folder;

  static Stream<Arguments> variants() {
    return Stream.of(
            arguments(0, MongoServers.Kind.REPLICA_SET, "sqlite"),
            arguments(1, MongoServers.Kind.REPLICA_SET, "postgres"),
            arguments(2, MongoServers.Kind.STANDALONE, "sqlite"),
            arguments(3, MongoServers.Kind.STANDALONE, "postgres"))
        .filter(it -> VARIANTS.contains(it.get()[0].toString()));
  }

  @ParameterizedTest
  @MethodSource("variants")
  @Repetition(except = {"0", "3"})
  void exitCodeZeroMeansAnEqualTargetAndAdviceLeadsThere(
      int variant, MongoServers.Kind kind, String type) throws SQLException {
    // The first numbers of neighbouring seeds are alike, so draw another seed.
    Random random = new Random(new Random(SEED * 4 + variant).nextLong());
    List<String> log = new ArrayList<>();
    try (ChangingSource source = new ChangingSource(kind, folder, random);
        ChangingTarget target =
            type.equals("sqlite") ? ChangingTarget.sqlite(folder) : ChangingTarget.postgres()) {
      try {
        new User(source, target, new RepeatedCopies(source, target, folder, log), random, log)
            .act();
      } catch (Exception | AssertionError e) {
        throw new AssertionError(
            "-Dcopies.seed=%d -Dcopies.rounds=%d -Dcopies.variants=%d (%s to %s):%n%s"
                .formatted(SEED, ROUNDS, variant, kind, type, String.join("\n", log)),
            e);
      }
    }
  }

  private static final class User {
    private final ChangingSource source;
    private final ChangingTarget target;
    private final RepeatedCopies copies;
    private final Random random;
    private final List<String> log;

    /** Each step comes once before any comes again, so that a short run has many kinds. */
    private final List<Step> unused = new ArrayList<>();

    User(
        ChangingSource source,
        ChangingTarget target,
        RepeatedCopies copies,
        Random random,
        List<String> log) {
      this.source = source;
      this.target = target;
      this.copies = copies;
      this.random = random;
      this.log = log;
    }

    void act() throws Exception {
      source.fill();
      source.backUp();
      target.backUp();
      for (int round = 0; round <= ROUNDS; round++) {
        if (round > 0) {
          steps(1 + random.nextInt(2));
        }
        if (random.nextInt(5) < 2) {
          copies.interrupt(oneIn(3), !oneIn(3), random.nextInt(MAX_REQUESTS));
          steps(random.nextInt(2));
        }
        copies.complete(oneIn(6));
        if (round == 0 || oneIn(3)) {
          log.add("back up the target");
          target.backUp();
          copies.noteBackup();
        }
        if (oneIn(4)) {
          log.add("back up the source");
          source.backUp();
        }
      }
    }

    private boolean oneIn(int cases) {
      return random.nextInt(cases) == 0;
    }

    private void steps(int count) throws IOException, SQLException {
      for (int i = 0; i < count; i++) {
        sometimesWrite();
        if (unused.isEmpty()) {
          unused.addAll(List.of(Step.values()));
          Collections.shuffle(unused, random);
        }
        take(unused.removeLast(), source.anyCollection());
      }
      sometimesWrite();
    }

    private void sometimesWrite() {
      if (random.nextBoolean()) {
        log.add("write");
        source.write();
      }
    }

    private void take(Step step, String name) throws IOException, SQLException {
      log.add(step + (step.name().matches(".*_(TABLE|COLLECTION)") ? " " + name : ""));
      switch (step) {
        case EMPTY_TABLE -> target.empty(name::equals);
        case DROP_TABLE -> target.drop(name::equals);
        case EMPTY_OWN_TABLES -> {
          target.empty(ChangingTarget.OWN_TABLES);
          copies.allowForgottenTables();
        }
        case DROP_OWN_TABLES -> {
          target.drop(ChangingTarget.OWN_TABLES);
          copies.allowForgottenTables();
        }
        case EMPTY_ALL_TABLES -> target.empty(any -> true);
        case RESTORE_TARGET -> {
          target.restore();
          copies.noteRestoredBackup();
        }
        case RESTORE_SOURCE -> {
          source.restore();
          copies.noteOtherSource();
        }
        case WIPE_SOURCE -> {
          source.wipeDiskAndFill();
          copies.noteOtherSource();
        }
        case DROP_DATABASE -> source.dropDatabaseAndFill();
        case DROP_COLLECTION -> source.drop(name);
        case RENAME_COLLECTION -> log.add("  to " + source.rename(name));
      }
    }
  }
}
