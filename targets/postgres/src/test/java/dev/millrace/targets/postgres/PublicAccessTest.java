package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Finding;
import dev.millrace.targets.Trial;
import dev.millrace.testing.GuardsData;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Millrace warns of tables that strangers can use, with commands that end the warning. */
@GuardsData
class PublicAccessTest extends ConstraintFixture {
  private PostgresTarget target;

  @BeforeEach
  void fillTables() {
    run(
        """
        DO 'BEGIN CREATE ROLE anon; EXCEPTION WHEN duplicate_object OR unique_violation THEN END';
        GRANT USAGE ON SCHEMA NAME TO PUBLIC; CREATE TABLE of_the_user (id int)
        """);
    target = connect(Lab.postgres().uri(), "{history: true, child_tables: ['items']}");
    deliver(put("a", 1, 1));
  }

  private void run(String sql) {
    execute(sql.replace("NAME", schema.name()));
  }

  private List<String> warnings() {
    return PostgresCheck.run(target, new Trial("check", Optional.empty(), List.of())).stream()
        .filter(it -> it.level() != Finding.Level.OK)
        .map(it -> it.code() + ": " + it.message())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GRANT SELECT ON a TO anon",
        "GRANT SELECT ON a TO PUBLIC",
        "GRANT SELECT (document) ON a TO anon",
        "GRANT SELECT ON a_history TO anon",
        "GRANT DELETE ON millrace_state TO anon",
        "GRANT ALL ON ALL TABLES IN SCHEMA NAME TO anon, PUBLIC",
        "CREATE ROLE NAME ROLE anon; GRANT SELECT ON a__items TO NAME",
        "ALTER DEFAULT PRIVILEGES IN SCHEMA NAME GRANT ALL ON TABLES TO PUBLIC"
      })
  void namesTheCommandsThatCloseTheTables(String grant) {
    run(grant);
    List<String> warnings = warnings();
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("MR-POSTGRES-PUBLIC")
        .doesNotContain("of_the_user");
    execute(warnings.getFirst().replaceAll(".*run: ", ""));
    assertThat(warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GRANT SELECT ON of_the_user TO anon",
        "CREATE ROLE NAME; GRANT SELECT ON a TO NAME",
        "GRANT SELECT ON a TO anon; ALTER TABLE a ENABLE ROW LEVEL SECURITY",
        "GRANT SELECT ON a TO anon; REVOKE USAGE ON SCHEMA NAME FROM PUBLIC",
        "ALTER DEFAULT PRIVILEGES IN SCHEMA NAME GRANT ALL ON TABLES TO anon",
        "CREATE ROLE NAME; ALTER DEFAULT PRIVILEGES FOR ROLE NAME GRANT ALL ON TABLES TO anon"
      })
  void acceptsGrantsThatOpenNothing(String grant) {
    run(grant);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void findsDefaultPrivilegesForAllSchemas() {
    run(
        """
        CREATE ROLE NAME SUPERUSER; ALTER DEFAULT PRIVILEGES FOR ROLE NAME GRANT SELECT ON TABLES TO PUBLIC
        """);
    sink.close();
    target = connect(Lab.postgres().uri() + "?options=-c%20role%3D" + schema.name(), "{}");
    execute(warnings().getFirst().replaceAll(".*run: ", ""));
    assertThat(warnings()).isEmpty();
  }
}
