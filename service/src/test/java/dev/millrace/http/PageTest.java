package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.config.HttpConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineMetrics;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.table.DocumentKey;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import dev.millrace.verify.Difference;
import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.audit.AuditView.Verdict;
import dev.millrace.verify.audit.CollectionAudit;
import dev.millrace.verify.audit.ConfirmedDifference;
import dev.millrace.verify.audit.Tally;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;
import tools.jackson.databind.json.JsonMapper;

/** The web page, in a real browser. */
@EnabledIf("hasBrowser")
@SystemTest
class PageTest {
  private static final String TOKEN = "hunter2-hunter2";
  private static final String EVIL = "<script>document.title = 'taken'</script>";

  private final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private final Shop shop = new Shop("shop");
  private final Shop other = new Shop("analytics");
  private final List<PipelineHandle> pipelines = new CopyOnWriteArrayList<>(List.of(shop, other));
  private final FakeReload reload = new FakeReload();

  private static Browser browser;

  @TempDir Path folder;
  private ControlServer server;

  static boolean hasBrowser() {
    return Browser.program().isPresent();
  }

  /** A pipeline that shows what it is told to. */
  private static final class Shop implements PipelineHandle {
    private final PipelineConfig config;
    private final PipelineMetrics metrics = new PipelineMetrics();
    private final List<DeadLetter> letters = new CopyOnWriteArrayList<>();
    private volatile PipelineState state = new PipelineState.Running(new Term(1));
    private volatile Optional<Failure> silence = Optional.empty();
    private volatile CopyView copy = CopyView.NONE;
    private volatile Optional<AuditView> audit = Optional.empty();
    volatile Map<Namespace, Map<String, Long>> missingValues = Map.of();
    private volatile Predicate<DeadLetter> accepts = any -> true;

    Shop(String name) {
      config = FakePipeline.config(name, List.of());
    }

    @Override
    public PipelineConfig config() {
      return config;
    }

    @Override
    public PipelineState state() {
      return state;
    }

    @Override
    public Instant since() {
      return Instant.now().minusSeconds(300);
    }

    @Override
    public Optional<Failure> silence() {
      return silence;
    }

    @Override
    public PipelineMetrics metrics() {
      return metrics;
    }

    @Override
    public long queueBytes() {
      return 0;
    }

    @Override
    public Map<Namespace, Map<String, Long>> missingValues() {
      return missingValues;
    }

    @Override
    public long deadLetters() {
      return letters.size();
    }

    @Override
    public CopyView copy() {
      return copy;
    }

    @Override
    public Optional<AuditView> audit() {
      return audit;
    }

    @Override
    public DeadLetterStore letters() {
      return new Letters(letters);
    }

    /** Any request is a replay. */
    @Override
    public CompletableFuture<Void> request(CopyRequest request) {
      letters.removeIf(accepts);
      return CompletableFuture.completedFuture(null);
    }
  }

  private record Letters(List<DeadLetter> all) implements DeadLetterStore {
    @Override
    public long count(DeadLetterFilter which) {
      return all.stream().filter(it -> which.has(it.address())).count();
    }

    @Override
    public List<DeadLetter> page(DeadLetterFilter which, Optional<DeadLetterId> after, int limit) {
      return after.isPresent()
          ? List.of()
          : all.stream().filter(it -> which.has(it.address())).toList();
    }

    @Override
    public List<DeadLetter> newest(int limit) {
      return all;
    }

    @Override
    public Optional<DeadLetter> find(DeadLetterId address) {
      return all.stream().filter(it -> it.address().equals(address)).findFirst();
    }

    @Override
    public int discard(List<DeadLetter> letters) {
      all.removeAll(letters);
      return letters.size();
    }

    @Override
    public void close() {}
  }

  /** A process of the browser that is ending can still write into the profile. */
  @BeforeAll
  static void startBrowser(@TempDir(deletionStrategy = IgnoreFailures.class) Path profile)
      throws Exception {
    browser = new Browser(profile, 1100, 900);
    browser.timeZone("Asia/Kolkata");
  }

  @AfterAll
  static void stopBrowser() {
    browser.close();
  }

