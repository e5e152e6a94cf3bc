package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.Row;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.crate.ReplayedCrate.Asked;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.state.CrateRecords;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.writing.CrateStorage;
import dev.millrace.writer.storage.Blame;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cure that each kind of error gets; no server is needed. */
class CrateRecoveryTest {
  private static final String UNKNOWN = "SQLParseException[unheard of]";
  private static final String NO_MEMORY =
      "CircuitBreakingException[Allocating 59.1kb for 'upsert request' failed]";

  private final AtomicLong now = new AtomicLong();
  private final Escalation escalation = new Escalation(now::get, pause -> {});
  private final List<Asked> writes = new CopyOnWriteArrayList<>();
  private final ReplayedCrate server = new ReplayedCrate(this::answer);
  private final CrateStorage storage =
      server.config().openStorage(SinkContext.of("pipeline").withWatchdog(escalation));
  private final CrateClient client = storage.client();
  private volatile Function<Asked, String> replies = any -> "bulk-taken";
  private volatile String keys = "key";
  private OrdersWriter writer;

  private String answer(Asked asked) {
    if (asked.has("information_schema")) {
      return asked.has("key_column_usage") ? keys : "columns";
    }
    if (asked.has(DeadLetterTable.NAME)) {
      return "single-taken";
    }
    writes.add(asked);
    return replies.apply(asked);
  }

  @BeforeEach
  void open() {
    escalation.connected();
    writer = new OrdersWriter(storage, MisfitPolicy.DEAD_LETTER);
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private void write(int... ids) {
    Map<String, Row> rows = new LinkedHashMap<>();
    for (int id : ids) {
      byte[] json = "{\"i\": %d}".formatted(id).getBytes(StandardCharsets.UTF_8);
      rows.put(Integer.toString(id), new Row.Put("6B018B6B0000000900000000", json));
    }
    writer.write(rows);
  }

  private static String refusingRows(Asked asked, int code, String message) {
    String row =
        "{\"rowcount\": -2, \"error\": {\"code\": %d, \"message\": \"%s\"}}"
            .formatted(code, message);
    return "200\n{\"results\": %s}"
        .formatted(Collections.nCopies(asked.body().get("bulk_args").size(), row));
  }

  private void assertReconnects() {
    assertThatThrownBy(() -> write(1, 2, 3))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> {
              assertThat(e.failure()).isInstanceOf(Failure.Transient.class);
              assertThat(Blame.isAssigned(e)).isFalse();
            });
  }

  private void letTheErrorPersist() {
    assertReconnects();
    now.addAndGet(Escalation.PATIENCE.toNanos());
    open();
  }

  private void assertSentOnlyWholeDocuments() {
    assertThat(writes)
        .allMatch(it -> it.statement().startsWith("INSERT"))
        .flatMap(it -> it.body().get("bulk_args").values())
        .allMatch(row -> row.get(1).has("i") && row.get(3).isNull());
  }

  @ParameterizedTest
  @CsvSource({
    "5000, CircuitBreakingException[]",
    "5000, NullPointerException[]",
    "4000, " + UNKNOWN,
    "4092, VersionConflictEngineException[]",
    "4037, ClusterBlockException[]"
  })
  void repeatsABulkUnchangedAfterOneError(int code, String message) {
    replies = it -> writes.size() == 1 ? refusingRows(it, code, message) : "bulk-taken";
    write(1, 2, 3);
    assertThat(writes).containsExactly(writes.getFirst(), writes.getFirst());
  }

