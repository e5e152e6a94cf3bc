package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.api.HealthInfo;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.health.FailedProbes.FailedProbe;
import dev.millrace.internal.time.Activity;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.ColumnType;
import dev.millrace.verify.audit.AuditView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipelineHealthTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  private final ShownPipeline pipeline = new ShownPipeline("shop");

  private String verdict() {
    return verdictAfter(Duration.ZERO);
  }

  private String verdictAfter(Duration inState) {
    HealthInfo it =
        PipelineHealth.of(pipeline, false, pipeline.since().plus(inState), Disclosure.ALL)
            .orElseThrow();
    return it.verdict() + ": " + it.reason() + " " + it.advice();
  }

  private static CopyView orders(
      Status status, String reason, boolean isPaused, boolean isSuspended) {
    return PageFixture.snapshots(
        new CopyView.Collection(
            ORDERS, status, Reason.decode(reason), 0, 500, 0, 1, 0, isPaused, isSuspended, false));
  }

  @Test
  void isWellOnlyWhileNothingIsMissing() {
    pipeline.copy = orders(Status.DONE, "", false, false);
    assertThat(verdict()).startsWith("well");

    pipeline.lagSeconds = -1;
    assertThat(verdict()).startsWith("behind: the lag is not known");
    pipeline.lagSeconds = 0;
    pipeline.postponedChanges = List.of(Finding.ok("a new column"));
    assertThat(verdict()).startsWith("behind: changes of 1 table");
    pipeline.copy = orders(Status.PENDING, "", false, false);
    assertThat(verdict()).startsWith("behind: the snapshot of shop.orders is not complete");
    pipeline.copy = orders(Status.PENDING, "", true, false);
    assertThat(verdict()).startsWith("behind").contains("paused", "`millrace resume`");
    pipeline.missingValues = Map.of(ORDERS, Map.of(MissingField.of("zip"), 2L));
    assertThat(verdict()).startsWith("needs_you: queries miss 2 values, in field zip");
    pipeline.letters.add(PageFixture.letter("1", "{}"));
    assertThat(verdict()).startsWith("needs_you: the target has rejected 1 document");
    pipeline.audit = PageFixture.auditWithADifference();
    assertThat(verdict()).startsWith("needs_you: the audit has found");
    pipeline.copy = orders(Status.PENDING, "it is locked", false, true);
    assertThat(verdict())
        .startsWith("needs_you: shop.orders is suspended")
        .endsWith("it is locked");
  }

  @Test
  void namesTheRemedyOfTheFieldThatLacksValues() {
    pipeline.missingValues = Map.of(ORDERS, Map.of(MissingField.of("zip code"), 2L));
    assertThat(verdict())
        .contains(
            "run `millrace stop`, `millrace tables upgrade --retype 'shop.orders.zip code'` and `millrace start`");
    pipeline.stopOnRequest();
    assertThat(verdict()).contains("--retype").doesNotContain("`millrace stop`");

    pipeline.missingValues = Map.of(ORDERS, Map.of(MissingField.Cause.MAPPING.in("zip"), 2L));
    assertThat(verdict()).contains("`millrace rebuild shop.orders`").doesNotContain("--retype");
  }

  @Test
  void aNewTypeIsWellButOneThatNeedsACommandIsNot() {
    Finding text = Finding.ok("a column");
    pipeline.typeNotices = List.of(new TypeNotice.Changed(ORDERS, "zip", Instant.EPOCH, text));
    assertThat(verdict()).startsWith("well");

    pipeline.typeNotices = List.of(new TypeNotice.Needed(ORDERS, "total", ColumnType.TEXT, text));
    assertThat(verdict())
        .startsWith("needs_you: queries compare the values of field total of shop.orders as text")
        .contains("`millrace tables upgrade --retype shop.orders.total`");

    pipeline.typeNotices =
        List.of(new TypeNotice.Needed(ORDERS, "votes.ann@example.org", ColumnType.TEXT, text));
    assertThat(verdict())
        .contains("field votes.*", "'shop.orders.votes.*.org'")
        .doesNotContain("ann@");

    pipeline.typeNotices = List.of(new TypeNotice.Needed(ORDERS, "total", ColumnType.JSON, text));
    assertThat(verdict()).contains("shop.orders as JSON", "type json in the setting `types`");
  }

  @Test
  void namesACollectionWithSharedIdsAlsoDuringItsNextSnapshot() {
    pipeline.copy =
        PageFixture.snapshots(
            new CopyView.Collection(
                ORDERS, Status.PENDING, Reason.NONE, 0, 500, 0, 1, 0, false, false, true));

    assertThat(verdict())
        .startsWith("needs_you: the target lacks documents of shop.orders")
        .contains("MR-SOURCE-SAME-ID", "`millrace snapshot shop.orders`");
  }

  @Test
  void aSuspensionThatOnlyWaitsForItsSnapshotNeedsNobody() {
    pipeline.copy =
        orders(Status.PENDING, Reason.Kind.SNAPSHOT_DUE.with("new columns").encoded(), false, true);

    assertThat(verdict()).startsWith("behind");
  }

  @Test
  void aLagNamesItsLargestShareAndOnlyATableThatExplainsIt() {
    pipeline.lagSeconds = 53;
    pipeline.activityShares = Map.of(Activity.WRITING, 0.9, Activity.READING, 0.1);
    pipeline.tableShares = Map.of(ORDERS, 0.01);
    assertThat(verdict())
        .startsWith("behind: the lag is 53 s: 90 % of the time goes to waiting for the target")
        .doesNotContain("orders");

    pipeline.tableShares = Map.of(ORDERS, 0.8, new Namespace("shop", "users"), 0.05);
    assertThat(verdict()).contains("shop.orders is the slowest");

    pipeline.activityShares = Map.of(Activity.WRITING, 0.01, Activity.IDLE, 0.99);
    assertThat(verdict()).doesNotContain("of the time");

    pipeline.activityShares = Map.of(Activity.WRITING, 0.2, Activity.LOOKING_UP, 0.8);
    assertThat(verdict()).contains("80 % of the time goes to looking up").doesNotContain("orders");
  }

  @Test
  void anOutageNeedsAPersonIfItLastsOrIsAboutALogin() {
    pipeline.state = retrying("MR-POSTGRES-AWAY");
    assertThat(verdict()).startsWith("behind: MR-POSTGRES-AWAY");
    assertThat(verdictAfter(PipelineHealth.LONG_OUTAGE.plusSeconds(1))).startsWith("needs_you");

    pipeline.state = retrying("MR-POSTGRES-LOGIN");
    assertThat(verdict()).startsWith("needs_you");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POSTGRES-FULL",
        "SQLITE-FULL",
        "MONGODB-FULL",
        "SEARCH-FULL",
        "NATS-STORAGE",
        "VIEW-DISK",
        "POSTGRES-PRIVILEGE",
        "SOURCE-PRIVILEGE",
        "KAFKA-PERMISSION",
        "NATS-PERMISSION",
        "TLS-HANDSHAKE"
      })
  void whatOnlyAPersonCanCureNeedsOneAtOnceAlsoBetweenAttempts(String code) throws Exception {
    pipeline.recorder().became(retrying("MR-" + code));
    assertThat(verdict()).startsWith("needs_you: nothing was delivered");

    pipeline.state = retrying("MR-" + code);
    assertThat(verdict()).startsWith("needs_you: MR-" + code);
  }

  @Test
  void anOutageHidesNoTroubleThatNeedsAPerson() {
    pipeline.letters.add(PageFixture.letter("1", "{}"));
    pipeline.state = retrying("MR-POSTGRES-AWAY");

    assertThat(verdict())
        .startsWith("needs_you: the target has rejected 1 document; MR-POSTGRES-AWAY");
  }

  @Test
  void aFailedHealthCheckCountsUnlessThePipelineDelivers() {
    Instant since = pipeline.since();
    pipeline.failedProbe = Optional.of(new FailedProbe(Server.TARGET, since, since, since));
    assertThat(verdict()).startsWith("behind: the target has not answered");
    assertThat(verdictAfter(PipelineHealth.LONG_OUTAGE.plusSeconds(1))).startsWith("needs_you");

    pipeline.lastDelivery = since.plusSeconds(1);
    assertThat(verdict()).startsWith("well");
  }

  @Test
  void isNotWellBeforeTheStoredRecordsAreRead() {
    pipeline.awaitsRecords = true;

    assertThat(verdict()).startsWith("behind");
  }

  @Test
  void aCollectionThatTheAuditCannotReadNeedsAPerson() {
    AuditView.Collection orders =
        new AuditView.Collection(ORDERS, AuditView.Verdict.FAILED, Optional.empty(), -1, "refused");
    pipeline.audit =
        Optional.of(
            new AuditView(
                AuditView.State.RUNNING,
                "",
                true,
                Instant.EPOCH,
                new AuditView.Totals(0, 0, 0, 0),
                List.of(orders)));

    assertThat(verdict()).startsWith("needs_you: the audit cannot compare shop.orders: refused");
  }

  @Test
  void anOutageGoesOnThroughStartsThatSucceed() throws Exception {
    pipeline.recorder().became(retrying("MR-POSTGRES-AWAY"));
    pipeline.recorder().became(pipeline.state);

    assertThat(verdict())
        .startsWith("behind: nothing was delivered since the error MR-POSTGRES-AWAY");
    Instant later =
        pipeline
            .metrics()
            .outage()
            .orElseThrow()
            .since()
            .plus(PipelineHealth.LONG_OUTAGE)
            .plusSeconds(1);
    pipeline.recorder().became(retrying("MR-POSTGRES-AWAY"));
    assertThat(PipelineHealth.of(pipeline, false, later, Disclosure.ALL).orElseThrow().verdict())
        .isEqualTo("needs_you");
  }

  @Test
  void aCollectionThatIsLeftOutCountsOnlyIfItWasNamedAndExists() {
    CopyView matched = orders(Status.NOT_COPYABLE, "a time series", false, false);
    pipeline.copy = matched;
    assertThat(verdict()).startsWith("well");

    pipeline.copy = added(matched);
    assertThat(verdict()).startsWith("needs_you: the settings name shop.orders");
    pipeline.copy =
        added(orders(Status.NOT_COPYABLE, Reason.Kind.ABSENT.with("").encoded(), false, false));
    assertThat(verdict()).startsWith("well");
  }

  private static CopyView added(CopyView it) {
    return new CopyView(
        true,
        true,
        it.collections(),
        it.commit(),
        "",
        new CopyState.Edits(new TreeSet<>(List.of("orders")), new TreeSet<>(), new TreeSet<>()));
  }

  private static PipelineState retrying(String code) {
    return new PipelineState.Retrying(new Failure.Transient(code, "no"), Duration.ZERO);
  }

  @Test
  void aStopIsBehindUntilTheOplogGetsShort() {
    pipeline.historyLeftSeconds = 3_600;
    assertThat(verdict()).as("a pipeline that keeps up loses nothing").startsWith("well");

    pipeline.stopOnRequest();
    assertThat(verdict())
        .startsWith("needs_you: MongoDB's oplog loses")
        .contains("stopped on request", "`millrace start`");
    pipeline.historyLeftSeconds = 100_000;
    assertThat(verdict()).startsWith("behind: stopped on request");
  }

  @Test
  void onlyAFollowerHasNoVerdict() {
    pipeline.state = new PipelineState.Waiting("1 of 3 instances");

    assertThat(PipelineHealth.of(pipeline, true, Instant.EPOCH, Disclosure.ALL)).isEmpty();
    assertThat(verdict()).startsWith("behind: 1 of 3 instances");
  }
}
