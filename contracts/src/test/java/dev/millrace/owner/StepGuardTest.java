package dev.millrace.owner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.table.TableStep;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.bson.BsonDocument;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The moments around a takeover that a running pipeline passes too quickly for a test. */
class StepGuardTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace SALES = new Namespace("shop", "sales");
  private static final UUID ID = UUID.randomUUID();
  private static final TableStep RESET = new TableStep.Reset(ORDERS, "1", false);
  private static final TableStep DROP = new TableStep.Drop(ORDERS, "1");
  private static final TableStep RENAME = new TableStep.Rename(ORDERS, SALES, "1", false);

  private final Map<String, Writer> writers = new HashMap<>();
  private final Map<String, Claim> claims = new HashMap<>();

  @BeforeEach
  void stagingOwnsOrders() {
    guard(start("trial", "staging")).admit(List.of(RESET), having(ORDERS));
  }

  @Test
  void theSuccessorOfAnInterruptedOverwriteRemovesTheRowsOfTheOtherSource() {
    overwrite("first").release();

    assertThat(guard(start("next", "production")).admit(List.of(RESET), having(ORDERS)))
        .containsExactly(DROP, RESET);
  }

  @Test
  void aSecondOverwriteRemovesTheRowsThatTheFirstHasLeft() {
    overwrite("first");

    assertThat(guard(overwrite("next")).admit(List.of(RESET), having(ORDERS)))
        .containsExactly(DROP, RESET);
  }

  @Test
  void aLateRenameMovesNoRowsOfTheOtherSource() {
    TableGuard guard = guard(overwrite("shop"));
    Suspensions suspensions = new Suspensions();

    assertThat(guard.admit(List.of(RENAME), having(SALES))).containsExactly(DROP);
    guard.settle(suspensions, having(SALES));
    assertThat(suspensions.all()).containsOnlyKeys(SALES);
  }

  @Test
  void aPipelineWithoutSnapshotsStopsAtTheRenameOfAForeignTable() {
    TableGuard guard = guard(start("shop", "production"));

    assertThatThrownBy(() -> guard.admit(List.of(RENAME), with(CopyState.NONE)))
        .hasMessageContainingAll("shop.orders", "pipeline trial");
  }

  @Test
  void aPipelineWithoutSnapshotsWaitsForTheTemporaryTableOfItsNeighbour() {
    List<TableStep> create =
        List.of(new TableStep.Create(new Namespace("shop", "tmp.agg_out." + ID)));
    guard(start("first", "production")).admit(create, with(CopyState.NONE));
    TableGuard second = guard(start("second", "production"));

    assertThatThrownBy(() -> second.admit(create, with(CopyState.NONE)))
        .isInstanceOfSatisfying(
            MillraceException.class,
            it -> assertThat(it.failure()).isInstanceOf(Failure.Transient.class));
  }

  @Test
  void aSuccessorDeliversTheDropThatItsStoppedOwnerHasMissed() {
    TableGuard guard = guard(start("next", "staging"));
    assertThat(guard.admit(List.of(DROP), with(CopyState.NEW))).isEmpty();
    stop("trial");
    assertThat(guard(start("shop", "production")).admit(List.of(DROP), with(CopyState.NEW)))
        .isEmpty();
    assertThat(guard.admit(List.of(DROP), with(CopyState.NEW))).containsExactly(DROP);
  }

  @Test
  void aPipelineWithOtherRulesFollowsNoStopButAnOwnerThatLeavesTheCollection() {
    stop("trial");
    Ownership europe = start("europe", "staging", RowRules.parse("filter private="));
    assertThat(guard(europe).admit(List.of(RESET), having(ORDERS))).isEmpty();
    assertThat(europe.checkWaits()).isEmpty();

    claims.replaceAll((table, it) -> it.with(Claim.State.LEFT));
    assertThat(europe.checkWaits()).containsExactly(ORDERS);
    assertThat(guard(europe).admit(List.of(RESET), having(ORDERS))).containsExactly(RESET);
  }

  @Test
  void ofTwoPipelinesWithDifferentMasksTheOwnerGetsANewTable() {
    Ownership owner = start(masking("trial", "email"));
    Ownership other = start(masking("other", "phone"));
    Namespace refunds = new Namespace("shop", "refunds");

    assertThat(guard(other).admit(List.of(new TableStep.Create(SALES)), having(SALES))).isEmpty();
    assertThat(guard(owner).admit(List.of(new TableStep.Create(SALES)), having(SALES))).hasSize(1);
    assertThat(guard(owner).admit(List.of(new TableStep.Create(refunds)), having(refunds)))
        .hasSize(1);
  }

  @Test
  void aPipelineWithoutMasksWritesNoTemporaryTableAndLeavesNoClaimOnIt() {
    start(
        Writer.ofTexts(
            "trial",
            "admin:staging",
            "staging",
            "p private=p shop.sales,1,email ~collections,0,shop/*",
            false,
            Run.UNKNOWN));
    TableGuard guard = guard(start("plain", "staging"));
    Namespace temporary = new Namespace("shop", "tmp.agg_out." + ID);

    assertThat(guard.admit(List.of(new TableStep.Create(temporary)), having(temporary))).isEmpty();
    guard.committed();
    assertThat(
            guard.admit(List.of(new TableStep.Rename(temporary, SALES, "1", false)), having(SALES)))
        .isEmpty();
    guard.committed();

    assertThat(claims).containsOnlyKeys(ORDERS.toString(), SALES.toString());
    assertThat(claims.get(SALES.toString()).pipelines()).containsExactly("trial");
  }

  @Test
  void aPipelineThatOnlySeemsToRunHasNoFirstClaimOnceItsTablesAreTaken() {
    start(masking("trial", "email"));
    start("next", "staging").seize(Map.of(ORDERS, ID));

    assertThat(
            guard(start("next", "staging"))
                .admit(List.of(new TableStep.Create(SALES)), having(SALES)))
        .hasSize(1);
  }

  private static Writer masking(String pipeline, String field) {
    String rules = "%1$s private=%1$s shop.*,1,%1$s ~collections,0,shop/*".formatted(field);
    return Writer.ofTexts(pipeline, "admin:staging", "staging", rules, false, Run.UNKNOWN);
  }

  @Test
  void rulesForAnotherCollectionDelayNoTakeover() {
    Ownership green = start("green", "staging", RowRules.parse(";shop.sales=filter private="));
    guard(green).admit(List.of(RESET), having(ORDERS));
    stop("trial");
    assertThat(green.checkWaits()).containsExactly(ORDERS);
  }

  private void stop(String pipeline) {
    writers.put(pipeline, writers.get(pipeline).stopped());
  }

  @Test
  void aStoredClaimKeepsAnyNameOfAPipeline() {
    Claim claim = new Claim(List.of("relay.a,b", "50%2C"), ORDERS, ID, Claim.State.FOLLOWED);

    assertThat(Claim.of(claim.toDocument())).isEqualTo(claim);
  }

  private static TableGuard guard(Ownership ownership) {
    return ownership.guard(
        new OccupiedTables(
            ownership, (names, all) -> Map.of(), CopyState.NEW, Set.of(), any -> false));
  }

  private Ownership overwrite(String pipeline) {
    Ownership ownership = start(pipeline, "production");
    ownership.seize(Map.of(ORDERS, ID));
    return ownership;
  }

  private Ownership start(String pipeline, String source) {
    return start(pipeline, source, RowRules.NONE);
  }

  private Ownership start(String pipeline, String source, RowRules rules) {
    return start(new Writer(pipeline, "admin:" + source, source, rules, false, Run.UNKNOWN));
  }

  private Ownership start(Writer self) {
    Ownership ownership =
        new Ownership(
            new MemoryOwners(self.pipeline(), writers, claims),
            new OwnSource(self, Optional::empty),
            any -> true,
            true,
            false,
            Optional.empty());
    ownership.register();
    return ownership;
  }

  private static Checkpoint having(Namespace name) {
    return with(CopyState.NEW.updating(Map.of(name, CollectionCopy.empty(ID, Generation.NONE))));
  }

  private static Checkpoint with(CopyState progress) {
    Position position =
        Position.of(BsonDocument.parse("{_data: '8200000001000000012B0429296E1404'}"));
    return Checkpoint.initial(position, new Term(1)).with(progress);
  }
}
