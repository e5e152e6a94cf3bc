package dev.millrace.skips;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Sorts skipped tests into those that a build may skip, each for a stated reason, and the rest. */
final class SkipReport {
  /**
   * @param skip a regular expression, searched in {@code TestClass: reason}
   * @param explanation why these tests did not run, and how to run them
   */
  private record Expected(String skip, String explanation) {
    boolean covers(Skip actual) {
      return Pattern.compile(skip).matcher(actual.testClass() + ": " + actual.reason()).find();
    }
  }

  private static final List<Expected> IN_ANY_BUILD =
      List.of(
          new Expected("the sink declines ", "the target does not have that ability"),
          new Expected("CRATEDB_URL", "they need a running CrateDB: set CRATEDB_URL"),
          new Expected("^SimulatorTest: .*sim.seed", "it replays one seed: ./try seed N"),
          new Expected(
              "test files of retryable writes",
              "it needs MongoDB's test files: see docs/development/conformance.md"),
          new Expected("^FullDiskTest: .*may not mount", "only root may mount a small disk"),
          new Expected("no /proc to tell|only Linux shows", "they need Linux"));

  private static final List<Expected> UNLESS_FULL =
      List.of(
          new Expected(
              "property .(full|change.over|workers.minutes|sim.minutes)",
              "they take long: mvn verify -Pfull"),
          new Expected(
              "repetitions=skip",
              "they repeat other tests with another variant: mvn verify -Pfull"),
          new Expected(
              "no old nats-server|NATS_SERVER_OLD",
              "they need a nats-server before 2.12.1: set NATS_SERVER_OLD"),
          new Expected("no promtool", "they need promtool: put it on PATH, or run apt-get update"),
          new Expected(
              "no PostgreSQL 18",
              "they need PostgreSQL 18 with pgvector and PostGIS: set POSTGRES_18_BIN"),
          new Expected("no German locale", "they build locales: install locales"),
          new Expected("no PgBouncer", "they need PgBouncer: install pgbouncer"),
          new Expected("no psql or jq", "they need psql and jq: install postgresql-client and jq"),
          new Expected("hasChromium", "they need Chromium: install chromium"),
          new Expected("hasFirefox", "they need Firefox: install firefox-esr"));

  private static final Expected WITHOUT_SERVERS =
      new Expected("servers=skip|property .servers", "they need servers: leave out -Dservers=skip");

  private final Map<String, List<Skip>> byExplanation = new TreeMap<>();
  private final List<Skip> unexpected = new ArrayList<>();

  SkipReport(List<Skip> skips, boolean full, boolean withServers) {
    List<Expected> expected = new ArrayList<>(IN_ANY_BUILD);
    if (!full) {
      expected.addAll(UNLESS_FULL);
    }
    if (!withServers) {
      expected.add(WITHOUT_SERVERS);
    }
    for (Skip skip : skips) {
      expected.stream()
          .filter(rule -> rule.covers(skip))
          .findFirst()
          .map(rule -> byExplanation.computeIfAbsent(rule.explanation(), any -> new ArrayList<>()))
          .orElse(unexpected)
          .add(skip);
    }
  }

  List<Skip> unexpected() {
    return unexpected;
  }

  /** For each reason: how many tests, and their classes. */
  String text() {
    StringBuilder text = new StringBuilder("Skipped tests:\n");
    byExplanation.forEach((explanation, skips) ->
        text.append(
            "%5d  %s\n       %s\n"
                .formatted(
                    skips.size(),
                    explanation,
                    skips.stream()
                        .map(Skip::testClass)
                        .distinct()
                        .collect(Collectors.joining(", ")))));
    return text.toString();
  }
}
