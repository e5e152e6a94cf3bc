package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.millrace.lab.Ports;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.crate.ReplayedCrate.Asked;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.state.CrateRecords;
import dev.millrace.targets.crate.writing.CrateStorage;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is asked of CrateDB, and what is made of each of its answers; no server is needed. */
class CrateRepliesTest {
  private static final String NEWER = "6B018B6B0000000900000000";

  private @Nullable ReplayedCrate server;
  private @Nullable CrateClient client;
  private @Nullable CrateStorage storage;

  @AfterEach
  void close() {
    if (client != null) {
      client.close();
    }
    if (server != null) {
      server.close();
    }
  }

  private CrateClient answering(Function<Asked, String> replies) {
    server = new ReplayedCrate(replies);
    storage =
        server
            .config()
            .openStorage(
                SinkContext.of("pipeline")
                    .withWatchdog(new Escalation(System::nanoTime, pause -> {})));
    client = storage.client();
    return client;
  }

  private List<Asked> asked() {
    return server == null ? List.of() : server.asked;
  }

  @ParameterizedTest
  @CsvSource({
    "unknown-table, MR-CRATE-TABLE-GONE",
    "unknown-column, MR-CRATE-AWAY",
    "syntax, MR-CRATE",
    "blocked, MR-CRATE-BLOCKED",
    "no-privilege, MR-CRATE-SCHEMA",
    "no-privilege-to-write, MR-CRATE-PRIVILEGE",
    "no-schema-for-this-user, MR-CRATE-SCHEMA",
    "shard-not-there-yet, MR-CRATE-AWAY",
    "no-login, MR-CRATE-LOGIN",
    "another-server, MR-CRATE-OTHER",
    "unavailable, MR-CRATE-AWAY",
  })
  void mapsServerErrorsToCodes(String reply, String code) {
    CrateClient asking = answering(any -> reply);
    MillraceException e =
        catchThrowableOfType(
            MillraceException.class, () -> asking.run("writing to", "orders", "SELECT 1"));
    assertThat(e.failure().code()).isEqualTo(code);
    assertThat(e.failure().message()).doesNotContain("s3cret", "ann");
    boolean passes =
        List.of(
                "MR-CRATE",
                "MR-CRATE-AWAY",
                "MR-CRATE-BLOCKED",
                "MR-CRATE-SCHEMA",
                "MR-CRATE-TABLE-GONE")
            .contains(code);
    assertThat(e.failure()).isInstanceOf(passes ? Failure.Transient.class : Failure.Fatal.class);
  }

  @ParameterizedTest
  @CsvSource({"4.8.4, true", "5.6.5, true", "5.7.0, false", "5.10.1, false", "6.0.0, false"})
  void refusesAnOldServerBeforeItCreatesAnything(String version, boolean isOld) {
    String reply =
        "200\n{\"rows\": [[\"CrateDB %s (built NA)\"]], \"rowcount\": 1}".formatted(version);
    String code = isOld ? "MR-CRATE-VERSION" : "MR-CRATE-LOGIN";
    try (ReplayedCrate crate = new ReplayedCrate(it -> it.has("version()") ? reply : "no-login");
        Sink sink = crate.config().open("orders")) {
      assertThat(CrateCheck.run(crate.config())).extracting(Finding::code).containsExactly(code);
      assertThatThrownBy(() -> sink.fence(new Term(1), Optional.empty()))
          .hasMessageContaining(code);
    }
  }

  @Test
  void sendsUserAndPassword() {
    answering(any -> "single-taken").run("writing to", "orders", "SELECT ?", "o'brien", 5L, null);
    assertThat(asked().getFirst().authorization()).isEqualTo("Basic YW5uOnMzY3JldA==");
    assertThat(asked().getFirst().body().get("args").toString()).isEqualTo("[\"o'brien\",5,null]");
  }

  @Test
  void failsTransientlyIfNoServerAnswers() {
    try (CrateClient asking = new CrateClient(nobody().settings(), Optional.empty())) {
      assertThatThrownBy(() -> asking.run("writing to", "orders", "SELECT 1"))
          .hasMessageContaining("MR-CRATE-AWAY");
    }
  }

