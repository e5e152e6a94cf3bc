package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.targets.Trial;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A policy that hides rows from Millrace suspends the collection instead of losing its change. */
@GuardsData
class RowSecurityTest extends ConstraintFixture {
  private static final String WRITES = "FOR SELECT USING (true); FOR INSERT WITH CHECK (true)";
  private static final String NO_DELETES = WRITES + "; FOR UPDATE USING (true)";

  private PostgresTarget secure(String settings, String table, String policies) {
    execute("CREATE ROLE %1$s; ALTER SCHEMA %1$s OWNER TO %1$s".formatted(schema.name()));
    PostgresTarget target =
        connect(Lab.postgres().uri() + "?options=-c%20role%3D" + schema.name(), settings);
    deliver(put("a", 1, 1), put("b", 1, 1));
    execute("ALTER TABLE %s ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY".formatted(table));
    for (String policy : policies.split(";", -1)) {
      execute("CREATE POLICY %s ON %s %s".formatted(Lab.freshName("policy"), table, policy));
    }
    return target;
  }

  private void assertSuspendsOnlyItsCollection(Change change) {
    deliver(change, delete("b", 1));
    assertThat(sink.parts().suspended()).containsOnlyKeys(collection("a"));
    assertThat(sink.parts().suspended().get(collection("a")))
        .asString()
        .contains("row-level security", "CREATE POLICY");
    assertThat(rows("a")).containsExactly("1>1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        NO_DELETES,
        "USING (n > 5)",
        "FOR DELETE USING (true)",
        "TO pg_monitor USING (true)",
        "USING (true); AS RESTRICTIVE FOR DELETE USING (false)"
      })
  void noticesADelete(String policies) {
    secure("{}", "a", policies);
    assertSuspendsOnlyItsCollection(delete("a", 1));
    assertThat(rows("b")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {WRITES, "USING (n > 5)"})
  void noticesAnUpdate(String policies) {
    secure("{}", "a", policies);
    assertSuspendsOnlyItsCollection(put("a", 1, 2, 9));
  }

  @Test
  void noticesASoftDelete() {
    secure("{soft_deletes: true}", "a", WRITES + "; FOR DELETE USING (true)");
    assertSuspendsOnlyItsCollection(delete("a", 1));
  }

  @Test
  void noticesASweep() {
    secure("{}", "a", NO_DELETES);
    assertSuspendsOnlyItsCollection(SnapshotMarkers.swept(collection("a"), source.generation()));
  }

  @Test
  void noticesADrop() {
    secure("{}", "a", NO_DELETES);
    assertSuspendsOnlyItsCollection(source.drop(collection("a")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a_history", "a__items"})
  void noticesAChangeOfARelatedTable(String table) {
    secure("{history: true, child_tables: ['items']}", table, WRITES);
    assertSuspendsOnlyItsCollection(put("a", 1, 2));
  }

  @Test
  void writesWhatThePoliciesAllow() {
    secure("{}", "a", NO_DELETES + "; AS RESTRICTIVE TO pg_monitor USING (false)");
    deliver(put("a", 1, 2));
    assertThat(rows("a")).containsExactly("1>2");
  }

  @Test
  void checkNamesThePolicyThatHelps() {
    PostgresTarget target = secure("{}", "a", NO_DELETES);
    Trial trial =
        new Trial(
            "check",
            Optional.empty(),
            List.of(
                source.read(collection("a"), BsonDocument.parse("{_id: 1}"), source.generation())));
    List<Finding> faults =
        PostgresCheck.run(target, trial).stream()
            .filter(it -> it.level() == Finding.Level.FAULT)
            .toList();
    assertThat(faults)
        .singleElement()
        .extracting(Finding::message)
        .asString()
        .startsWith("deletes can be lost");

    execute(faults.getFirst().message().replaceAll(".*Run (.*), and.*", "$1"));

    assertThat(PostgresCheck.run(target, trial)).noneMatch(it -> it.level() == Finding.Level.FAULT);
    deliver(delete("a", 1));
    assertThat(rows("a")).isEmpty();
  }
}
