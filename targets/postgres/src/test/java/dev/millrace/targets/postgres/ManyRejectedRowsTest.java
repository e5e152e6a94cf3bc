package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.testing.GuardsData;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The round trips of a batch do not grow with its rejected documents. */
@GuardsData
class ManyRejectedRowsTest extends ConstraintFixture {
  private final AtomicLong roundTrips = CountingSockets.counter(schema.name());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CHECK (ref = '0')",
        "FOREIGN KEY (ref) REFERENCES b",
        "FOREIGN KEY (ref) REFERENCES b INITIALLY DEFERRED"
      })
  void findsThemAmongAcceptedOnes(String constraint) {
    connect(CountingSockets.url(Lab.postgres().uri(), schema.name()), "{}");
    deliver(put("a", 0, 0), put("b", 0, 0));
    execute("ALTER TABLE a ADD CONSTRAINT mine " + constraint);
    roundTrips.set(0);

    deliver(IntStream.rangeClosed(1, 400).mapToObj(i -> put("a", i, i % 2)).toArray(Change[]::new));

    assertThat(roundTrips).hasValueLessThan(90);
    assertThat(rows("a")).hasSize(200);
    assertThat(
            lines(
                "SELECT count(*), count(DISTINCT reason) FROM millrace_dead_letters WHERE id::int % 2 = 1"))
        .containsExactly("200|1");
  }

  @Test
  void findsThemInATableWhoseColumnsHaveTheNamesOfTheDryRun() {
    connect(CountingSockets.url(Lab.postgres().uri(), schema.name()), "{}");
    String document =
        "{_id: %d, job: 1, errors: 1, i: 1, millrace_step: 1, 'a$block$': 1, 'a$block0$ %%s': 1}";
    deliver(order(document.formatted(0)));
    execute("ALTER TABLE orders ADD CHECK (id::int % 2 = 0)");
    roundTrips.set(0);

    deliver(
        IntStream.rangeClosed(1, 400)
            .mapToObj(i -> order(document.formatted(i)))
            .toArray(Change[]::new));

    assertThat(roundTrips).hasValueLessThan(90);
    assertThat(letters()).hasSize(200);
  }

  @Test
  void theDryRunSeesTheSameValuesAsAWrite() {
    connect(CountingSockets.url(Lab.postgres().uri(), schema.name()), "{}");
    String document =
        """
        {_id: %d, "why?'\\"$1": "'; \\\\ \\" {?,} $$ ü😀\\n", word: 'NULL', empty: '', none: null,
         bytes: {$binary: {base64: 'AFwi', subType: '00'}}, at: {$date: 5}, list: [1.5, "\\\\"]}
        """;
    deliver(order(document.formatted(0)));
    String values =
        "md5(\"why?'\"\"$1\" || word || empty || bytes::text || extract(epoch FROM at) || list::text || (document - '_id')::text)";
    execute(
        "ALTER TABLE orders ADD CHECK (id::int %% 2 = 0 AND %s IS NOT DISTINCT FROM '%s')"
            .formatted(values, lines("SELECT " + values + " FROM orders").getFirst()));
    roundTrips.set(0);

    deliver(
        IntStream.rangeClosed(1, 100)
            .mapToObj(i -> order(document.formatted(i)))
            .toArray(Change[]::new));

    assertThat(roundTrips).hasValueLessThan(60);
    assertThat(letters()).hasSize(50);
  }
}
