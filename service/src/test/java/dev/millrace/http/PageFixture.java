package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.api.ApiJson;
import dev.millrace.config.HttpConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.settings.Secret;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.table.DocumentKey;
import dev.millrace.testing.Patience;
import dev.millrace.verify.Difference;
import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.audit.AuditView.Verdict;
import dev.millrace.verify.audit.CollectionAudit;
import dev.millrace.verify.audit.ConfirmedDifference;
import dev.millrace.verify.audit.Tally;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An HTTP server with a pipeline for each test of the page, and sample data for them. */
abstract class PageFixture {
  static final String TOKEN = "hunter2-hunter2";
  static final String GREEN = "1a7f37";
  static final String AMBER = "d29922";
  static final String RED = "c4192a";
  static final String EVIL = "<script>document.title = 'taken'</script>";

  final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  final ShownPipeline shop = new ShownPipeline("shop");
  final ShownPipeline other = new ShownPipeline("analytics");
  final List<PipelineHandle> pipelines = new CopyOnWriteArrayList<>(List.of(shop));
  final ShownReload reload = new ShownReload(shop);
  final ShownVerifications verifications = new ShownVerifications();
  volatile boolean postgresAnswers = true;

  @TempDir Path folder;
  private ControlServer server;
  final Browser browser;

  PageFixture(Browser browser) {
    this.browser = browser;
  }

