package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.lab.Lab;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.state.RecordTables;
import dev.millrace.sql.state.StateTable;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Trial;
import dev.millrace.targets.postgres.dialect.PostgresDialect;
import dev.millrace.targets.postgres.dialect.SchemaMarkers;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** Millrace's own tables in a schema of their own. */
@NeedsServers
@GuardsData
class RecordsSchemaTest extends ColumnFixture {
  private static final TableOptions RELATED = settings("{history: true, child_tables: ['items']}");
  private static final String ORDER = "{_id: 1, items: [{n: 1}]}";

  private final PostgresSchema schema = PostgresSchema.withSeparateRecords();
  private final String data = schema.name();
  private final String records = schema.records();
  private final String other = data + "_other";

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  private static PostgresTarget target(String tables, String recordsSchema) {
    return target(Lab.postgres().uri(), tables, recordsSchema);
  }

  private static PostgresTarget target(String url, String tables, String recordsSchema) {
    return new PostgresTarget(
        new Secret(url),
        Optional.empty(),
        tables,
        RELATED,
        OptionalInt.of(1),
        recordsSchema,
        OptionalInt.empty());
  }

  private static void start(PostgresTarget target) {
    try (Sink started = target.open("second")) {
      started.fence(TERM, Optional.empty());
    }
  }

  private static List<String> problems(PostgresTarget target) {
    return target.check(new Trial("check", Optional.empty(), List.of())).stream()
        .filter(it -> it.level() != Finding.Level.OK)
        .map(it -> it.code() + ": " + it.message())
        .toList();
  }

