package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.config.HttpConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.docs.Repository;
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
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The web page, in a real browser. */
@EnabledIf("hasBrowser")
class PageTest {
  private static final String TOKEN = "hunter2-hunter2";
  private static final String EVIL = "<script>document.title = 'taken'</script>";

  private final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private final Shop shop = new Shop("shop");
  private final Shop other = new Shop("analytics");
  private final FakeReload reload = new FakeReload();

  @TempDir Path folder;
  private ControlServer server;
  private Browser browser;

  static boolean hasBrowser() {
    return Browser.program().isPresent();
  }

  /** A pipeline that shows what it is told to. */
  private static final class Shop implements PipelineHandle {
    private final PipelineConfig config;
    private final PipelineMetrics metrics = new PipelineMetrics();
    private final List<DeadLetter> letters = new CopyOnWriteArrayList<>();
    private volatile PipelineState state = new PipelineState.Running(new Term(1));
    private volatile CopyView copy = CopyView.NONE;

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
    public PipelineMetrics metrics() {
      return metrics;
    }

    @Override
    public long queueBytes() {
      return 0;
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
    public DeadLetterStore letters() {
      return new Letters(letters);
    }

    /** Replays succeed. */
    @Override
    public CompletableFuture<Void> request(CopyRequest request) {
      letters.clear();
      return CompletableFuture.completedFuture(null);
    }
  }

  private record Letters(List<DeadLetter> all) implements DeadLetterStore {
    @Override
    public long count(DeadLetterFilter which) {
      return all.size();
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

  @BeforeEach
  void start() throws Exception {
    server =
        ControlServer.start(
            listener,
            new Instance("me", "1.2.3", Instant.now(), listener.address()),
            List.of(shop, other),
            Map.of("mongo", () -> true, "postgres", () -> true),
            new ControlOptions(
                Optional.of(new Secret(TOKEN)),
                reload,
                Patience.LIMIT,
                Verifications.NONE,
                Optional.of(figures())));
    browser = new Browser(folder.resolve("browser"), 1100, 900);
  }

  /** An hour with a break in it, as an instance before this one left it. */
  private Path figures() throws IOException {
    FigureSeries hour = FigureSeries.hour();
    long now = Instant.now().getEpochSecond();
    for (int ago = 3_600; ago > 0; ago -= 10) {
      boolean isBreak = ago > 900 && ago < 1_500;
      long wave = Math.round(4_000 * (1.5 + Math.sin(ago / 300.0)));
      hour.add(
          now - ago,
          new FigureSeries.Figures(
              isBreak ? 0 : wave * 10, isBreak ? 1_500 - ago : 0, ago < 1_200 ? 1 : 0, 90L << 20));
    }
    Path figures = Files.createDirectory(folder.resolve("figures"));
    Files.writeString(
        FigureHistory.file(figures, shop),
        JsonMapper.shared().writeValueAsString(Map.of("hour", hour.view(now))));
    return figures;
  }

  @Test
  void showsWhatWasRecordedBeforeARestart() {
    browser.open(listener.url());
    sees("at most 10,000 /s");
    sees("at most 9 min");
  }

  @AfterEach
  void stop() {
    browser.close();
    server.close();
    listener.close();
  }

  private void sees(String text) {
    await().untilAsserted(() -> assertThat(browser.text()).contains(text));
  }

  private static DeadLetter letter(String id, String document) {
    return DeadLetter.ofRow(
        new DeadLetterId(new Namespace("shop", "orders"), id),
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

  @Test
  void aStoppedPipelineIsFoundUnderstoodAndRestarted() throws Exception {
    shop.state =
        new PipelineState.Stopped(
            Failure.fatal("MR-HISTORY-LOST", "the oplog no longer has the changes since 12:00")
                .failure());
    browser.open(listener.url());
    sees("the oplog no longer has the changes since 12:00");
    sees("What to do: ");
    sees("for 5 min");
    sees("at most 10,000 /s");
    assertThat(browser.run("document.title").asString()).isEqualTo("1 stopped – Millrace");
    write("page.png");
    browser.click("Restart: pipeline shop");
    sees("Other pipelines continue.");
    browser.run("document.querySelector('#confirm input').focus()");
    browser.type("wrong");
    browser.click("Restart");
    sees("the token is missing or wrong");
    assertThat(reload.restarts).isEmpty();
    browser.click("Restart: pipeline shop");
    browser.run("document.querySelector('#confirm input').focus()");
    browser.type(TOKEN);
    browser.click("Restart");
    sees("restarted shop");
    assertThat(reload.restarts).containsExactly("shop");
    shop.state = new PipelineState.Running(new Term(2));
    await().until(() -> browser.run("document.title").asString().equals("Millrace"));
  }

  @Test
  void aDeadLetterIsReadReplayedAndGone() throws Exception {
    shop.letters.add(letter("7", "{\"_id\": 7, \"note\": \"" + EVIL + "\"}"));
    browser.open(listener.url());
    sees("Dead letters: 1");
    browser.click("Dead letters: 1");
    sees("violates check constraint total_positive");
    browser.click("Document");
    sees("requires the token");
    browser.run("document.querySelector('#confirm input').focus()");
    browser.type(TOKEN);
    browser.click("Show");
    sees(EVIL);
    write("page-dead-letters.png");
    browser.click("Replay document 7 of shop.orders");
    browser.click("Replay");
    await().until(() -> shop.letters.isEmpty());
    await().untilAsserted(() -> assertThat(browser.text()).doesNotContain("total_positive"));
  }

  @Test
  void findsOneOfThousandsOfCollections() {
    shop.copy = collections(5_000);
    browser.open(listener.url());
    sees("Collections: 5,000, 1 with an incomplete snapshot");
    browser.click("Collections: 5,000, 1 with an incomplete snapshot");
    sees("shop.tenant_3");
    assertThat(browser.run("document.querySelectorAll('tbody tr').length").asInt()).isEqualTo(100);
    browser.run("document.querySelector('input[type=search]').focus()");
    browser.type("script");
    sees("shop." + EVIL);
    sees("1 found");
    assertThat(browser.run("document.title").asString()).isEqualTo("Millrace");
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
  void hasNoSeriousAccessibilityProblem() throws Exception {
    shop.letters.add(letter("7", "{}"));
    shop.copy = collections(20);
    other.state = new PipelineState.Stopped(Failure.fatal("MR-TEST", "no more").failure());
    browser.open(listener.url());
    sees("Dead letters: 1");
    browser.click("Dead letters: 1");
    sees("total_positive");
    browser.run("token = '" + TOKEN + "'");
    browser.run("document.querySelectorAll('details').forEach(d => d.open = true)");
    sees("tenant_5");
    try (InputStream axe = PageTest.class.getResourceAsStream("/axe.min.js")) {
      browser.run(
          new String(Objects.requireNonNull(axe).readAllBytes(), StandardCharsets.UTF_8) + "; 1");
    }
    for (boolean dark : new boolean[] {false, true}) {
      browser.dark(dark);
      assertThat(
              browser
                  .run(
                      """
                      axe.run().then(found => JSON.stringify(found.violations
                        .filter(v => v.impact === "serious" || v.impact === "critical")
                        .map(v => v.id + ": " + v.nodes.map(n => n.html).slice(0, 3))))
                      """)
                  .asString())
          .isEqualTo("[]");
    }
  }

  /** Pictures of the manual: {@code ./try PageTest -Dwrite.docs}. */
  private void write(String picture) throws Exception {
    if (System.getProperty("write.docs") != null) {
      browser.screenshot(Repository.root().resolve("docs").resolve(picture));
    }
  }
}