  @BeforeEach
  void start() throws Exception {
    server =
        ControlServer.start(
            listener,
            new Instance("me", "1.2.3", Instant.now(), listener.address()),
            pipelines,
            Map.of("mongo", () -> true, "postgres", () -> postgresAnswers),
            new ControlOptions(
                Optional.of(new Secret(TOKEN)),
                reload,
                Patience.LIMIT,
                verifications,
                Optional.of(figures())));
    browser.resize(1100, 800);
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
        ApiJson.MAPPER.writeValueAsString(Map.of("hour", hour.view(now))));
    return figures;
  }

  @AfterEach
  void stop() {
    List<String> problems = browser.problems();
    // A later test may get the same port.
    browser.run("try { sessionStorage.clear() } catch {}");
    browser.open("about:blank");
    await().until(() -> browser.text().isEmpty());
    shop.answers.complete(null);
    stopServer();
    assertThat(problems).isEmpty();
  }

  void stopServer() {
    server.close();
    listener.close();
  }

  /** The part of a small phone's screen that its browser leaves to the page. */
  void usePhone() {
    browser.resize(390, 664);
  }

  /**
   * Replaces fields of the first pipeline in the API's answers to the open page. A test thus sets
   * what the page gets, whatever rules the instance has for these fields.
   *
   * @param fields a JavaScript object, in which {@code p} is the pipeline
   */
  void reports(String fields) {
    await().until(() -> browser.run("document.querySelector('.pipeline') !== null").asBoolean());
    browser.run(
        """
        window.realFetch ??= fetch.bind(window);
        window.fetch = async (address, options) => {
          const answer = await realFetch(address, options);
          if (!address.startsWith("api/pipelines?")) return answer;
          const [p, ...others] = await answer.json();
          return Response.json([{ ...p, ...%s }, ...others], answer);
        };
        true
        """
            .formatted(fields));
  }

  /** The text of each visible element that the selector matches. */
  List<String> shown(String selector) {
    return browser.texts(
        "[...document.querySelectorAll(`%s`)].filter(it => it.checkVisibility()).map(it => it.innerText)"
            .formatted(selector));
  }

  /** As {@link #shown}, for elements that are wholly in the window, and that nothing covers. */
  List<String> onScreen(String selector) {
    return browser.texts(
        """
        [...document.querySelectorAll(`%s`)].filter(it => {
          const { top, bottom, left, right, height } = it.getBoundingClientRect();
          return height > 0 && top >= 0 && bottom <= innerHeight && left >= 0 && right <= innerWidth
            && it.contains(document.elementFromPoint((left + right) / 2, (top + bottom) / 2));
        }).map(it => it.innerText)
        """
            .formatted(selector));
  }

  void seesInTab(String title, String iconColour) {
    await()
        .untilAsserted(() ->
            assertThat(
                    browser.texts(
                        "[document.title, document.querySelector('[rel=icon]')?.href ?? '']"))
                .satisfiesExactly(
                    it -> assertThat(it).isEqualTo(title),
                    it -> assertThat(it).contains(iconColour)));
  }

  void seesNo(String text) {
    await().untilAsserted(() -> assertThat(browser.text()).doesNotContain(text));
  }

  /** Presses a button of the pipeline, and confirms. The page must know the token. */
  void press(String button) {
    await().untilAsserted(() -> browser.click(button + ": pipeline shop"));
    browser.click(button);
  }

  void sees(String text) {
    await().untilAsserted(() -> assertThat(browser.text()).contains(text));
  }

  /** Opens the page, and enters the token as a user does. */
  void openWithToken() {
    browser.open(listener.url());
    sees("Enter the token");
    browser.click("Enter the token");
    confirmWithToken(TOKEN, "Show");
    seesNo("Enter the token");
  }

  void confirmWithToken(String token, String button) {
    browser.run("document.querySelector('#confirm input').focus()");
    browser.type(token);
    browser.click(button);
  }

  /** The classes and the text of each result in the row of this button. */
  void seesBeside(String button, String result) {
    String script =
        """
        [...document.querySelector('[aria-label="%s"]').parentElement.querySelectorAll("output")]
          .filter(it => it.checkVisibility()).map(it => it.className + ": " + it.innerText)
        """
            .formatted(button);
    await().untilAsserted(() -> assertThat(browser.texts(script)).containsExactly(result));
  }

  List<String> column(int index) {
    return browser.texts(
        "[...document.querySelector('.collections tbody').rows].map(row => row.cells[%d].innerText)"
            .formatted(index));
  }

  static PipelineState failed(String message) {
    return new PipelineState.Stopped(Failure.fatal("MR-CONFIG", message).failure());
  }

  static DeadLetter letter(String id, String document) {
    return letter("orders", id, document);
  }

  static DeadLetter letter(String collection, String id, String document) {
    return DeadLetter.ofRow(
        new DeadLetterId(new Namespace("shop", collection), id),
        DocumentKey.of(id, null),
        "6B018B6B0000000900000000",
        "MR-POSTGRES-MISFIT",
        "violates check constraint total_positive",
        document);
  }

  static CopyView collections(int count) {
    List<CopyView.Collection> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(
          new CopyView.Collection(
              new Namespace("shop", i == 7 ? EVIL : "tenant_" + i),
              i == 3 ? Status.PENDING : Status.DONE,
              Reason.NONE,
              i == 3 ? 400 : 1_000,
              1_000,
              0,
              1,
              0,
              false,
              false,
              false));
    }
    return new CopyView(
        true, true, all, new CommitPoint(0, false, "", List.of()), "", CopyState.Edits.NONE);
  }

  static CopyView snapshots(CopyView.Collection... all) {
    return new CopyView(true, true, List.of(all), CopyView.NONE.commit(), "", CopyState.Edits.NONE);
  }

  static CopyView.Collection snapshot(String name, Status status, long copied, long estimated) {
    return new CopyView.Collection(
        new Namespace("shop", name),
        status,
        Reason.NONE,
        copied,
        estimated,
        0,
        1,
        0,
        false,
        false,
        false);
  }

  static ViewState viewWithoutIndex() {
    return new ViewState(
        new Namespace("shop", "totals"),
        "by group",
        "by group: MongoDB computes two groups",
        List.of("day has no index. Run db.orders.createIndex({day: 1})"),
        Optional.of(new ViewState.Cost(0.125, Optional.of(Duration.ofMillis(1_500)))));
  }

  /** One collection is equal, and one row of another differs in a field. */
  static Optional<AuditView> auditWithADifference() {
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
}