  private static CrateTarget nobody() {
    return new CrateTarget(
        List.of(URI.create("http://127.0.0.1:" + Ports.free() + "/")),
        Optional.empty(),
        "doc",
        TableOptions.USUAL,
        CrateObjects.DYNAMIC,
        OnMisfit.TEXT);
  }

  /** A table with columns i, t, o, l, and what it answers to writes. */
  private OrdersWriter writer(OnMisfit onMisfit, Function<Asked, String> writes) {
    server =
        new ReplayedCrate(it -> {
          if (it.statement().contains("information_schema.columns")) {
            return "columns";
          }
          if (it.statement().contains("key_column_usage")) {
            return "key";
          }
          return writes.apply(it);
        });
    CrateTarget usual = server.config();
    CrateTarget target =
        new CrateTarget(
            usual.nodes(), usual.login(), "doc", usual.tables(), usual.objects(), onMisfit);
    storage =
        target.openStorage(
            SinkContext.of("pipeline").withWatchdog(new Escalation(System::nanoTime, pause -> {})));
    client = storage.client();
    return new OrdersWriter(storage, target.tables().misfits());
  }

  private static Map<String, Row> puts(String... documents) {
    return rows(NEWER, documents);
  }

  private static Map<String, Row> rowsOfSnapshot() {
    return rows(RowVersion.afterAll(7), "{\"i\": 1}", "{\"i\": 2}", "{\"i\": 3}");
  }

  private static Map<String, Row> rows(String version, String... documents) {
    Map<String, Row> rows = new LinkedHashMap<>();
    int id = 1;
    for (String document : documents) {
      byte[] json = document.getBytes(StandardCharsets.UTF_8);
      rows.put(Integer.toString(id++), new Row.Put(version, json));
    }
    return rows;
  }

  private List<Asked> writes() {
    return asked().stream().filter(it -> !it.statement().contains("information_schema")).toList();
  }

  private List<String> sent(Asked asked) {
    return asked.body().get("bulk_args").values().stream().map(Object::toString).toList();
  }

  @Test
  void writesDocumentsWithoutNewColumnsInOneRequest() {
    writer(OnMisfit.TEXT, any -> "bulk-taken")
        .write(
            puts("{\"i\": 1}", "{\"i\": 2, \"t\": \"x\"}", "{\"l\": [1, 2], \"o\": {\"a\": 3}}"));
    assertThat(writes()).hasSize(1);
    assertThat(writes().getFirst().statement())
        .startsWith("INSERT INTO \"doc\".\"orders\" (oid, data, version, data_misfit)")
        .contains("data = CASE WHEN excluded.version >= coalesce(version, '')")
        .endsWith("version = greatest(version, excluded.version)");
    assertThat(sent(writes().getFirst()))
        .containsExactly(
            "[\"1\",{\"i\":1},\"%s\",null]".formatted(NEWER),
            "[\"2\",{\"i\":2,\"t\":\"x\"},\"%s\",null]".formatted(NEWER),
            "[\"3\",{\"l\":[1,2],\"o\":{\"a\":3}},\"%s\",null]".formatted(NEWER));
  }

  private List<String> kindsAndSizesOfWrites() {
    return writes().stream()
        .map(it -> (isInsert(it) ? "insert " : "upsert ") + it.body().get("bulk_args").size())
        .toList();
  }

  private static boolean isInsert(Asked asked) {
    return asked.statement().endsWith("DO NOTHING");
  }

  @Test
  void insertsTheRowsOfASnapshotWhileTheyAreNew() {
    OrdersWriter writer = writer(OnMisfit.TEXT, any -> "bulk-taken");
    writer.write(rowsOfSnapshot());
    writer.write(rowsOfSnapshot());
    assertThat(kindsAndSizesOfWrites()).containsExactly("insert 3", "insert 3");
  }

