package dev.millrace.tap;

import static dev.millrace.tap.TapStream.Method.FULL_TABLE;
import static dev.millrace.tap.TapStream.Method.LOG_BASED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.RenameCollectionOptions;
import dev.millrace.lab.MongoServers;
import dev.millrace.settings.Secret;
import dev.millrace.source.Subset;
import dev.millrace.tap.read.Tables;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.LoggedWarnings;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A selected collection does not exist, and the target may have the last copy of its documents. */
@GuardsData
class TapMissingTest extends TapFixture {
  private static final String CODE = "MR-TAP-MISSING";

  @AutoClose private final LoggedWarnings warnings = new LoggedWarnings();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final TargetTable target = new TargetTable();

  private TapStream filled(String name, TapStream.Method method) {
    insert(name, "{_id: 1}", "{_id: 2}");
    return stream(name, method, method == TapStream.Method.INCREMENTAL ? "_id" : null, Subset.ALL);
  }

  /** Returns the state after a first run, whose records of stream {@code a} the target takes. */
  private JsonNode load(TapStream... streams) {
    Told first = run(null, streams);
    target.take(first, "a");
    return first.state().deepCopy();
  }

  private static ObjectNode bookmark(JsonNode state, TapStream stream) {
    return (ObjectNode) state.path("bookmarks").path(stream.id());
  }

  /** Drops a collection in a way that no change stream of the tap reports. */
  private void lose(TapStream stream, JsonNode state) {
    collection(stream.name()).drop();
    bookmark(state, stream).remove(List.of("oplog_ts_time", "resume_token"));
  }

  /** Unlike {@link #run}, it leaves the messages of a failed run in a stream. */
  private void runInto(ByteArrayOutputStream to, JsonNode state, TapStream... streams) {
    try (Tables tables = TapFactory.tables(config())) {
      tap(tables, new TapState(state), to, Tap.SessionPolicy.KEPT, streams).run(false);
    }
  }