  @BeforeEach
  void start() throws Exception {
    server =
        ControlServer.start(
            listener,
            new Instance("me", "1.2.3", Instant.now(), listener.address()),
            pipelines,
            Map.of("mongo", () -> true, "postgres", () -> true),
            new ControlOptions(
                Optional.of(new Secret(TOKEN)),
                reload,
                Patience.LIMIT,
                Verifications.NONE,
                Optional.of(figures())));
    browser.width(1100);
    browser.dark(false);
  }

  /** An hour with a break in it, as an instance before this one left it. */
  private Path figures() throws IOException {
    ChartSeries hour = ChartSeries.hour();
    long now = Instant.now().getEpochSecond();
    for (int ago = 3_600; ago > 0; ago -= 10) {
      boolean isBreak = ago > 900 && ago < 1_500;
      long wave = Math.round(4_000 * (1.5 + Math.sin(ago / 300.0)));
      hour.add(
          now - ago,
          new ChartSeries.Sample(
              isBreak ? 0 : wave * 10, isBreak ? 1_500 - ago : 0, ago < 1_200 ? 1 : 0, 90L << 20));
    }
    Path figures = Files.createDirectory(folder.resolve("figures"));
    Files.writeString(
        ChartHistory.file(figures, shop),
        JsonMapper.shared().writeValueAsString(Map.of("hour", hour.view(now))));
    return figures;
  }

  @AfterEach
  void stop() {
    List<String> problems = browser.problems();
    // A later test may get the same port.
    browser.run("try { sessionStorage.clear() } catch {}");
    browser.open("about:blank");
    await().until(() -> browser.text().isEmpty());
    server.close();
    listener.close();
    assertThat(problems).isEmpty();
  }

  private void sees(String text) {
    await().untilAsserted(() -> assertThat(browser.text()).contains(text));
  }

  private ControlServer startWithoutToken(Listener at, GeneratedToken generated) {
    return ControlServer.start(
        at,
        new Instance("me", "1.2.3", Instant.now(), at.address()),
        pipelines,
        Map.of(),
        new ControlOptions(Optional.empty(), reload, Patience.LIMIT).with(generated));
  }

  @Test
  @SuppressWarnings("try") // the server is only closed
  void asksForATokenOnlyIfOneExistsAndNamesItsFile() throws IOException {
    Path state = Files.createFile(folder.resolve("state"));
    shop.state = new PipelineState.Stopped(new Failure.Fatal("MR-CONFIG", "a reason"));
    try (Listener other = Listener.bind(new HttpConfig("127.0.0.1", 0));
        GeneratedToken generated = new GeneratedToken(List.of(state), other.address());
        ControlServer without = startWithoutToken(other, generated)) {
      browser.open(other.url());
      sees("a reason");
      browser.click("Restart: pipeline shop");
      sees("This page is read-only");
      assertThat(
              browser.run("document.querySelector('#confirm input').checkVisibility()").asBoolean())
          .isFalse();
      browser.click("Cancel");

      Files.delete(state);
      Path file = generated.file().orElseThrow();
      browser.run("sessionStorage.setItem('millrace-token', 'of-the-last-start')");
      browser.click("Restart: pipeline shop");
      browser.click("Restart");
      sees("Restart: the HTTP API is read-only without the token");
      browser.click("Restart: pipeline shop");
      sees("the content of " + file);
      confirmWithToken(Files.readString(file).strip(), "Restart");
      seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
      browser.run("sessionStorage.clear()");
      browser.open("about:blank");
      await().until(() -> browser.text().isEmpty());
    }
  }

  private void confirmWithToken(String token, String button) {
    browser.run("document.querySelector('#confirm input').focus()");
    browser.type(token);
    browser.click(button);
  }

  /** The classes and the text of each result in the row of this button. */
  private void seesBeside(String button, String result) {
    String script =
        """
        [...document.querySelector('[aria-label="%s"]').parentElement.querySelectorAll("output")]
          .filter(it => it.checkVisibility()).map(it => it.className + ": " + it.innerText)
        """
            .formatted(button);
    await().untilAsserted(() -> assertThat(browser.texts(script)).containsExactly(result));
  }

  private List<String> marksOfChart(int index) {
    return browser.texts("document.querySelectorAll('canvas')[%d]?.texts ?? []".formatted(index));
  }

