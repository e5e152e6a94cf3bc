package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.age.TableTime;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Landmark;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Overwrite;
import dev.millrace.source.PrivateFingerprints;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each row changes the facts of an ordinary restart, and names the decision. */
class StartDecisionTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final Namespace OLD = new Namespace("shop", "old");
  private static final UUID OF_ORDERS = UUID.fromString("00000000-0000-4000-8000-000000000001");
  private static final UUID OF_USERS = UUID.fromString("00000000-0000-4000-8000-000000000002");
  private static final UUID OF_A_NAME = UUID.nameUUIDFromBytes(new byte[1]);
  private static final String UNIQUE_ID = "65a000000000000000000001";
  private static final long THEN = 1_800_000_000L << 32;
  private static final long HOUR = 3_600L << 32;

  private static final String NO_SNAPSHOT = "begin";
  private static final String ALL_AGAIN = "begin orders users";
  private static final String RESTORED = "stop MR-SOURCE-RESTORED";
  private static final String NOTED = "source.restored=" + Long.toHexString(THEN);
  private static final String STOP = "stop MR-POSITION-FOREIGN";

  /** A stream of two filled collections, whose user sees only the name of the replica set. */
  private static final class Start {
    final Map<Namespace, CollectionCopy> collections =
        new HashMap<>(Map.of(ORDERS, copied(OF_ORDERS, 5), USERS, copied(OF_USERS, 5)));
    final Map<Namespace, Boolean> emptyTables = new HashMap<>(Map.of(ORDERS, false, USERS, false));
    Set<Namespace> followed = Set.of(ORDERS, USERS, OLD);
    Set<String> keptBy = Set.of();
    Set<UUID> uuids = Set.of(OF_ORDERS, OF_USERS);
    Set<Namespace> withDocuments = Set.of(ORDERS, USERS);
    Set<Namespace> ofUnknownSize = Set.of();
    Beginning beginning = Beginning.STORED;
    Position stored = ofStream(THEN);
    Position opened = ofStream(THEN + HOUR);
    String storedDeployment = "rs0";
    String deployment = "rs0";
    String storedScope = "shop/*";
    String scope = "shop/*";
    String settings = "";
    HistoryLost reaction = HistoryLost.RESNAPSHOT;
    boolean isFirst;
    boolean takesSnapshots = true;
    @Nullable Landmark landmark = new Landmark(THEN, "shop");
    StartFacts.@Nullable Overwriting overwriting;

    Start historyLost() {
      beginning = Beginning.AFTER_LOST_HISTORY;
      return this;
    }

    Start restored() {
      beginning = Beginning.AFTER_RESTORE;
      return this;
    }

    Start byDefault() {
      reaction = HistoryLost.RESNAPSHOT_UNLESS_RESTORED;
      return this;
    }

    Start scans() {
      stored = Position.ofScan(THEN | 1L << 30);
      opened = Position.ofScan((THEN + HOUR) | 1L << 30);
      landmark = null;
      return this;
    }

    /** The collections were dropped, and these were created again with documents. */
    Start recreated(Namespace... filled) {
      uuids = Set.of(UUID.fromString("00000000-0000-4000-8000-000000000009"));
      withDocuments = Set.of(filled);
      return this;
    }

    Start withId(String id) {
      storedDeployment = id;
      deployment = id;
      return this;
    }

    Start overwrites(boolean all) {
      overwriting = new StartFacts.Overwriting(new Overwrite(Set.of(), all), Set.of(), Set.of());
      return this;
    }

    StartDecision decide() {
      return StartDecision.of(facts(), reaction);
    }

    /** The time of the users' table in the first checkpoint of this start. */
    TableTime timeOfUsers() {
      Checkpoint before = facts().history().stored().orElseThrow();
      CopyState decided = ((StartDecision.Begin) decide()).snapshots();
      CopyState first = StartTimes.storeIn(decided, Freshness.of(before), facts());
      return Freshness.of(before.at(opened).with(first)).timeOf(USERS).orElseThrow();
    }

    StartFacts facts() {
      CopyState progress =
          takesSnapshots
              ? new CopyState(true, 1, true, collections, 1, 1, true, CopyState.Edits.NONE, keptBy)
              : CopyState.NONE;
      Checkpoint checkpoint =
          new Checkpoint(
              stored,
              new Term(1),
              storedDeployment,
              storedScope,
              "",
              progress,
              settings,
              landmark,
              null);
      return new StartFacts(
          new StartFacts.History(
              isFirst ? Optional.empty() : Optional.of(checkpoint),
              beginning,
              opened,
              deployment,
              scope,
              PrivateFingerprints.NONE,
              opened.isOfScan()),
          isFirst ? CopyState.NEW : progress,
          followed,
          emptyTables,
          Optional.of(new StartFacts.SourceContents(uuids, withDocuments, ofUnknownSize)),
          Optional.ofNullable(overwriting));
    }
  }

  @Test
  void aTableKeepsItsTimeWhenTheStartSkipsChanges() {
    assertThat(List.of(new Start().historyLost(), new Start().scans()))
        .extracting(Start::timeOfUsers)
        .containsOnly(TableTime.behind(THEN));
  }

  @Test
  void aTableWithMissingOrOtherRowsIsNotComplete() {
    Start emptied = new Start();
    emptied.emptyTables.put(USERS, true);
    Start filtered = new Start();
    filtered.scope = "0123abcd shop/*";

    assertThat(List.of(emptied, filtered, new Start().restored(), new Start().overwrites(true)))
        .extracting(Start::timeOfUsers)
        .containsOnly(TableTime.incomplete(THEN));
  }

  private static Position ofStream(long time) {
    return Position.of("82%016X2B0229296E04".formatted(time));
  }

  private static CollectionCopy copied(UUID uuid, long rows) {
    CollectionCopy begun = CollectionCopy.pending(uuid, new Generation("first", THEN), false);
    return begun.withRanges(begun.ranges(), rows).done();
  }

  private static Arguments row(String name, Consumer<Start> change, String decision) {
    return argumentSet(name, change, decision);
  }

  static Stream<Arguments> snapshots() {
    return Stream.of(
        row("an ordinary restart", it -> {}, NO_SNAPSHOT),
        row("the first start", it -> it.isFirst = true, NO_SNAPSHOT),
        row("lost history", Start::historyLost, ALL_AGAIN),
        row("lost history, by default", it -> it.byDefault().historyLost(), ALL_AGAIN),
        row("a restored backup", Start::restored, ALL_AGAIN),
        row("a restored backup, by default", it -> it.byDefault().restored(), RESTORED),
        row(
            "a restored backup, with consent",
            it -> it.byDefault().restored().overwrites(true),
            ALL_AGAIN),
        row(
            "the oplog has expired since a restore was refused",
            it -> it.byDefault().historyLost().settings = NOTED,
            RESTORED),
        row(
            "the position has moved since a restore",
            it -> it.byDefault().historyLost().settings = "source.restored=1",
            ALL_AGAIN),
        row("the lost writes are back", it -> it.byDefault().settings = NOTED, NO_SNAPSHOT),
        row("the next scan", Start::scans, ALL_AGAIN),
        row("a stream after scans", it -> it.scans().opened = ofStream(THEN + HOUR), ALL_AGAIN),
        row("other collections", it -> it.scope = "shop/orders,users", NO_SNAPSHOT),
        row("another filter", it -> it.scope = "0123abcd shop/*", ALL_AGAIN + ", warns"),
        row(
            "another filter without snapshots",
            it -> {
              it.scope = "0123abcd shop/*";
              it.takesSnapshots = false;
            },
            NO_SNAPSHOT + ", warns"),
        row(
            "collections in place of views",
            it -> it.storedScope = ";shop.orders=~0123abcd;shop.users=~0123abcd shop/orders,users",
            NO_SNAPSHOT + ", warns"),
        row("an emptied table", it -> it.emptyTables.put(USERS, true), "begin users, warns"),
        row(
            "an emptied table that is no longer followed",
            it -> {
              it.emptyTables.put(USERS, true);
              it.followed = Set.of(ORDERS);
            },
            NO_SNAPSHOT),
        row("a table that never had a row", StartDecisionTest::neverFilled, NO_SNAPSHOT),
        row(
            "the same after a version that did not record rows from events",
            it -> neverFilled(it).landmark = null,
            "begin users, warns"),
        row(
            "the same if the source does not report its size",
            it -> {
              neverFilled(it).landmark = null;
              it.withDocuments = Set.of();
              it.ofUnknownSize = Set.of(USERS);
            },
            "begin users, warns"),
        row("--overwrite", it -> it.overwrites(true), ALL_AGAIN),
        row("--overwrite into a log", it -> it.overwrites(false), NO_SNAPSHOT),
        row(
            "--overwrite with a table that only the target has",
            it ->
                it.overwriting =
                    new StartFacts.Overwriting(
                        new Overwrite(Set.of(), true), Set.of(OLD), Set.of()),
            "begin old orders users"),
        row(
            "a clock behind the target",
            it -> it.restored().opened = ofStream(THEN - HOUR),
            "wait MR-SOURCE-BEHIND"));
  }

  private static Start neverFilled(Start start) {
    start.collections.put(USERS, copied(OF_USERS, 0));
    start.emptyTables.put(USERS, true);
    return start;
  }

  static Stream<Arguments> sourcesThatHaveLostEverything() {
    return Stream.of(
        row("a scan", it -> it.scans().recreated(), STOP),
        row("a stream", it -> it.historyLost().recreated(), STOP),
        row("a server without any id", it -> it.scans().recreated().withId(""), STOP),
        row("only a new collection has documents", it -> it.scans().recreated(OLD), STOP),
        row("a log cannot show its rows", it -> it.scans().recreated().emptyTables.clear(), STOP),
        row("the application has written again", it -> it.restored().recreated(ORDERS), STOP),
        row(
            "its clock is behind too",
            it -> it.historyLost().recreated().opened = ofStream(THEN - HOUR),
            STOP),
        row(
            "a UUID that was made from a name",
            it -> {
              it.collections.put(ORDERS, copied(OF_A_NAME, 5));
              it.scans().recreated().uuids = Set.of(OF_A_NAME);
            },
            STOP),
        row(
            "a stream that resumes without a landmark, and needs a snapshot",
            it -> {
              it.recreated().landmark = null;
              it.scope = "0123abcd shop/*";
            },
            STOP),
        row("--overwrite accepts it", it -> it.scans().recreated().overwrites(false), ALL_AGAIN),
        row("the same id", it -> it.historyLost().recreated().withId(UNIQUE_ID), ALL_AGAIN),
        row("the same user", it -> it.scans().recreated().withId("rs0/user:1:2"), ALL_AGAIN),
        row("the same collections, emptied", it -> it.scans().withDocuments = Set.of(), ALL_AGAIN),
        row("events will explain it", Start::recreated, NO_SNAPSHOT),
        row(
            "events will explain it, during a snapshot",
            it -> it.recreated().collections.put(USERS, copied(OF_USERS, 5).again()),
            "begin users"),
        row("mongorestore --drop before a scan", it -> it.scans().recreated(ORDERS), ALL_AGAIN),
        row(
            "mongorestore --drop that the oplog has lost",
            it -> it.historyLost().recreated(ORDERS, USERS),
            ALL_AGAIN),
        row(
            "the target has nothing to lose",
            it -> it.scans().recreated().emptyTables.replaceAll((name, was) -> true),
            ALL_AGAIN),
        row(
            "an archive deletes nothing",
            it -> it.scans().recreated().keptBy = Set.of("delete"),
            ALL_AGAIN));
  }

  @ParameterizedTest
  @MethodSource({"snapshots", "sourcesThatHaveLostEverything"})
  void decides(Consumer<Start> change, String decision) {
    Start start = new Start();
    change.accept(start);

    assertThat(describe(start.decide())).isEqualTo(decision);
  }

  @Test
  void namesTheRowsAndTheWayOut() {
    assertThat(new Start().scans().recreated().decide())
        .isInstanceOfSatisfying(
            StartDecision.Stop.class,
            it -> assertThat(it.reason().message()).contains("shop.orders", "--overwrite"));
  }

  @Test
  void completesAnInterruptedOverwriteWithoutAskingAgain() {
    var first = (StartDecision.Begin) new Start().scans().recreated().overwrites(true).decide();
    Start next = new Start().scans().recreated();
    next.collections.putAll(first.snapshots().collections());

    assertThat(describe(next.decide())).isEqualTo(ALL_AGAIN);
  }

  private static String describe(StartDecision decision) {
    return switch (decision) {
      case StartDecision.Stop it -> "stop " + it.reason().code();
      case StartDecision.Wait it -> "wait " + it.reason().code();
      case StartDecision.Begin(CopyState snapshots, List<Finding> notices) ->
          snapshots.collections().entrySet().stream()
              .filter(it -> it.getValue().isPending() && it.getValue().replaces())
              .map(it -> " " + it.getKey().collection())
              .sorted()
              .collect(Collectors.joining("", "begin", notices.isEmpty() ? "" : ", warns"));
    };
  }
}