  @ParameterizedTest
  @CsvSource({"bulk-row-exists, 1", "bulk-row-dot, 1", "bulk-clash, 3"})
  void upsertsWhatAnInsertDidNotStoreAndAllLaterRows(String reply, int notStored) {
    OrdersWriter writer = writer(OnMisfit.TEXT, it -> isInsert(it) ? reply : "bulk-taken");
    writer.write(rowsOfSnapshot());
    writer.write(rowsOfSnapshot());
    assertThat(kindsAndSizesOfWrites())
        .containsExactly("insert 3", "upsert " + notStored, "upsert 3");
    assertThat(sent(writes().get(1))).anyMatch(row -> row.startsWith("[\"2\",{\"i\":2}"));
  }

  /** Row 2 is refused by itself, in each way that there is; the others are in. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "bulk-row-dot",
        "bulk-row-bracket",
        "bulk-row-newline",
        "bulk-row-int64-min",
        "bulk-row-long-text",
        "bulk-row-depth",
        "bulk-row-mixed-objects",
        "bulk-row-mixed-array",
        "bulk-row-columns"
      })
  void storesARejectedDocumentAsText(String reply) {
    writer(OnMisfit.TEXT, it -> it.body().get("bulk_args").size() == 3 ? reply : "bulk-taken")
        .write(puts("{\"i\": 1}", "{\"i\": 2}", "{\"i\": 3}"));
    assertThat(writes()).hasSize(3);
    assertThat(sent(writes().getLast()))
        .containsExactly("[\"2\",{},\"%s\",\"{\\\"i\\\": 2}\"]".formatted(NEWER));
  }

  /** Of a shard's rows the first ten. */
  @Test
  void sendsDocumentsAgainThatWereRejectedWithoutAReason() {
    writer(
            OnMisfit.TEXT,
            it ->
                it.body().get("bulk_args").size() == 2
                    ? "bulk-rows-told"
                    : it.has("{\"i\":100}") ? "bulk-rows-not-told" : "bulk-twelve-taken")
        .write(puts(Collections.nCopies(12, "{\"i\": 100}").toArray(String[]::new)));
    assertThat(writes().stream().map(it -> it.body().get("bulk_args").size()))
        .startsWith(12, 2, 1)
        .endsWith(1, 12);
    assertThat(sent(writes().getLast()))
        .contains("[\"12\",{},\"%s\",\"{\\\"i\\\": 100}\"]".formatted(NEWER));
  }

  @ParameterizedTest
  @ValueSource(strings = {"bulk-clash", "request-nan", "request-key-twice"})
  void splitsARejectedRequestDownToTheRejectedDocument(String reply) {
    writer(OnMisfit.TEXT, it -> it.has("{\"i\":3}") ? reply : "bulk-taken")
        .write(puts("{\"i\": 1}", "{\"i\": 2}", "{\"i\": 3}", "{\"i\": 4}"));
    assertThat(writes().stream().map(it -> it.body().get("bulk_args").size()))
        .containsExactly(4, 2, 2, 1, 1, 1, 1);
    assertThat(sent(writes().getLast()))
        .containsExactly("[\"3\",{},\"%s\",\"{\\\"i\\\": 3}\"]".formatted(NEWER));
  }

  @Test
  void stopsAtADocumentThatIsRejectedCompletely() {
    OrdersWriter rows = writer(OnMisfit.TEXT, any -> "bulk-null-key");
    assertThatThrownBy(() -> rows.write(puts("{\"i\": 1}")))
        .hasMessageContaining("MR-CRATE-REFUSED: table orders rejected every part of document 1");
  }

  @Test
  void removesTheRowOfADocumentThatBecomesADeadLetter() {
    writer(
            OnMisfit.DEAD_LETTER,
            it ->
                it.statement().startsWith("SELECT oid")
                    ? "held"
                    : it.statement().startsWith("DELETE")
                        ? "bulk-delete-taken"
                        : it.body().has("bulk_args") ? "bulk-row-dot" : "single-taken")
        .write(puts("{\"i\": 1}", "{\"i\": 2}", "{\"i\": 3}"));
    assertThat(writes())
        .extracting(it -> it.statement().substring(0, 12))
        .containsExactly("INSERT INTO ", "CREATE TABLE", "INSERT INTO ", "SELECT oid, ");
  }