  private List<String> column(int index) {
    return browser.texts(
        "[...document.querySelector('.collections tbody').rows].map(row => row.cells[%d].innerText)"
            .formatted(index));
  }

  private static DeadLetter letter(String id, String document) {
    return letter("orders", id, document);
  }

  private static DeadLetter letter(String collection, String id, String document) {
    return DeadLetter.ofRow(
        new DeadLetterId(new Namespace("shop", collection), id),
        DocumentKey.of(id, null),
        "6B018B6B0000000900000000",
        "MR-POSTGRES-MISFIT",
        "violates check constraint total_positive",
        document);
  }

  private static CopyView collections(int count) {
    List<CopyView.Collection> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(
          new CopyView.Collection(
              new Namespace("shop", i == 7 ? EVIL : "tenant_" + i),
              i == 3 ? Status.PENDING : Status.DONE,
              "",
              i == 3 ? 400 : 1_000,
              1_000,
              0,
              1,
              0,
              false));
    }
    return new CopyView(
        true, true, all, new CommitPoint(0, false, "", List.of()), "", CopyState.Edits.NONE);
  }

  /** One collection is equal, and one row of another differs in a field. */
  private static Optional<AuditView> auditWithADifference() {
    Instant checked = Instant.now().minus(Duration.ofHours(3));
    ConfirmedDifference row =
        new ConfirmedDifference(
            EVIL, new BsonString(EVIL), Difference.DIFFERENT, List.of("salary"), checked);
    return Optional.of(
        new AuditView(
            AuditView.State.RUNNING,
            "",
            true,
            checked,
            new AuditView.Totals(2, 2, 1, 0),
            List.of(
                audited("orders", Verdict.EQUAL, checked, List.of()),
                audited("users", Verdict.DIFFERENT, checked, List.of(row)))));
  }

  private static AuditView.Collection audited(
      String name, Verdict verdict, Instant checked, List<ConfirmedDifference> rows) {
    CollectionAudit audit =
        new CollectionAudit(
            name,
            CollectionAudit.Urgency.NONE,
            Optional.empty(),
            Optional.of(new CollectionAudit.Result(checked, new Tally(1, 1, 0, 0, 0, 0, Map.of()))),
            rows,
            List.of());
    return new AuditView.Collection(
        new Namespace("shop", name), verdict, Optional.of(audit), 1, "");
  }

  @Test
  void theAuditNamesARowToAnyoneAndItsFieldsOnlyWithTheToken() {
    shop.audit = auditWithADifference();
    browser.open(listener.url());
    sees("Audit: 1 row differs from the source; 1 of 2 collections equal to the source");
    sees("equal to the source, checked 3 hours ago");
    sees(EVIL);
    assertThat(browser.text()).doesNotContain("salary");
    browser.click("Show the fields");
    confirmWithToken(TOKEN, "Show");
    sees("salary");
  }

  @Test
  void namesTheValuesThatColumnsLack() {
    shop.missingValues = Map.of(new Namespace("shop", "orders"), Map.of("zip", 50L, EVIL, 1L));
    browser.open(listener.url());
    sees("field zip lacks 50 values");
    sees("millrace tables upgrade --retype shop.orders.zip");
    sees(EVIL);
  }

  @Test
  void chartsHaveAxesFromTheStartAndShowWhatWasRecordedBeforeARestart() {
    browser.open(listener.url());
    await()
        .untilAsserted(() ->
            assertThat(marksOfChart(3))
                .anyMatch(mark -> mark.matches("\\d\\d:\\d\\d(:\\d\\d)?"))
                .anyMatch(mark -> mark.endsWith("iB")));
    browser.click("1 hour");
    sees("peak 10,000");
    sees("peak 9 min");
    await().untilAsserted(() -> assertThat(marksOfChart(0)).contains("0", "5K", "10K"));
    await().untilAsserted(() -> assertThat(marksOfChart(1)).contains("5 min", "10 min"));
  }

  @Test
  void aStoppedPipelineIsFoundUnderstoodAndRestarted() {
    shop.state =
        new PipelineState.Stopped(
            Failure.fatal(
                    "MR-HISTORY-LOST",
                    "the oplog begins at 2020-01-02T07:50:56.309352437Z, see `--at 2020-01-02T07:50:56Z`")
                .failure());
    browser.open(listener.url());
    sees("the oplog begins at 2 Jan 2020, 13:20, see --at 2020-01-02T07:50:56Z");
    sees("What to do: ");
    assertThat(browser.run("document.title").asString()).isEqualTo("1 stopped – Millrace");
    browser.click("Restart: pipeline shop");
    sees("Other pipelines continue.");
    confirmWithToken("wrong", "Restart");
    sees("Restart: the token is missing or wrong");
    assertThat(reload.restarts).isEmpty();
    browser.click("Restart: pipeline shop");
    confirmWithToken(TOKEN, "Restart");
    seesBeside("Restart: pipeline shop", "result good: Restart: restarted shop");
    assertThat(reload.restarts).containsExactly("shop");
    shop.state = new PipelineState.Running(new Term(2));
    await().until(() -> browser.run("document.title").asString().equals("Millrace"));
  }

  @Test
  void deadLettersAreUnknownDuringAnOutage() {
    shop.letters.add(letter("7", "{}"));
    browser.open(listener.url());
    sees("Dead letters: 1");
    browser.click("Dead letters: 1");
    shop.state = new PipelineState.Starting(2, "the target is away");
    sees("Dead letters: unknown");
  }

  @Test
  void aSilentTargetShowsAlthoughItsPipelineRuns() {
    shop.silence = Optional.of(new Failure.Transient("MR-SINK-SILENT", "no answer for 21 s"));
    browser.open(listener.url());
    sees("no answer for 21 s");
    sees("What to do: ");
    assertThat(browser.run("document.title").asString()).startsWith("1 waiting for a target");

    shop.silence = Optional.empty();
    await().until(() -> browser.run("document.title").asString().equals("Millrace"));
  }

  @Test
  void aDeadLetterIsReadAndReplayedAndItsResultStays() {
    shop.letters.add(letter("7", "{\"_id\": 7, \"note\": \"" + EVIL + "\"}"));
    browser.open(listener.url());
    sees("Dead letters: 1");
    browser.click("Dead letters: 1");
    sees("violates check constraint total_positive");
    browser.click("Document");
    sees("requires the token");
    confirmWithToken(TOKEN, "Show");
    sees(EVIL);
    browser.run("document.querySelectorAll('details').forEach(d => d.open = true)");
    assertThat(browser.text()).doesNotContainPattern("\\d\\dT\\d\\d:");
    browser.click("Replay document 7 of shop.orders");
    browser.click("Replay");
    await().untilAsserted(() -> assertThat(browser.text()).doesNotContain("total_positive"));
    sees("Dead letters: 0");
    seesBeside("Replay document 7 of shop.orders", "result good: Replay: 1 of 1 accepted");
  }

  @Test
  void aReplayIsGreenOnlyIfTheTargetAcceptsAll() {
    String replay = "Replay all of pipeline shop";
    shop.letters.addAll(List.of(letter("1", "{}"), letter("2", "{}"), letter("3", "{}")));
    shop.accepts = any -> false;
    browser.open(listener.url());
    sees("Dead letters: 3");
    browser.click("Dead letters: 3");
    sees("total_positive");
    browser.click(replay);
    confirmWithToken(TOKEN, "Replay all");
    seesBeside(replay, "result bad: Replay all: 0 of 3 accepted");
    shop.accepts = it -> it.id().equals("1");
    browser.click(replay);
    browser.click("Replay all");
    seesBeside(replay, "result warn: Replay all: 1 of 3 accepted");
    shop.accepts = any -> true;
    browser.click(replay);
    browser.click("Replay all");
    seesBeside(replay, "result good: Replay all: 2 of 2 accepted");
  }

  @Test
  void deadLettersAreCountedAndDiscardedByCollection() {
    shop.letters.addAll(
        List.of(letter(EVIL, "1", "{}"), letter("users", "2", "{}"), letter("users", "3", "{}")));
    browser.open(listener.url());
    sees("Dead letters: 3");
    await().untilAsserted(() -> assertThat(column(4)).containsExactly("1", "2"));
    browser.click("Sort by Dead letters");
    await()
        .untilAsserted(() -> assertThat(column(0)).containsExactly("shop.users", "shop." + EVIL));
    browser.click("Dead letters: 3");
    sees("shop.users (2)");
    browser.run(
        """
        Object.assign(document.querySelector("select"), { value: "shop.users" }).dispatchEvent(new Event("change"))
        """);
    browser.click("Discard all of pipeline shop");
    sees("Discard all: shop.users");
    confirmWithToken(TOKEN, "Discard all");
    seesBeside("Discard all of pipeline shop", "result good: Discard all: 2 discarded");
    assertThat(shop.letters).extracting(DeadLetter::id).containsExactly("1");
  }

  @Test
  void findsOneOfThousandsOfCollections() {
    shop.copy = collections(5_000);
    browser.open(listener.url());
    sees("Collections: 5,000 (1 with an incomplete snapshot)");
    sees("1–10 of 5,000");
    assertThat(column(0)).hasSize(10).startsWith("shop.tenant_3");
    browser.click("Next");
    sees("11–20 of 5,000");
    browser.run("document.querySelector('.collections input').focus()");
    browser.type("script");
    sees("1 found");
    assertThat(column(0)).containsExactly("shop." + EVIL);
    assertThat(browser.run("document.title").asString()).isEqualTo("Millrace");
  }

  @Test
  void manyPipelinesAreAListWithTroubleFirst() {
    for (int i = 0; i < 28; i++) {
      Shop tenant = new Shop("tenant_" + i);
      if (i == 20) {
        tenant.state = new PipelineState.Stopped(Failure.fatal("MR-TEST", EVIL).failure());
      }
      pipelines.add(tenant);
    }
    String names =
        "[...document.querySelectorAll('.pipeline:not([hidden]) h2 .name')].map(it => it.innerText)";
    browser.open(listener.url());
    sees("30 pipelines: 1 stopped, 29 running");
    sees("MR-TEST: " + EVIL);
    assertThat(browser.texts(names)).hasSize(30).startsWith("tenant_20", "shop");
    assertThat(browser.texts("performance.getEntriesByType('resource').map(it => it.name)"))
        .as("a closed pipeline costs no request")
        .isNotEmpty()
        .noneMatch(address -> address.contains("api/pipelines/"));
    browser.run("document.querySelector('#overview input').focus()");
    browser.type("ANALY");
    assertThat(browser.texts(names)).containsExactly("analytics");
    browser.run("document.querySelector('.pipeline:not([hidden]) summary').click()");
    sees("Changes per second");
  }

  @Test
  void aSelectionSurvivesUpdates() {
    browser.open(listener.url());
    sees("shop");
    browser.run("getSelection().selectAllChildren(document.querySelector('.route'))");
    shop.letters.add(letter("1", "{}"));
    sees("Dead letters: 1");
    assertThat(browser.run("getSelection().toString()").asString()).contains("→ stdout");
  }

  @Test
  void fitsANarrowScreenAndHasNoSeriousAccessibilityProblem() throws Exception {
    shop.letters.add(letter("7".repeat(200), "{}"));
    shop.copy = collections(20);
    shop.audit = auditWithADifference();
    other.state = new PipelineState.Stopped(Failure.fatal("MR-TEST", "no more").failure());
    browser.open(listener.url());
    sees("Dead letters: 1");
    browser.click("Dead letters: 1");
    sees("total_positive");
    browser.run("sessionStorage.setItem('millrace-token', '" + TOKEN + "')");
    browser.run("document.querySelectorAll('details').forEach(d => d.open = true)");
    sees("tenant_3");
    pipelines.add(new Shop("closed"));
    sees("3 pipelines");
    try (InputStream axe = PageTest.class.getResourceAsStream("/axe.min.js")) {
      browser.run(
          new String(Objects.requireNonNull(axe).readAllBytes(), StandardCharsets.UTF_8) + "; 1");
    }
    for (boolean dark : new boolean[] {false, true}) {
      browser.dark(dark);
      assertThat(
              browser.texts(
                  """
                  axe.run({ preload: false }).then(found => found.violations
                    .filter(v => v.impact === "serious" || v.impact === "critical")
                    .map(v => v.id + ": " + v.nodes.map(n => n.html).slice(0, 3)))
                  """))
          .isEmpty();
    }
    browser.width(360);
    await().until(() -> browser.run("document.documentElement.scrollWidth").asInt() == 360);
  }
}
