package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.table.ColumnOptions;
import dev.millrace.testing.GuardsData;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Default privileges give every new table to the anonymous roles of a web API. */
@GuardsData
class AnonymousRolesTest extends ConstraintFixture {
  @BeforeEach
  void grantByDefault() {
    for (String role : List.of("anon", "anonymous", "web_anon", "authenticated")) {
      execute(
          """
          DO 'BEGIN CREATE ROLE %1$s; EXCEPTION WHEN duplicate_object OR unique_violation THEN END';
          ALTER DEFAULT PRIVILEGES IN SCHEMA %2$s GRANT ALL ON TABLES TO %1$s
          """
              .formatted(role, schema.name()));
    }
  }

  private void start(String settings) {
    connect(Lab.postgres().uri(), settings);
  }

  private List<String> tablesWhere(String condition) {
    return lines(
        "SELECT relname FROM pg_class WHERE relnamespace = '%s'::regnamespace AND relkind = 'r' AND (%s) ORDER BY 1"
            .formatted(schema.name(), condition));
  }

  private List<String> openTo(String role) {
    return tablesWhere(
        "has_table_privilege('%s', oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE')"
            .formatted(role));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noNewTableIsOpenToThem(boolean hasColumns) {
    if (hasColumns) {
      start("{history: true, child_tables: ['items']}");
    } else {
      open(ColumnOptions.NONE);
    }
    deliver(put("a", 1, 1));

    assertThat(openTo("authenticated"))
        .contains("a", "millrace_state")
        .isEqualTo(tablesWhere("true"));
    for (String role : List.of("anon", "anonymous", "web_anon")) {
      assertThat(openTo(role)).as(role).isEmpty();
    }
  }

  /** A grant of everything equals the default privileges, which tables of release 1.3.0 have. */
  @ParameterizedTest
  @ValueSource(strings = {"SELECT ON a TO anon", "ALL ON a TO anon, anonymous, web_anon"})
  void aLaterGrantOutlastsARestartAReplacementAndADrop(String grant) {
    start("{}");
    deliver(put("a", 1, 1));
    execute("GRANT " + grant);
    sink.close();
    start("{}");

    deliver(put("next", 2, 2));
    deliver(source.rename(collection("next"), collection("a")));
    assertThat(rows("a")).containsExactly("2>2");
    assertThat(openTo("anon")).containsExactly("a");

    deliver(source.drop(collection("a")));
    deliver(put("a", 3, 3));
    assertThat(rows("a")).containsExactly("3>3");
    assertThat(openTo("anon")).containsExactly("a");
  }

  @Test
  void theRevokedRightsDoNotKeepATableFromBeingRenamedOrDropped() {
    start("{}");
    deliver(put("a", 1, 1), put("b", 1, 1));
    deliver(source.rename(collection("a"), collection("c")), source.drop(collection("b")));

    assertThat(tablesWhere("relname NOT LIKE 'millrace%'")).containsExactly("c");
  }

  @Test
  void aTableWithRowLevelSecurityKeepsTheDefaultPrivileges() {
    execute(
        """
        CREATE FUNCTION NAME.secure() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
          IF EXISTS (SELECT 1 FROM pg_event_trigger_ddl_commands() WHERE object_identity = 'NAME.a') THEN
            ALTER TABLE NAME.a ENABLE ROW LEVEL SECURITY;
          END IF;
        END $$;
        CREATE EVENT TRIGGER NAME ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION NAME.secure()
        """
            .replace("NAME", schema.name()));
    try {
      start("{}");
      deliver(put("a", 1, 1), put("b", 1, 1));
    } finally {
      execute("DROP EVENT TRIGGER " + schema.name());
    }

    assertThat(openTo("anon")).containsExactly("a");
  }
}
