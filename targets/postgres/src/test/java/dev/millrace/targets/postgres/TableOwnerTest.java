package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An administrator has created the table. No grant lets Millrace add its columns. */
@GuardsData
class TableOwnerTest extends ConstraintFixture {
  @ParameterizedTest
  @ValueSource(
      strings = {"", "PARTITION BY RANGE (id); CREATE TABLE \"All rows\" PARTITION OF a DEFAULT"})
  void printsTheStatementsThatLetMillraceAlterTheTable(String partitions) {
    execute(
        """
        CREATE ROLE %1$s; GRANT USAGE, CREATE ON SCHEMA %1$s TO %1$s;
        CREATE TABLE a (id text PRIMARY KEY, document jsonb, version text) %2$s;
        GRANT ALL ON ALL TABLES IN SCHEMA %1$s TO %1$s
        """
            .formatted(schema.name(), partitions));
    connect(Lab.postgres().uri() + "?options=-c%20role%3D" + schema.name(), "{}");

    deliver(put("b", 1, 1), put("a", 1, 1));

    String reason = sink.parts().suspended().get(collection("a")).toString();
    assertThat(reason).contains("OWNER TO").doesNotContain("GRANT");
    execute(reason.substring(reason.indexOf("ALTER TABLE")));
    execute("SET ROLE %s; ALTER TABLE a ADD COLUMN n int; RESET ROLE".formatted(schema.name()));
  }
}
