package dev.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.api.VerificationInfo;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.ColumnType;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import dev.millrace.verify.audit.AuditView;
import java.lang.reflect.Field;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without the token, no route shows anything from a document. */
@GuardsData
class DisclosureTest {
  private static final String SECRET = "bo-smith";
  private static final String IN_HEX =
      HexFormat.of().withUpperCase().formatHex(SECRET.getBytes(UTF_8));
  private static final Position EVENT =
      Position.of("826B35B559000000012B042C0100296E5A1004" + "AB".repeat(16) + IN_HEX + "000004");
  private static final String ITS_TIME = "826B35B559000000012B0429296E1404";
  private static final Failure REJECTION =
      new Failure.Fatal("MR-POSTGRES-MISFIT", "the table rejected document " + SECRET);
  private static final String SHOP = "/api/pipelines/shop/";

  private final ShownPipeline shop = new ShownPipeline("shop");
  private final Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
  private final HttpClient client = HttpClient.newHttpClient();
  private ControlServer server;
  private String token;
  @TempDir Path folder;

  private void start(boolean isConfigured) {
    GeneratedToken generated = new GeneratedToken(List.of(folder), listener.address());
    token = isConfigured ? "hunter2-hunter2" : generated.token().reveal();
    Verifications differing =
        new Verifications() {
          @Override
          public void start(PipelineConfig pipeline) {}

          @Override
          public Verifications.Status status(PipelineConfig pipeline) {
            List<VerificationInfo.Row> rows =
                List.of(new VerificationInfo.Row("shop.users", Optional.of(SECRET), "extra"));
            return new Verifications.Status(
                new VerificationInfo("done", SECRET, 1, false, List.of(), 0, rows, 0, false),
                "1 row");
          }
        };
    ControlOptions options =
        new ControlOptions(
            Optional.of(new Secret(token)).filter(any -> isConfigured),
            new FakeReload(),
            Patience.LIMIT,
            differing,
            Optional.empty());
    server =
        ControlServer.start(
            listener,
            new Instance("me", "1", Instant.EPOCH, listener.address()),
            List.of(shop),
            Map.of(),
            options.with(generated));
  }