  /** As CrateDB 6.4.3 reports them for columns that the user has declared. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "5000 | InvalidShapeException[Self-intersection at or near point (0.5, 0.5, NaN)]",
        "4000 | SQLParseException[The number of vector dimensions does not match the field type]",
        "4000 | SQLParseException[/ by zero]",
        "4000 | SQLParseException[Cannot add column `b` to strict object `data['o']`]"
      })
  void storesTheTextFormAtOnceIfTheErrorNamesAValue(int code, String message) {
    replies = it -> writes.size() == 1 ? refusingRows(it, code, message) : "bulk-taken";
    write(1);
    assertThat(writes.get(1).body().at("/bulk_args/0/3").asString()).isEqualTo("{\"i\": 1}");
  }

  @Test
  void neverBlamesATableForALackOfMemory() {
    replies = it -> refusingRows(it, 5000, NO_MEMORY);
    letTheErrorPersist();
    assertReconnects();
    assertSentOnlyWholeDocuments();
  }

  @Test
  void blamesTheTableIfAnUnknownErrorPersistsForAllDocuments() {
    replies = it -> refusingRows(it, 4000, UNKNOWN);
    letTheErrorPersist();
    assertThatThrownBy(() -> write(1, 2, 3)).hasCauseInstanceOf(Blame.class);
    assertThat(writer.deadLetters()).isEmpty();
    assertSentOnlyWholeDocuments();
  }

  @Test
  void storesADeadLetterAndKeepsTheRowIfAnUnknownErrorPersistsForOneDocument() {
    replies = it -> it.has("{\"i\":2}") ? refusingRows(it, 4000, UNKNOWN) : "bulk-taken";
    letTheErrorPersist();
    write(1, 2, 3);
    // Its retry comes alone, and must not suspend the collection.
    write(2);
    assertThat(writer.deadLetters()).containsExactly("2");
    assertThat(writes)
        .filteredOn(it -> !it.has("{\"i\":2}"))
        .anyMatch(it -> it.has("{\"i\":1}"))
        .anyMatch(it -> it.has("{\"i\":3}"));
    assertSentOnlyWholeDocuments();
  }

  @Test
  void refreshesATableWhoseLastDocumentBecameADeadLetter() {
    replies = it -> it.has("{\"i\":2}") ? refusingRows(it, 4000, UNKNOWN) : "bulk-taken";
    letTheErrorPersist();
    write(1, 2);
    storage.makeVisible();
    assertThat(writes.getLast().statement()).startsWith("REFRESH TABLE").contains("orders");
  }

  @Test
  void letsNoFailingTablePreventACommitPoint() {
    replies = any -> "400\n{\"error\": {\"code\": 4000, \"message\": \"%s\"}}".formatted(UNKNOWN);
    letTheErrorPersist();
    assertThatThrownBy(() -> write(1)).hasCauseInstanceOf(Blame.class);
    assertThatCode(storage::makeVisible).doesNotThrowAnyException();
  }

  @Test
  void blamesTheTableIfAnUnknownErrorPersistsForManyDocuments() {
    replies =
        it ->
            it.has("{\"i\":1}") && !it.has("{\"i\":2}")
                ? "bulk-taken"
                : refusingRows(it, 4000, UNKNOWN);
    letTheErrorPersist();
    assertThatThrownBy(() -> write(IntStream.rangeClosed(1, 12).toArray()))
        .hasCauseInstanceOf(Blame.class);
    assertThat(writer.deadLetters()).isEmpty();
  }

  @Test
  void sendsARowByItselfIfABulkGivesNoReason() {
    replies =
        it ->
            it.body().has("bulk_args")
                ? "200\n{\"results\": [{\"rowcount\": -2}]}"
                : "single-taken";
    write(1);
    assertThat(writes).hasSize(2);
    assertThat(writes.getLast().body().get("args"))
        .isEqualTo(writes.getFirst().body().get("bulk_args").get(0));
  }

  @ParameterizedTest
  @CsvSource({"408, 4", "429, 4", "503, 4", "200, 1", "400, 1", "404, 1", "504, 1", "520, 1"})
  void survivesTheStatusesOfAGateway(int status, int requests) {
    replies = any -> "%d\n{\"error\": {\"code\": %d}}".formatted(status, status);
    assertReconnects();
    assertThat(writes).hasSize(requests);
  }

  @Test
  void splitsARequestThatIsTooLarge() {
    replies = it -> it.body().get("bulk_args").size() > 2 ? "413\ntoo large" : "bulk-taken";
    write(1, 2, 3, 4);
    assertThat(writes).map(it -> it.body().get("bulk_args").size()).containsExactly(4, 2, 2);
  }

  @Test
  void doesNotBelieveAStartingNodeThatATableHasNoKey() {
    client.rememberExistingTable(CrateRecords.COLLECTIONS);
    keys = "no-tables-yet";
    assertThatThrownBy(() -> TableColumns.of(client, "doc", "orders"))
        .hasMessageContaining("probably starting");
  }

  @Test
  void showsProgressOnlyWhileAnswersArriveAndEndsAWaitWhenClosed() {
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    CompletableFuture<String> reply = new CompletableFuture<>();
    replies =
        any -> {
          arrived.complete(null);
          return reply.join();
        };
    assertThat(client.isMakingProgress()).isTrue();
    CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> write(1));
    arrived.join();
    assertThat(client.isMakingProgress()).isFalse();
    client.close();
    assertThatThrownBy(writing::join).hasMessageContaining("MR-CRATE-CLOSED");
    assertThatThrownBy(() -> write(1)).hasMessageContaining("MR-CRATE-CLOSED");
    reply.complete("bulk-taken");
  }
}
