package dev.millrace.cli.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.common.Console;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Differing;
import dev.millrace.verify.Findings;
import dev.millrace.verify.RowId;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The last two lines of {@code verify}: a sentence for people, and JSON for programs. */
class VerifyReportTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final String COMPARED = "Compared 1,200 documents in 2 collections: ";
  private static final String EQUAL = COMPARED + "the target equals the source.";
  private static final String JSON_START = "{\"pipeline\":\"shop\",";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          differing=0                  | 0 | the target equals the source.
          differing=1                  | 1 | 1 row differs.
          differing=3                  | 1 | 3 rows differ.
          differing=1 repaired=1       | 0 | 1 row was repaired, and nothing else differs.
          differing=3 repaired=2       | 1 | 2 rows were repaired, and 1 row still differs.
          dead=1                       | 0 | 1 row has a dead letter, and nothing else differs.
          undelivered=4                | 0 | 4 rows are not delivered yet, and nothing else differs.
          values=2                     | 0 | some values do not fit their type in the target, and nothing else differs.
          unsettled=1                  | 4 | the comparison is incomplete.
          left_out=1                   | 4 | the comparison is incomplete.
          differing=3 dead=2 cut=1     | 1 | 3 rows differ, 2 rows have dead letters, and the comparison is incomplete.
          differing=3 repaired=3 cut=1 | 4 | 3 rows were repaired, and the comparison is incomplete.
          """)
  void theSentenceNamesTheOutcome(String counts, int exitCode, String outcome) {
    VerifyReport report = report(counts);
    report.printResult(console(out, err), false);

    assertThat(lines(err)).containsExactly(COMPARED + outcome);
    assertThat(report.exitCode()).isEqualTo(exitCode);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void stdoutHasOnlyTheJson(boolean terminal) {
    report("differing=0").printResult(console(out, err), terminal);

    assertThat(lines(out)).singleElement().asString().startsWith(JSON_START);
  }

  @Test
  void aScriptThatMergesBothStreamsReadsTheJsonLast() {
    report("differing=0").printResult(console(out, out), false);

    assertThat(lines(out)).startsWith(EQUAL).last().asString().startsWith(JSON_START);
  }

  @Test
  void aPersonAtATerminalReadsTheSentenceLast() {
    report("differing=0").printResult(console(out, out), true);

    assertThat(lines(out)).endsWith(EQUAL).first().asString().startsWith(JSON_START);
  }

  /**
   * Builds a report from pairs such as {@code dead=2}. With {@code cut}, the comparison stopped
   * early.
   */
  private static VerifyReport report(String pairs) {
    Map<String, Integer> counts = new HashMap<>();
    for (String pair : pairs.split(" ", -1)) {
      String[] parts = pair.split("=", 2);
      counts.put(parts[0], Integer.valueOf(parts[1]));
    }
    Map<RowId, Differing> differing = new HashMap<>();
    for (int id = 0; id < counts.getOrDefault("differing", 0); id++) {
      differing.put(
          new RowId(ORDERS, Integer.toString(id)),
          new Differing(Difference.MISSING, new BsonInt32(id), Optional.empty()));
    }
    long values = counts.getOrDefault("values", 0);
    Findings found =
        new Findings(
            Set.of(new Namespace("shop", "orders"), new Namespace("shop", "users")),
            counts.getOrDefault("left_out", 0),
            1_200,
            differing,
            counts.getOrDefault("unsettled", 0),
            counts.getOrDefault("undelivered", 0),
            counts.getOrDefault("dead", 0),
            !counts.containsKey("cut"),
            1,
            values == 0 ? Map.of() : Map.of(ORDERS, Map.of(MissingField.of("price"), values)));
    VerifyReport report = new VerifyReport("shop", found, System.nanoTime());
    report.repaired(counts.getOrDefault("repaired", 0));
    return report;
  }

  private static Console console(ByteArrayOutputStream out, ByteArrayOutputStream err) {
    return new Console(
        Map.of(), new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
  }

  private static List<String> lines(ByteArrayOutputStream stream) {
    return stream.toString(UTF_8).lines().toList();
  }
}