  @AfterEach
  void stop() {
    server.close();
    listener.close();
    client.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noRouteShowsADocumentWithoutTheToken(boolean isConfigured) throws Exception {
    plantSecrets();
    start(isConfigured);
    for (String route :
        List.of("collections", "history", "notices", "audit", "verify", "deadletters")) {
      assertThat(get(SHOP + route, token).body()).as(route).contains(SECRET);
      assertThat(get(SHOP + route, "").statusCode()).as(route).isEqualTo(200);
    }
    assertThat(get("/api/pipelines", token).body()).contains(SECRET, IN_HEX);

    // Each step makes another rule give the verdict.
    assertNoRouteShowsTheSecret();
    shop.copy = CopyView.NONE;
    shop.letters.clear();
    shop.audit = Optional.of(failingAudit(List.of()));
    assertNoRouteShowsTheSecret();
    for (PipelineState state :
        List.of(
            new PipelineState.Stopped(REJECTION),
            new PipelineState.Stopped(new Failure.Fatal("MR-OF-A-PLUGIN", SECRET)),
            new PipelineState.Stopped(new Failure.Fatal("MR-POSITION-INVALID", "at " + EVENT)),
            new PipelineState.Starting(2, "MR-POSTGRES: " + SECRET),
            new PipelineState.Retrying(REJECTION, Duration.ZERO))) {
      shop.state = state;
      shop.recorder().became(state);
      assertNoRouteShowsTheSecret();
    }
    shop.state = new PipelineState.Running(new Term(2));
    assertNoRouteShowsTheSecret();
    shop.silence = Optional.of(REJECTION);
    assertNoRouteShowsTheSecret();
  }

  private void plantSecrets() throws ReflectiveOperationException {
    for (String id : List.of(SECRET, SECRET + "-2")) {
      shop.letters.add(
          DeadLetter.ofRow(
              new DeadLetterId(new Namespace("shop", "users"), id),
              Optional.empty(),
              "6B018B6B0000000900000000",
              REJECTION.code(),
              REJECTION.message(),
              "{\"name\": \"" + SECRET + "\"}"));
    }
    for (String name : List.of("delivered", "saved")) {
      Field field = shop.recorder().getClass().getDeclaredField(name);
      field.setAccessible(true);
      field.set(shop.recorder(), EVENT);
    }
    shop.recorder().became(new PipelineState.Stopped(REJECTION));
    shop.postponedChanges = List.of(Finding.warning("MR-TEST", "a trigger refuses " + SECRET));
    shop.typeNotices =
        List.of(
            new TypeNotice.Needed(
                new Namespace("shop", "users"),
                "votes." + SECRET + "@example.org",
                ColumnType.TEXT,
                Finding.warning("MR-TEST", "a plugin quotes " + SECRET)));
    List<CopyView.Collection> collections = new ArrayList<>();
    for (Reason.Kind kind :
        List.of(Reason.Kind.OTHER, Reason.Kind.SWEEP_REFUSED, Reason.Kind.SNAPSHOT_DUE)) {
      collections.add(blocked(kind.name(), kind.with("_id " + SECRET)));
    }
    shop.copy =
        new CopyView(
            true,
            true,
            collections,
            CopyView.NONE.commit(),
            "unreadable: shop.OTHER (_id " + SECRET + ")",
            CopyView.NONE.edits());
    List<AuditView.Collection> audited =
        new ArrayList<>(PageFixture.auditWithADifference().orElseThrow().collections());
    audited.add(
        new AuditView.Collection(
            new Namespace("shop", "a"), AuditView.Verdict.FAILED, Optional.empty(), 1, SECRET));
    shop.audit = Optional.of(failingAudit(audited));
  }

  private static CopyView.Collection blocked(String name, Reason reason) {
    return new CopyView.Collection(
        new Namespace("shop", name),
        Status.blockedBy(reason),
        reason,
        0,
        1,
        0,
        1,
        0,
        false,
        false,
        false);
  }

  private static AuditView failingAudit(List<AuditView.Collection> collections) {
    return new AuditView(
        AuditView.State.FAILING,
        "cannot read " + SECRET,
        true,
        Instant.EPOCH,
        new AuditView.Totals(2, 2, 1, 0),
        collections);
  }

  /** Takes the routes from the server, so that it also reads those that are added later. */
  private void assertNoRouteShowsTheSecret() throws Exception {
    List<String> paths =
        new ArrayList<>(
            server.routes().stream()
                .filter(it -> it.matches("GET /(api/|health|metrics).*"))
                .map(it -> it.substring("GET ".length()).replace("{name}", "shop"))
                .toList());
    assertThat(paths).contains("/api/pipelines", SHOP + "audit", "/metrics");
    paths.addAll(
        List.of(
            SHOP + "deadletters?limit=1",
            SHOP + "deadletters?order=newest",
            SHOP + "deadletters/document?collection=users&id=" + SECRET,
            "/leader/api/pipelines"));
    for (String path : paths) {
      assertThat(get(path, "").body())
          .as(path)
          .doesNotContain(SECRET, IN_HEX, PageFixture.EVIL, "salary");
    }
  }

  @Test
  void statesCountsAndPositionsNeedNoToken() throws Exception {
    plantSecrets();
    shop.state = new PipelineState.Stopped(REJECTION);
    start(false);
    HttpResponse<String> pipelines = get("/api/pipelines", "wrong");
    assertThat(pipelines.headers().firstValue(Disclosure.HEADER)).contains("missing");
    assertThat(pipelines.body())
        .contains(
            "\"state\":\"stopped\"",
            "\"detail\":\"MR-POSTGRES-MISFIT: A constraint or trigger rejects a document",
            "\"position\":\"" + ITS_TIME + "\"");
    assertThat(get(SHOP + "deadletters", "").body())
        .startsWith("{\"count\":2,\"letters\":[{\"collection\":\"shop.users\",\"id\":null,");
    assertThat(get(SHOP + "audit", "").body()).contains("\"differing\":1", "\"id\":null");
  }

  @Test
  void messagesAboutLoginsAndOwnersNeedNoToken() throws Exception {
    shop.state = new PipelineState.Stopped(new Failure.Fatal("MR-POSTGRES-LOGIN", "no password"));
    shop.copy = PageFixture.snapshots(blocked("users", Reason.Kind.FOREIGN.with("b owns it")));
    start(false);
    assertThat(get("/api/pipelines", "").body())
        .contains("MR-POSTGRES-LOGIN: no password", "MR-TABLE-FOREIGN: b owns it");
  }

  @Test
  void aHeldSnapshotHasTheStatusUnreadableAndTheTagOfItsReason() throws Exception {
    shop.copy = PageFixture.snapshots(blocked("users", Reason.Kind.FILTER_HELD.with("no match")));
    start(false);

    assertThat(get(SHOP + "collections", "").body())
        .contains("\"status\":\"unreadable\",\"reason\":\"MR-FILTER-HELD: no match\"");
  }

  @Test
  void anIdCannotBeGuessedThroughAFilter() throws Exception {
    plantSecrets();
    start(false);
    for (String query :
        List.of(
            "?collection=users&id=" + SECRET,
            "?collection=users&id=another",
            "?after=%5B%22shop.users%22%2C%22c%22%5D",
            "/document?collection=users&id=another")) {
      HttpResponse<String> refusal = get(SHOP + "deadletters" + query, "");
      assertThat(refusal.statusCode()).as(query).isEqualTo(401);
      assertThat(refusal.body()).contains("MR-HTTP-TOKEN", folder.toString());
      assertThat(get(SHOP + "deadletters" + query, token).statusCode()).isIn(200, 404);
    }
  }

  private HttpResponse<String> get(String path, String presented) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(listener.url()).resolve(path));
    if (!presented.isEmpty()) {
      request.header("Authorization", "Bearer " + presented);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
