package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.SettingChanges;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleChangesTest {
  private static final String ALL = "events tmp.agg_out.1 users users=@2";
  private static final Subset FILTERED =
      new Subset(BsonDocument.parse("{n: 1}"), new BsonDocument());

  /** Each rule has the form {@code TREATMENT:collections:path}. */
  private static MongoSourceOptions options(String rules, String key, Subset subset) {
    List<PrivateFields.Field> fields =
        Stream.of(rules.split(" "))
            .filter(it -> !it.isEmpty())
            .map(it -> it.split(":"))
            .map(
                it -> new PrivateFields.Field(it[1], it[2], PrivateFields.Treatment.valueOf(it[0])))
            .toList();
    return new MongoSourceOptions(
        "mongodb://h",
        new Scope("shop", List.of(), Set.of()),
        subset,
        EnumSet.allOf(Operation.class),
        FullDocument.LOOKUP,
        PreImage.OFF,
        0,
        new PrivateFields(fields, key));
  }

  private static MongoSourceOptions options(String rules) {
    return options(rules, "old", Subset.ALL);
  }

  private static StartFacts.History start(
      MongoSourceOptions before, PrivateFingerprints recorded, MongoSourceOptions now) {
    Position position = Position.ofScan(1L << 32 | 1L << 30);
    String settings = new SettingChanges(Optional.empty(), recorded.toSettings()).toStore();
    Checkpoint stored =
        Checkpoint.initial(position, Term.NONE, "", before.fingerprint())
            .with(CopyState.NEW)
            .withSettings(settings);
    return new StartFacts.History(
        Optional.of(stored),
        Beginning.STORED,
        position,
        "",
        now.fingerprint(),
        now.privateFingerprints(),
        false);
  }

  private static StartFacts.History start(MongoSourceOptions before, MongoSourceOptions now) {
    return start(before, before.privateFingerprints(), now);
  }

  private static String snapshots(StartFacts.History start) {
    CopyState done =
        CopyState.NEW.with(
            Stream.of(ALL.split(" "))
                .collect(
                    Collectors.toMap(
                        it -> new Namespace("shop", it),
                        it -> CollectionCopy.empty(null, Generation.NONE))));
    return ScopeChange.adapt(done, start, new ArrayList<>()).collections().entrySet().stream()
        .filter(it -> it.getValue().isPending())
        .map(it -> it.getKey().collection())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "'', MASK:users:a, old, tmp.agg_out.1 users",
    "MASK:users=@2:a, '', old, tmp.agg_out.1 users=@2",
    "MASK:users:a, HASH:users:a, old, tmp.agg_out.1 users",
    "MASK:users:a, MASK:events:a, old, events users",
    "MASK:users:a, MASK:users*:a, old, users=@2",
    "MASK:*:a, MASK:*:a EXCLUDE:users:b, old, tmp.agg_out.1 users",
    "MASK:*:a HASH:users:b, MASK:*:a HASH:users:b, new, tmp.agg_out.1 users",
    "MASK:users:a, MASK:users:a MASK:*:b, old, " + ALL
  })
  void onlyCollectionsWithOtherRulesGetASnapshot(
      String before, String now, String key, String expected) {
    assertThat(snapshots(start(options(before), options(now, key, Subset.ALL))))
        .isEqualTo(expected);
  }

  @Test
  void anUpgradeTakesNoSnapshotUnlessTheRulesChangeWithIt() {
    MongoSourceOptions before = options("MASK:users:a");
    Subset ofEvents =
        new Subset(
            new BsonDocument(),
            new BsonDocument(),
            List.of(new Subset.Rule("shop.events", FILTERED)));
    assertThat(
            List.of(
                before,
                options("MASK:users:a", "old", ofEvents),
                options("MASK:users:b"),
                options("")))
        .map(now -> snapshots(start(before, PrivateFingerprints.NONE, now)))
        .containsExactly("", "events", ALL, ALL);
  }

  @Test
  void detailsOfAnotherScopeProveNothing() {
    MongoSourceOptions now = options("MASK:users:a");
    assertThat(snapshots(start(options(""), now.privateFingerprints(), now)))
        .isEqualTo("tmp.agg_out.1 users");
  }

  @Test
  void aPrivateFieldIsNoChangedFilterAndHidesNone() {
    Namespace users = new Namespace("shop", "users");
    MongoSourceOptions now = options("MASK:users:a", "old", FILTERED);
    assertThat(new RuleChanges(start(options("", "old", FILTERED), now)).mayAffectFilterOf(users))
        .isFalse();
    assertThat(new RuleChanges(start(options(""), now)).mayAffectFilterOf(users)).isTrue();
    assertThat(snapshots(start(options(""), now))).isEqualTo(ALL);
  }

  @Test
  void theWarningNamesTheChangedSetting() {
    Subset ofUsers =
        new Subset(
            new BsonDocument(),
            new BsonDocument(),
            List.of(new Subset.Rule("shop.users", FILTERED)));
    assertThat(warningFor(options("MASK:users:b")))
        .endsWith("because `source.private` has changed");
    assertThat(warningFor(options("MASK:users:a", "old", ofUsers)))
        .endsWith("because `source.per_collection` has changed");
    assertThat(warningFor(options("MASK:users:a", "old", FILTERED)))
        .endsWith("because `source.filter` or `source.projection` has changed");
  }

  private static String warningFor(MongoSourceOptions now) {
    List<Finding> notices = new ArrayList<>();
    CopyState done =
        CopyState.NEW.with(
            Map.of(new Namespace("shop", "users"), CollectionCopy.empty(null, Generation.NONE)));
    ScopeChange.adapt(done, start(options("MASK:users:a"), now), notices);
    return notices.getFirst().message();
  }
}