  @Test
  void writesADocumentWithANewColumnByItself() {
    writer(
            OnMisfit.TEXT,
            it ->
                it.statement().startsWith("SELECT oid")
                    ? "held"
                    : it.statement().startsWith("SELECT data") ? "document" : "single-taken")
        .write(puts("{\"i\": 1, \"new\": {\"deep\": [1.5]}}"));
    assertThat(writes())
        .extracting(Asked::statement)
        .containsExactly(
            "SELECT oid, version, _seq_no, _primary_term FROM \"doc\".\"orders\" WHERE oid = ?",
            "UPDATE \"doc\".\"orders\" SET data = ?, version = ?, data_misfit = ? WHERE oid = ? AND _seq_no = ? AND _primary_term = ?",
            "SELECT data FROM \"doc\".\"orders\" WHERE oid = ?");
    assertThat(writes().get(1).body().get("args").toString())
        .isEqualTo("[{\"i\":1,\"new\":{\"deep\":[1.5]}},\"%s\",null,\"1\",19,1]".formatted(NEWER));
  }

  @Test
  void noticesANewColumnThatTheServerSilentlyDropped() {
    writer(
            OnMisfit.TEXT,
            it ->
                it.statement().startsWith("SELECT oid")
                    ? "held"
                    : it.body().has("bulk_args") ? "bulk-taken" : "single-mixed-array")
        .write(puts("{\"i\": 1, \"new\": [1]}"));
    assertThat(sent(writes().getLast()))
        .containsExactly(
            "[\"1\",{\"i\":1},\"%s\",\"{\\\"i\\\": 1, \\\"new\\\": [1]}\"]".formatted(NEWER));
  }

  @Test
  void readsARowAgainThatChangedBeforeItWasDeleted() {
    OrdersWriter rows =
        writer(
            OnMisfit.TEXT,
            it -> {
              if (it.statement().startsWith("SELECT oid")) {
                return "held";
              }
              long deletes =
                  asked().stream().filter(a -> a.statement().startsWith("DELETE")).count();
              return deletes == 1 ? "bulk-delete-conflict-and-missing" : "bulk-delete-taken";
            });
    Map<String, Row> gone = new LinkedHashMap<>();
    gone.put("1", new Row.Gone(NEWER));
    gone.put("3", new Row.Gone(NEWER));
    rows.write(gone);
    assertThat(writes().stream().filter(it -> it.statement().startsWith("DELETE")).map(this::sent))
        .containsExactly(
            List.of("[\"1\",19,1]", "[\"3\",20,1]"), List.of("[\"1\",19,1]", "[\"3\",20,1]"));
  }

  @Test
  void keepsNewerRows() {
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("1", new Row.Gone("0"));
    rows.put("3", new Row.Put("0", "{\"new\": 1}".getBytes(StandardCharsets.UTF_8)));
    writer(OnMisfit.TEXT, any -> "held").write(rows);
    assertThat(writes())
        .extracting(it -> it.statement().substring(0, 10))
        .containsOnly("SELECT oid");
  }

  /** Such a node says that there are no tables, and it is not so. */
  @Test
  void retriesIfAStartingNodeReportsNoTables() {
    answering(it ->
        it.statement().contains("information_schema.tables")
            ? "no-tables-yet"
            : it.statement().startsWith("SELECT database_name") ? "collections" : "single-taken");
    client.rememberExistingTable(CrateRecords.COLLECTIONS);
    assertThatThrownBy(storage::listTables).hasMessageContaining("MR-CRATE-AWAY");
  }

  @Test
  void failsTransientlyIfATableIsBlocked() {
    for (String reply : List.of("blocked", "disk-full", "bulk-disk-full")) {
      OrdersWriter rows = writer(OnMisfit.TEXT, any -> reply);
      assertThatThrownBy(() -> rows.write(puts("{\"i\": 1}")))
          .hasMessageContaining("MR-CRATE-BLOCKED");
    }
  }
}