  private static Told told(ByteArrayOutputStream from) {
    return Told.of(from.toString(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @EnumSource
  void failsIfAllAreMissingAndContinuesWhenOneReturns(TapStream.Method method) {
    TapStream a = filled("a", method);
    JsonNode state = load(a);
    lose(a, state);

    assertThatThrownBy(() -> runInto(out, state, a, stream("never", method)))
        .hasMessageStartingWith(CODE)
        .hasMessageContaining(database + ".a");
    assertThat(told(out).types()).containsOnly("STATE");

    insert("a", "{_id: 3}");
    assertThat(run(told(out).state(), a).ids("a")).containsExactly("3");
  }

  @ParameterizedTest
  @EnumSource
  void warnsAndDeliversTheOtherStreams(TapStream.Method method) {
    TapStream a = filled("a", method);
    TapStream b = filled("b", method);
    JsonNode state = load(a, b);
    lose(a, state);
    insert("b", "{_id: 3}");

    Told second = run(state, a, b);
    assertThat(second.of("ACTIVATE_VERSION", "a")).isEmpty();
    assertThat(second.ids("b")).contains("3");
    assertThat(warnings.text()).contains(CODE, database + ".a");
  }

  /** A run without a state may be a full refresh of a filled table. */
  @ParameterizedTest
  @EnumSource
  void onlyWarnsIfTheStateHasNoRows(TapStream.Method method) {
    TapStream a = filled("a", method);
    collection("a").drop();

    Told first = run(null, a);
    assertThat(first.types()).containsOnly("STATE");
    assertThat(run(first.state(), a).types()).containsOnly("STATE");
    assertThat(warnings.text()).contains(CODE);
  }

  @ParameterizedTest
  @EnumSource
  void activatesNothingIfTheCollectionIsDroppedAfterTheStart(TapStream.Method method) {
    TapStream a = filled("a", method);
    TapStream b = filled("b", method);
    ByteArrayOutputStream dropping =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            collection("a").drop();
          }
        };

    runInto(dropping, MAPPER.createObjectNode(), a, b);
    assertThat(told(dropping).of("ACTIVATE_VERSION", "a")).isEmpty();
    assertThat(told(dropping).ids("b")).containsExactly("1", "2");
  }

  @Test
  void tellsAMissingCollectionFromAnEmptyOneWithoutThePrivilegeToList() {
    try (MongoServers guarded = MongoServers.builder().auth().start()) {
      guarded.client().getDatabase(database).createCollection("b");
      MongoDatabase admin = guarded.client().getDatabase("admin");
      admin.runCommand(
          BsonDocument.parse(
              """
              {createRole: 'two', roles: [], privileges: [
                {resource: {db: '%1$s', collection: 'a'}, actions: ['find']},
                {resource: {db: '%1$s', collection: 'b'}, actions: ['find']}]}
              """
                  .formatted(database)));
      admin.runCommand(BsonDocument.parse("{createUser: 'tap', pwd: 'tap', roles: ['two']}"));
      TapConfig config = config().connectingTo(new Secret(guarded.uri("tap", "tap", database)));
      try (Tables tables = TapFactory.tables(config)) {
        List<TapStream> streams = List.of(stream("a", FULL_TABLE), stream("b", FULL_TABLE));
        TapState state = new TapState(MAPPER.createObjectNode());
        TapFactory.tap(config, tables, state, streams, out, Tap.SessionPolicy.KEPT).run(false);
      }
    }
    assertThat(told(out).of("ACTIVATE_VERSION", "a")).isEmpty();
    assertThat(told(out).of("ACTIVATE_VERSION", "b")).hasSize(1);
  }

  @Test
  void anEmptyCollectionEmptiesTheTable() {
    TapStream a = filled("a", FULL_TABLE);
    JsonNode state = load(a);
    collection("a").deleteMany(new BsonDocument());
    target.take(run(state, a), "a");
    assertThat(target.rows()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "interrupted snapshot", "changed column", "rename over it"})
  void aDropInTheChangeStreamEmptiesTheTableAfter(String before) {
    TapStream a = filled("a", LOG_BASED);
    JsonNode state = load(a);
    switch (before) {
      case "interrupted snapshot" -> bookmark(state, a).put("initial_full_table_complete", false);
      case "changed column" -> bookmark(state, a).put("columns_changed", true);
      case "rename over it" -> {
        insert("b", "{_id: 3}");
        collection("b")
            .renameCollection(
                new MongoNamespace(database, "a"), new RenameCollectionOptions().dropTarget(true));
      }
      default -> {}
    }
    collection("a").drop();

    Told second = run(state, a);
    target.take(second, "a");
    assertThat(target.rows()).isEmpty();
    assertThat(run(second.state(), a).types()).doesNotContain("ACTIVATE_VERSION");
  }

  @Test
  void deliversADropBeforeItFailsForAnotherStream() {
    TapStream a = filled("a", LOG_BASED);
    TapStream b = filled("b", FULL_TABLE);
    JsonNode state = load(a, b);
    mongo().client().getDatabase(database).drop();

    assertThatThrownBy(() -> runInto(out, state, a, b)).hasMessageStartingWith(CODE);
    target.take(told(out), "a");
    assertThat(target.rows()).isEmpty();
    assertThat(told(out).of("ACTIVATE_VERSION", "b")).isEmpty();
  }

  @Test
  void keepsAPositionOfTapMongodbBecauseItMayBelongToAnotherServer() {
    TapStream a = filled("a", LOG_BASED);
    JsonNode state = load(a);
    bookmark(state, a).remove(List.of("stream_name", "resume_deployment", "resume_token"));
    collection("a").drop();

    assertThatThrownBy(() -> runInto(out, state, a)).hasMessageStartingWith(CODE);
    assertThat(told(out).types()).containsOnly("STATE");
    assertThat(told(out).bookmark(a).has("resume_deployment")).isFalse();
  }

  @Test
  void aFollowingTapReadsACollectionThatAppears() {
    TapStream a = stream("a", LOG_BASED);
    try (Tables tables = TapFactory.tables(config())) {
      Tap tap =
          tap(tables, new TapState(MAPPER.createObjectNode()), out, Tap.SessionPolicy.KEPT, a);
      CompletableFuture<Void> running =
          CompletableFuture.runAsync(() -> tap.run(true), task -> new Thread(task).start());
      try {
        await().until(() -> warnings.text().contains(CODE));
        insert("a", "{_id: 1}");
        await().until(() -> out.toString(StandardCharsets.UTF_8).contains("ACTIVATE_VERSION"));
        insert("a", "{_id: 'later'}");
        await().until(() -> out.toString(StandardCharsets.UTF_8).contains("later"));
      } finally {
        tap.stop();
        running.join();
      }
      assertThat(tap.hasDeliveredAll()).isTrue();
    }
    target.take(told(out), "a");
    assertThat(target.rows()).hasSize(2);
  }
}