  /** Returns the message. */
  private static String assertRefused(ThrowingCallable call) {
    return assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            MillraceException.class,
            it -> {
              assertThat(it.failure()).isInstanceOf(Failure.Fatal.class);
              assertThat(it.failure().code()).isEqualTo(SchemaMarkers.CODE);
            })
        .actual()
        .getMessage();
  }

  private void followAdvice(String message) {
    execute(message.substring(message.lastIndexOf(" run ") + " run ".length()));
  }

  private List<String> relationsIn(String name) {
    return lines(
        "SELECT table_name FROM information_schema.tables WHERE table_schema = '%s'"
            .formatted(name));
  }

  @Test
  void leavesOnlyAMarkerBesideTheTablesOfCollections() {
    open(RELATED);
    deliver(order(ORDER));
    restart(RELATED);
    deliver(source.insert(new Namespace("shop", "tmp.agg_out.1"), BsonDocument.parse(ORDER)));
    deliver(source.rename(new Namespace("shop", "tmp.agg_out.1"), ORDERS));

    assertThat(relationsIn(data))
        .containsExactlyInAnyOrder("orders", "orders__items", "orders_history", "millrace_state");
    // Only a pipeline with several databases has a choice of names to store.
    assertThat(relationsIn(records))
        .containsAll(
            RecordTables.NAMES.stream().filter(it -> !it.equals("millrace_table_naming")).toList());
    assertThat(problems(target(data, records))).isEmpty();
    deliver(order("{_id: 2, items: [{n: 2}]}"));
    assertSame(RELATED, "2", BsonDocument.parse("{_id: 2, items: [{n: 2}]}"));
  }

  @Test
  void keepsTablesOfCollectionsInPlaceIfTheirNamesLookLikeRecords() {
    open(RELATED);
    deliver(source.insert(new Namespace("shop", "millrace"), BsonDocument.parse(ORDER)));
    deliver(source.insert(new Namespace("shop", "millrace_state"), BsonDocument.parse(ORDER)));

    assertThat(schema.tables()).hasSize(6);
  }

  @Test
  void findsItsPositionAndItsDeadLetters() {
    open(settings("{}"));
    deliver(order("{_id: 1, n: 1}"));
    execute("ALTER TABLE orders ADD CHECK (n > 0)");
    deliver(order("{_id: 2, n: 0}"));

    try (CheckpointStore store =
            target(data, records).parts().positions().orElseThrow().open("orders");
        DeadLetterStore letters = schema.letters("orders")) {
      assertThat(store.read().orElseThrow().checkpoint()).isPresent();
      assertThat(letters.countByCollection()).containsEntry(ORDERS, 1L);
    }
  }

  @Test
  void refusesEveryCommandIfTheSettingIsRemovedOrChanged() {
    open(RELATED);

    for (PostgresTarget wrong : List.of(target(data, data), target(data, other))) {
      assertThat(assertRefused(() -> start(wrong))).contains("`sink.records_schema` to " + records);
      assertThat(problems(wrong)).singleElement().asString().startsWith(SchemaMarkers.CODE);
      try (CheckpointStore store = wrong.parts().positions().orElseThrow().open("orders")) {
        assertRefused(store::read);
      }
    }
    assertThat(lines("SELECT nspname FROM pg_namespace")).doesNotContain(other);
  }

  @Test
  void refusesASchemaThatAlreadyHasRecords() {
    start(target(data, data));
    execute("DROP TABLE millrace_state");

    assertThat(assertRefused(() -> open(RELATED))).contains("does not move them");
  }

  @Test
  void keepsTheRecordsOfTwoSchemasApart() {
    open(RELATED);
    start(target(other, other));

    assertRefused(() -> start(target(data + "_third", records)));
    assertRefused(() -> start(target(data + "_third", data)));
    assertRefused(() -> start(target(data + "_third", other)));
    assertRefused(() -> start(target(records, records)));
    assertRefused(() -> start(target(records, data + "_third")));
  }

  /** Each connection has found both schemas unused before the other pipeline begins. */
  @Test
  void refusesTheSecondOfTwoPipelinesThatStartAtOnce() {
    for (PostgresTarget rival :
        List.of(
            target(data, data),
            target(data, other),
            target(other, records),
            target(records, records))) {
      try (PostgresDatabase late = PostgresDatabase.open(rival, "second")) {
        late.prepare();
        start(target(data, records));

        assertRefused(() ->
            late.write(
                "starting in",
                connection -> {
                  new StateTable(late.dialect(), "second").create(connection);
                  return true;
                }));
      }
      execute("DROP SCHEMA %s, %s CASCADE".formatted(data, records));
    }
  }

  /** Each start of an earlier release reads the state in this way before it writes. */
  @Test
  void failsAReaderThatKnowsNoMarkers() {
    open(RELATED);

    assertThatThrownBy(() -> schema.with(new StateTable(new PostgresDialect(data), "old")::read))
        .isInstanceOf(SQLException.class);
  }

  @Test
  void continuesAfterTheUserHasRenamedEitherSchema() {
    start(target(data, records));

    execute("ALTER SCHEMA %s RENAME TO %s".formatted(records, other));
    followAdvice(assertRefused(() -> start(target(data, other))));
    start(target(data, other));

    execute("ALTER SCHEMA %s RENAME TO %s".formatted(data, records));
    followAdvice(assertRefused(() -> start(target(records, other))));
    start(target(records, other));
  }

  @Test
  void recoversIfAMarkerOrAllRecordsAreDropped() {
    open(RELATED);
    deliver(order(ORDER));

    execute("DROP VIEW millrace_records_of");
    followAdvice(assertRefused(() -> restart(RELATED)));
    execute("DROP VIEW millrace_state");
    restart(RELATED);
    execute("DROP SCHEMA %s CASCADE".formatted(records));
    assertRefused(() -> start(target(data, data)));
    restart(RELATED);
    snapshot("{_id: 2, items: [{n: 2}]}");

    assertThat(lines("SELECT n FROM orders__items")).containsExactly("2");
    assertThat(schema.tables()).hasSize(3);
  }

  @Test
  void takesBothNamesAsText() {
    String odd = data + " \"A\".'b' %s?";
    start(target(odd, odd + "2"));
    start(target(odd, odd + "2"));

    assertThat(assertRefused(() -> start(target(odd, odd)))).contains(odd + "2");
  }

  @Test
  void namesThePrivilegesThatTheRecordsNeed() {
    execute("CREATE ROLE %1$s LOGIN; GRANT USAGE, CREATE ON SCHEMA %1$s TO %1$s".formatted(data));
    PostgresTarget limited =
        target(Lab.postgres().uri().replace("postgres@", data + "@"), data, records);
    assertThat(problems(limited)).singleElement().asString().contains("CREATE SCHEMA", records);

    execute("CREATE SCHEMA " + records);
    assertThatThrownBy(() -> start(limited)).hasMessageContainingAll(records, "GRANT USAGE");
    followAdvice(problems(limited).getFirst());

    assertThat(problems(limited)).isEmpty();
    start(limited);
  }

  @Test
  void warnsIfTheRecordsAreOpenToAll() {
    open(RELATED);
    execute("GRANT USAGE ON SCHEMA %s, %s TO PUBLIC".formatted(data, records));
    execute("GRANT SELECT ON millrace_state, millrace_dead_letters TO PUBLIC");

    assertThat(problems(target(data, records)))
        .singleElement()
        .asString()
        .contains("REVOKE ALL ON %s.millrace_dead_letters FROM PUBLIC".formatted(records));
  }
}
